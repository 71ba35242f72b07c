"""Each balancer prefers nodes with a quorum, and uses the others when there is none."""

import signal
import socket
import subprocess
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest
from cluster import request, wait_until
from production import PASSWORD, SITE, Viewer, api, is_intact, media_files, production

pytestmark = pytest.mark.peers
SLOW = [pytest.param(program, marks=pytest.mark.slow) for program in ("nginx", "haproxy", "caddy")]
GROUP = 3003
PASS_SECONDS = 8
# Two health checks, and a margin.
NOTICE_SECONDS = 3


def sign_in():
    login = {"email": "ada@example.org", "password": PASSWORD}
    return request("POST", f"{SITE}/api/v1/sessions", login, headers={"Marquee-Can-Retry": "1"}, seconds=30)[0]


def heartbeat_statuses():
    """Of enough players that each node has some. Their tokens are made up, so a node answers 401."""

    def send(player):
        return request("PUT", f"{SITE}/api/v1/playback/heartbeat", {}, token=f"player{player}")[0]

    with ThreadPoolExecutor(20) as pool:
        return set(pool.map(send, range(20)))


def cut_off(bed, node):
    """The node must run in `GROUP`."""
    rules = f"""add table ip cut
    add chain ip cut out {{ type filter hook output priority 0; }}
    add rule ip cut out ip daddr {socket.gethostbyname(node)} tcp dport 7000 drop
    add rule ip cut out meta skgid {GROUP} tcp dport 7000 drop"""
    with bed.network.inside():
        subprocess.run(["nft", "-f", "-"], input=rules, text=True, check=True)
        wait_until(lambda: request("GET", f"https://{node}:8443/quorum")[0] == 404, 30, "the node notices the cut")
    time.sleep(NOTICE_SECONDS)


@pytest.mark.parametrize("program", ["nginx", *SLOW[1:]])
def test_a_node_that_is_cut_off_loses_its_traffic(directory, program):
    with production(directory, {"listen.drain_s": 0}, machines=3) as bed:
        node = bed.cluster.nodes[-1]
        bed.cluster.stop(node)
        bed.cluster.start(node, group=GROUP)
        with bed.proxies.running(program):
            Viewer("ada")
            editor = bed.cluster.hire("eve", "content", PASSWORD)
            cut_off(bed, node)
            assert max(sign_in() for _ in range(6)) < 300
            assert heartbeat_statuses() == {401}
            served = bed.metric_by_node("http_requests_total.*playbackHeartbeat")
            assert sum(served[:2]) == 20, served
            for _ in range(3):
                api("PUT", f"uploads/{uuid.uuid4()}/bytes?offset=0", bytes(2 << 20), editor)


@pytest.mark.parametrize("program", SLOW)
def test_requests_avoid_a_paused_or_killed_node(directory, program):
    with production(directory, machines=3) as bed, bed.proxies.running(program):
        Viewer("ada")
        node = bed.cluster.nodes[-1]
        time.sleep(NOTICE_SECONDS)
        bed.cluster.processes[node].send_signal(signal.SIGSTOP)
        # Caddy cannot send a body again, so the player must.
        assert heartbeat_statuses() <= ({401, 504} if program == "caddy" else {401})
        assert heartbeat_statuses() == {401}
        bed.cluster.processes[node].send_signal(signal.SIGCONT)
        with bed.network.inside():
            wait_until(lambda: request("GET", f"https://{node}:8443/quorum")[0] == 200, 60, "the node is back")
        time.sleep(NOTICE_SECONDS)
        bed.cluster.kill(node)
        assert heartbeat_statuses() == {401}
        assert {request("GET", f"{SITE}/")[0] for _ in range(6)} == {200}
        assert max(sign_in() for _ in range(3)) < 300


@pytest.mark.parametrize("program", SLOW)
def test_the_last_node_keeps_a_stream_going_while_it_refuses_sign_ins(directory, program):
    with production(directory, {"limits.media_pass_s": PASS_SECONDS}, machines=3) as bed, bed.proxies.running(program):
        bed.publish("film")
        viewer = Viewer("ada")
        manifest = api("POST", "playback/manifest", viewer.question("film"), viewer.token)
        url = media_files(manifest["manifests"]["hls"])[0]
        beat = {"video_id": "film", "profile_id": viewer.profile}
        beat["playback_session_id"] = manifest["playback_session_id"]

        def play():
            renewal = api("PUT", "playback/heartbeat", beat, viewer.token)
            beat["lease"] = renewal["lease"]
            assert is_intact(url.replace(url.split("/")[-3], renewal["media_pass"]))

        play()
        # The survivor has seen none of this stream's heartbeats.
        survivor = bed.cluster.nodes[bed.metric_by_node("http_requests_total.*playbackHeartbeat").index(0)]
        bed.cluster.kill(*(node for node in bed.cluster.nodes if node != survivor))
        time.sleep(NOTICE_SECONDS)
        end = time.monotonic() + 2.5 * PASS_SECONDS
        while time.monotonic() < end:
            assert sign_in() == 503
            play()
            api("GET", f"home?profile_id={viewer.profile}", token=viewer.token)
            time.sleep(1)

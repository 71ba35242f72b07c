"""Accounts over HTTP on real nodes: of many who want one e-mail address exactly one gets it, and of many devices that want
to play no more do than the plan has streams, also where a node dies. MARQUEE_RACES says how many rounds there are."""
import os
import random
import re
import socketserver
import string
import threading
import uuid

import harness
import pytest
import steady_inserts
from account_client import PASSWORD, ask, race, sign_up
from cluster import address, cqlsh, expect, load_schemas, wait_until

ROUNDS = int(os.environ.get("MARQUEE_RACES", "4"))
CLIENTS, STREAMS = 50, 2
# Of the basic plan.
DOWNLOADS = 5
NODES = (1, 2, 3)


@pytest.mark.slow
def test_one_address_has_one_account(directory):
    with harness.running_cluster(directory, 3) as cluster:
        load_schemas()
        for number in range(ROUNDS):
            email = f"person{number}@example.org"
            answers = race([lambda node=node: sign_up(node, email) for node in NODES for _ in range(2)])
            statuses = sorted(status for status, _ in answers)
            expect(statuses == [201] + 5 * [409], f"round {number}: {statuses}")
            winner = next(answer for status, answer in answers if status == 201)
            status, answer = ask(1 + number % 3, "POST", "/sessions", {"email": email.upper(), "password": PASSWORD})
            expect(status == 201 and answer["user_id"] == winner["user_id"], f"signing in: {status} {answer}")
        support = ["--secret-file", cluster.directory / "token-secret"]
        cluster.marquee("account", "plan", email, "premium", *support)
        shown = cluster.marquee("account", "show", email, *support)
        expect(winner["user_id"] in shown and "premium" in shown and "television" in shown, f"support sees {shown}")
        # A device that was signed out is refused by whichever node is asked next.
        token, session = answer["access_token"], winner["session_id"]
        expect(ask(2, "DELETE", f"/sessions/{session}", token=token)[0] == 204, "the other device stays signed in")
        statuses = [ask(node, "GET", "/sessions", token=winner["access_token"])[0] for node in NODES]
        expect(statuses == [401, 401, 401], f"after it was signed out: {statuses}")
        print(f"        {ROUNDS} addresses, each wanted by 6 at once: one has it", flush=True)


def test_an_erased_account_is_in_no_file(directory):
    with harness.running_cluster(directory, 3) as cluster:
        load_schemas()
        # Letters that no compression says in another way.
        name = "".join(random.Random(7).choices(string.ascii_lowercase + string.digits, k=40))
        cluster.kill(3)
        status, device = sign_up(1, f"{name}@example.org")
        expect(status == 201, f"signing up: {status} {device}")

        # A record of LevelDB's log may be split in two, so either half counts.
        halves = (name[:20].encode(), name[20:].encode())

        def holders():
            """Files of the nodes, their logs too, in which the address stands."""
            found = []
            for path in cluster.directory.rglob("*"):
                try:
                    content = path.read_bytes() if path.is_file() else b""
                    if any(half in content for half in halves):
                        found.append(str(path.relative_to(cluster.directory)))
                except FileNotFoundError:
                    pass
            return found

        # If the quorum is late, the sign-up is answered once one replica has the row.
        wait_until(lambda: {"node-1", "node-2"} <= {path.split("/")[0] for path in holders()}, 30, "two nodes store it")
        before = holders()
        cluster.start(3)
        cluster.wait_for_views(NODES, up=NODES)
        wait_until(lambda: any(path.startswith("node-3") for path in holders()), 30, "the third node hears of it")
        status, data = ask(2, "GET", "/account/data", token=device["access_token"])
        expect(status == 200 and data["email"].startswith(name), f"what is known: {status} {data}")
        ended = threading.Event()

        def come_back(node):
            """A device that signs in while the account goes must not bring it back."""
            while not ended.is_set():
                other = ask(node, "POST", "/sessions", {"email": f"{name}@example.org", "password": PASSWORD})[1]
                ask(node, "POST", "/profiles", {"name": "late"}, other.get("access_token"))

        devices = [threading.Thread(target=come_back, args=[node]) for node in NODES]
        for other in devices:
            other.start()
        status, _ = ask(2, "POST", "/account/erasure", {"password": PASSWORD}, device["access_token"])
        ended.set()
        for other in devices:
            other.join()
        expect(status == 204, f"the erasure answers {status}")
        left = cqlsh(1, "-e", "CONSISTENCY ALL; SELECT count(*) FROM marquee.users; SELECT count(*) FROM marquee.profiles")
        expect(re.findall(r"^ +(\d+)$", left, re.M) == ["0", "0"], f"of the account is left {left}")
        wait_until(lambda: not holders(), 60, "no file of any node holds the address")
        statuses = [ask(node, "POST", "/sessions", {"email": f"{name}@example.org", "password": PASSWORD})[0] for node in NODES]
        expect(statuses == [403, 403, 403], f"signing in afterwards: {statuses}")
        print(f"        it stood in {len(before)} files of two nodes, then in none of three", flush=True)


class Postbox(socketserver.ThreadingTCPServer):
    """A mail server that keeps what it gets, as (recipient, lines)."""
    allow_reuse_address = daemon_threads = True

    class Handler(socketserver.StreamRequestHandler):
        def handle(self):
            def say(text):
                self.wfile.write(text.encode() + b"\r\n")

            say("220 postbox")
            recipient = None
            while line := self.rfile.readline().decode().strip():
                word = line.split(" ")[0].upper()
                if word == "RCPT":
                    recipient = line.partition("<")[2].partition(">")[0]
                if word == "DATA":
                    say("354 go on")
                    lines = []
                    while (text := self.rfile.readline().decode().rstrip("\r\n")) != ".":
                        lines.append(text)
                    self.server.letters.append((recipient, lines))
                if word == "QUIT":
                    return say("221 bye")
                say("250 ok")

    def __init__(self):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.letters = []
        threading.Thread(target=self.serve_forever, daemon=True).start()


def test_a_letter_sets_another_password(directory):
    with Postbox() as postbox:
        port = postbox.server_address[1]
        mail = f"mail: {{url: 'smtp://127.0.0.1:{port}', from: marquee@example.org, site: 'https://marquee.example'}}\n"
        with harness.running_cluster(directory, 3, mail):
            load_schemas()
            status, device = sign_up(1, "ada@example.org")
            expect(status == 201, f"signing up: {status} {device}")
            wait_until(lambda: postbox.letters, 30, "a letter asks whether the address is hers")
            statuses = [ask(node, "POST", "/password/letters", {"email": name})[0]
                        for node, name in ((2, "ada@example.org"), (3, "nobody@example.org"))]
            expect(statuses == [204, 204], f"a forgotten password: {statuses}")
            letter = wait_until(lambda: postbox.letters[1:], 30, "the letter comes")[0]
            link = next(line for line in letter[1] if "https://" in line)
            expect(letter[0] == "ada@example.org", f"it goes to {letter[0]}")
            body = {"code": link.partition("#")[2], "new_password": "difference engine"}
            statuses = [ask(node, "PUT", "/password/forgotten", body)[0] for node in (3, 1)]
            expect(statuses == [204, 403], f"setting a password twice: {statuses}")
            status, _ = ask(2, "POST", "/sessions", {"email": "ada@example.org", "password": "difference engine"})
            expect(status == 201 and len(postbox.letters) == 2, f"signing in: {status}, {len(postbox.letters)} letters")


def test_a_plan_has_so_many_streams(directory):
    with harness.running_cluster(directory, 3) as cluster:
        load_schemas()
        user, profile = uuid.uuid4(), uuid.uuid4()
        opened, session = steady_inserts.connect([address(1)], "ALL")
        session.execute("INSERT INTO marquee.users (user_id, subscription) VALUES (%s, 'standard')", [user])
        session.execute("INSERT INTO marquee.profiles (user_id, profile_id) VALUES (%s, %s)", [user, profile])
        hosts = {str(session.execute("SELECT host_id FROM system.local").one().host_id)}
        session.execute(
            "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders) VALUES ('film', 'a/m.mpd', 'a/m.m3u8', %s)", [hosts])
        opened.shutdown()
        token = cluster.token(user)

        def play(number):
            body = {"video_id": "film", "profile_id": str(profile), "device": {"type": "web", "esn": f"device {number}"}}
            return ask(1 + number % 2, "POST", "/playback/manifest", body, token)

        unknown = 0
        for number in range(ROUNDS):
            # Who answers no more may have let one in.
            dies = number % 2 == 1
            wishes = [lambda device=device: play(device) for device in range(CLIENTS)]
            answers = race(wishes + ([lambda: cluster.kill(3)] if dies else []))[:CLIENTS]
            granted = [answer["playback_session_id"] for status, answer in answers if status == 200]
            full = [answer for status, answer in answers if status == 409]
            others = sorted({status for status, _ in answers} - {200, 409})
            expect(len(granted) <= STREAMS, f"round {number}: {len(granted)} play")
            expect(dies or len(granted) == STREAMS and not others, f"round {number}: {len(granted)} play, and {others}")
            expect(all(len(answer["streams"]) == STREAMS for answer in full), f"round {number}: {full[:1]}")
            unknown += CLIENTS - len(granted) - len(full)
            if dies:
                cluster.start(3)
                cluster.wait_for_views(NODES, up=NODES)
            # Whoever is refused may end one of those that play, from where he is.
            for stream in ask(2, "GET", "/streams", token=token)[1]["streams"]:
                expect(ask(1, "DELETE", f"/streams/{stream['stream_id']}", token=token)[0] == 204, "a stream does not end")
        print(f"        {ROUNDS} times {CLIENTS} devices for {STREAMS} streams: never more; {unknown} got no answer", flush=True)


@pytest.mark.slow
def test_devices_pins_and_downloads(directory):
    with harness.running_cluster(directory, 3) as cluster:
        load_schemas()
        opened, session = steady_inserts.connect([address(1)], "ALL")
        hosts = {str(session.execute("SELECT host_id FROM system.local").one().host_id)}
        for number in range(DOWNLOADS * 4):
            session.execute(
                "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders) VALUES (%s, 'a/m.mpd', 'a/m.m3u8', %s)",
                [f"film-{number}", hosts])
        opened.shutdown()
        status, television = sign_up(1, "ada@example.org")
        expect(status == 201, f"signing up: {status} {television}")
        profile = ask(2, "GET", "/profiles", token=television["access_token"])[1]["profiles"][0]["profile_id"]

        # A phone that signs in on all nodes at once is one device.
        wish = {"email": "ada@example.org", "password": PASSWORD, "device": "phone", "esn": "PHONE-1"}
        answers = race([lambda node=node: ask(node, "POST", "/sessions", wish) for node in NODES for _ in range(2)])
        expect([status for status, _ in answers] == 6 * [201], f"signing in at once: {answers}")
        devices = ask(3, "GET", "/sessions", token=television["access_token"])[1]["sessions"]
        phones = [device["session_id"] for device in devices if device.get("esn") == "PHONE-1"]
        expect(len(devices) == 2 and len(phones) == 1, f"the devices: {devices}")
        phone = next(answer for _, answer in answers if answer["session_id"] == phones[0])
        status, _ = ask(1, "PUT", f"/sessions/{phones[0]}", {"device": "Ada's"}, television["access_token"])
        expect(status == 204, f"naming it: {status}")

        def play(node, token):
            body = {"video_id": "film-0", "profile_id": profile, "device": {"type": "web"}}
            status, answer = ask(node, "POST", "/playback/manifest", body, token)
            return answer["type"].rpartition(":")[2] if status >= 400 else status

        body = {"pin": "1234", "password": PASSWORD}
        expect(ask(1, "PUT", f"/profiles/{profile}/pin", body, television["access_token"])[0] == 204, "a PIN is not set")
        told = [play(node, phone["access_token"]) for node in NODES]
        expect(told == 3 * ["pin"], f"without the PIN: {told}")
        status, unlocked = ask(2, "POST", f"/profiles/{profile}/unlock", {"pin": "1234"}, phone["access_token"])
        expect(status == 200, f"with the PIN: {status} {unlocked}")
        status, phone = ask(3, "POST", "/sessions/refresh", {"refresh_token": phone["refresh_token"]})
        told = [play(1, unlocked["access_token"]), play(2, phone["access_token"]), play(3, television["access_token"])]
        expect(told == [200, 200, "pin"], f"once it is open on the phone: {told}")

        def keep(number):
            body = {"video_id": f"film-{number}", "profile_id": profile, "device": {"type": "phone"}}
            return ask(1 + number % 3, "POST", "/downloads", body, phone["access_token"])

        answers = race([lambda number=number: keep(number) for number in range(DOWNLOADS * 4)])
        kept = [answer for status, answer in answers if status == 200]
        full = [answer for status, answer in answers if status == 409]
        expect((len(kept), len(full)) == (DOWNLOADS, DOWNLOADS * 3), f"{len(kept)} are kept, {len(full)} refused: {answers}")
        expect(all(len(answer["downloads"]) == DOWNLOADS for answer in full), f"who is refused is told {full[0]}")
        cluster.marquee(
            "licence", "take-down", kept[0]["video_id"], "--why", "a court's order", "--secret-file",
            cluster.directory / "token-secret")
        renewals = [ask(2, "PUT", f"/downloads/{answer['download_id']}", {"profile_id": profile}, phone["access_token"])
                    for answer in kept[:2]]
        expect([status for status, _ in renewals] == [403, 200], f"renewing one that was taken down, and another: {renewals}")
        expect(renewals[1][1]["expires_at_ms"] > kept[1]["expires_at_ms"], f"it was renewed to {renewals[1][1]}")

        def listed():
            downloads = ask(3, "GET", "/downloads", token=television["access_token"])[1]["downloads"]
            return [download["device"] for download in downloads]

        expect(listed() == (DOWNLOADS - 1) * ["Ada's"], f"one has given its place back: {listed()}")
        expect(ask(1, "DELETE", f"/sessions/{phones[0]}", token=television["access_token"])[0] == 204, "the phone stays")
        expect(listed() == [], f"the phone is signed out, and keeps {listed()}")
        print(f"        {DOWNLOADS * 4} titles for {DOWNLOADS} places at once: never more", flush=True)

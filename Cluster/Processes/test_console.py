"""The operators' console in a real browser. Its pictures are kept in .build/screenshots, to be looked at."""

import json
import shutil
import signal
import subprocess
import time

import fleet
import harness
import pytest
import viewers
from browser import browser
from cluster import MARQUEE, address, cqlsh, load_schemas, request, wait_until
from test_accounts import ask, sign_up
from test_pages import SCREENSHOTS, SCRIPT, has_no_faults, look

ADMIN = f"http://{address(1)}:10000"
PASSWORD = "open sesame"
SIZES = [(390, 844), (1280, 800)]
# Multiplies the nodes in the ring that the page is sent.
HUNDRED_NODES = """{
  const real = fetch
  window.fetch = async (path, options) => {
    const response = await real(path, options)
    if (path !== "/ring") return response
    const ring = await response.json()
    ring.nodes = Array.from({length: 100}, (_, at) => ({
      ...ring.nodes[at % 3], address: `10.0.0.${at}`, host_id: `${at}`, rack: `rack${at % 5}`,
      status: at === 57 ? "down" : "up", tokens: Array.from({length: 16}, () => (Math.random() - 0.5) * 2 ** 64),
    }))
    return Response.json(ring)
  }
}"""


def sign_in(device, name, password=PASSWORD):
    device.type("Name", name)
    device.type("Password", password)
    device.click("button", "Sign in")


def visit(device, screen, words):
    device.click("link", screen)
    device.find("heading", screen)
    device.sees(words)


def photograph(device, name):
    SCREENSHOTS.mkdir(parents=True, exist_ok=True)
    device.wait(lambda: "Loading…" not in device.text, "every panel has its figures")
    look(device, f"console-{name}", SIZES, is_live=True)


def make_traffic(cluster):
    """A viewer's events, and a busy partition whose key is markup."""
    cqlsh(1, "-e", "CONSISTENCY ALL; INSERT INTO marquee.encodes (video_id, duration_ms) VALUES ('film', 600000)")
    token = sign_up(1, "ada@example.org")[1]["access_token"]
    profile = ask(1, "GET", "/profiles", token=token)[1]["profiles"][0]["profile_id"]
    for edge in ("edge-1", "made-up"):
        events = viewers.events("film") | {"profile_id": profile, "edge": edge}
        assert ask(1, "POST", "/playback/events", events, token)[0] == 204
    script = cluster.directory / "traffic.cql"
    script.write_text(
        "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3};\n"
        'CREATE TABLE shop.notes (k text PRIMARY KEY, "<img src=x onerror=owned=1>" text);\nCONSISTENCY ALL;\n'
        + f"INSERT INTO shop.notes (k, \"<img src=x onerror=owned=1>\") VALUES ('{SCRIPT}', 'private');\n"
        * 600
    )
    cqlsh(1, "-f", script)


@pytest.mark.slow
def test_every_screen_shows_the_cluster_and_actions_have_dry_runs(directory):
    with harness.running_cluster(directory, 3) as cluster, browser() as device:
        load_schemas()
        operator = cluster.hire("olga", "operator", PASSWORD)
        cluster.hire("cleo", "content", PASSWORD)
        fleet.Fleet(cluster, 1)
        make_traffic(cluster)
        signs_in(device)
        visit(device, "Nodes", "3 of 3")
        photograph(device, "nodes")
        device.click("button", f"Decommission {address(1)}")
        device.sees("The node cannot leave")
        device.press("Escape")
        starts_work(device, directory)
        visit(device, "Requests", "more statements")
        device.run("document.querySelector('details').open = true")
        device.sees("INSERT INTO shop.notes")
        device.sees("<img src=x")
        assert "private" not in device.text
        device.run("document.querySelector('details:has(.waterfall)').open = true")
        photograph(device, "requests")
        drains_an_edge(device, operator)
        visit(device, "Now", "Every range would keep its quorum")
        device.until("document.querySelector('.chart .series-1')", 60)
        photograph(device, "now")
        trail = request("GET", f"{ADMIN}/audit", token=operator)[2].decode()
        for operation in ("startRepair", "startBackupJob", "pauseJob", "resumeJob", "drainEdge", "resumeEdge"):
            assert operation in trail, operation
        shows_a_hundred_nodes(device)
        device.click("button", "Sign out")
        device.find("heading", "Console")
        device.open(f"{ADMIN}/console")
        device.find("heading", "Console")


def signs_in(device):
    device.open(f"{ADMIN}/console")
    device.find("heading", "Console")
    photograph(device, "sign-in")
    sign_in(device, "olga", "open barley")
    device.sees("The name or the password is wrong")
    sign_in(device, "cleo")
    device.sees("cleo does not have the role operator")
    device.click("button", "Sign out")
    sign_in(device, "olga")
    device.find("heading", "Now")
    device.open(f"{ADMIN}/console/work")
    device.find("heading", "Work")


def starts_work(device, directory):
    visit(device, "Work", "background jobs that run as usual")
    device.run("document.querySelector('details').open = true")
    device.click("button", "Pause recount_plays")
    device.find("button", "Resume recount_plays")
    device.click("button", "Resume recount_plays")
    device.find("button", "Pause recount_plays")
    device.click("button", "Repair")
    device.choose("Keyspace", "shop")
    device.click("button", "Dry run")
    device.sees("rows differ between replicas")
    photograph(device, "dry-run")
    device.click("button", "Start the repair")
    device.sees("The repair has started")
    device.click("button", "Back up")
    device.type("A folder on this node, or an S3 URL", str(directory / "backups"))
    device.click("button", "Dry run")
    x, y = device.point("button", "Start the backup")
    for kind in ("mousePressed", "mouseReleased"):
        device.devtools("Input.dispatchMouseEvent", type=kind, x=x, y=y, button="left", clickCount=2)
    assert device.run("document.querySelector('dialog form .button').ariaBusy") is None, "a double click confirms"
    device.click("button", "Start the backup")
    device.sees("The backup has started")
    photograph(device, "work")


def drains_an_edge(device, operator):
    visit(device, "Viewing", "edge-1")
    device.click("button", "Drain edge-1")
    device.sees("No other edge is up")
    device.click("button", "Drain the edge")
    device.click("button", "Resume edge-1")
    device.find("button", "Drain edge-1")
    photograph(device, "viewing")

    def edges_with_events():
        time.sleep(1)
        sums = json.loads(request("GET", f"{ADMIN}/quality?by=edge&hours=2", token=operator)[2])["sums"]
        return [one["name"] for one in sums]

    assert wait_until(edges_with_events, 60, "the events are summed") == ["edge-1"]


def shows_a_hundred_nodes(device):
    device.run(HUNDRED_NODES)
    visit(device, "Nodes", "99 of 100")
    first_cell = "document.querySelector('[aria-label=\"All {}\"] td').textContent"
    assert device.run(first_cell.format("nodes")) == "10.0.0.57", "a dead node comes first"
    assert device.run(first_cell.format("machines")) == "rack2", "and so does its machine"
    photograph(device, "hundred-nodes")
    device.type("Filter by address, datacenter, rack or status", "rack3", "searchbox")
    device.until("document.querySelectorAll('[aria-label=\"All nodes\"] tbody tr').length === 20")
    assert device.focus.startswith("Filter by"), "a redraw keeps the focus"


@pytest.mark.slow
def test_it_says_what_is_wrong_while_nodes_die(directory):
    with harness.running_cluster(directory, 3) as cluster, browser() as device:
        load_schemas()
        cluster.hire("olga", "operator", PASSWORD)
        device.open(f"{ADMIN}/console")
        sign_in(device, "olga")
        device.sees("All nodes are up")

        began = time.monotonic()
        cluster.kill(3)
        device.sees(f"{address(3)} is down")
        print(f"        a killed node was shown after {time.monotonic() - began:.1f} s", flush=True)
        replaces_by_the_remedy(device, cluster)

        cluster.kill(2)
        cluster.kill(3)
        device.open(f"{ADMIN}/console")
        for words in ("100% of the data has no quorum", f"{address(2)} and {address(3)} are down", "Read-only"):
            device.sees(words)
        photograph(device, "no-quorum")
        visit(device, "Work", "Too few")
        assert device.run("document.querySelector('[aria-label=Repair]').disabled")
        uses_a_token(cluster)

        cluster.start(2)
        device.wait(lambda: "Read-only" not in device.text, "it may make changes again", 60)
        visit(device, "Nodes", "2 of 3")
        cluster.kill(1)
        device.sees("This node does not answer")
        device.find("link", address(2))
        cluster.start(1)
        device.wait(lambda: "does not answer" not in device.text, "it goes on by itself", 60)

        cluster.kill(1)
        device.click("button", "Sign out")
        device.sees("The session may still be open")
        cluster.start(1)
        has_no_faults(device)
        device.open(f"{ADMIN}/console")
        device.find("heading", "Console")
        has_no_faults(device)


def replaces_by_the_remedy(device, cluster):
    remedy = device.run("document.querySelector('.warnings code').textContent").split()
    folder = cluster.directory / "node-3"
    shutil.rmtree(folder / "data")
    visit(device, "Nodes", "2 of 3")
    words = [{"marquee": MARQUEE, "FILE": folder / "marquee.yaml"}.get(word, word) for word in remedy]
    with subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as node:
        try:
            watches_it_stream(device, node)
            wait_until(lambda: "3 of 3" in device.text and "Joining" not in device.text, 120, "it has streamed")
        finally:
            node.terminate()
    cluster.start(3)


def watches_it_stream(device, node):
    """So few rows stream in no time, so the new node is frozen for a look."""
    deadline = time.monotonic() + 60
    while not (movement := json.loads(request("GET", f"{ADMIN}/ring")[2]).get("movement")):
        assert time.monotonic() < deadline, "the ring does not change"
    node.send_signal(signal.SIGSTOP)
    try:
        assert address(3) in movement
        visit(device, "Work", "stream ring")
        assert address(3) in device.run("document.querySelector('tbody').innerText")
    finally:
        node.send_signal(signal.SIGCONT)
    visit(device, "Nodes", "Topology change")


def uses_a_token(cluster):
    token = cluster.marquee("token", "--scope", "operations", "--secret-file", cluster.directory / "token-secret")
    with browser() as other:
        other.open(f"{ADMIN}/console")
        sign_in(other, "olga")
        other.until("document.querySelector('form .alert').textContent")
        other.run("document.querySelector('details').open = true")
        other.type("Token", token)
        other.click("button", "Use the token")
        other.sees("has no quorum")

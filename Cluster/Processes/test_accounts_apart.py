"""Three datacenters, one of them cut off: people sign in and play in the other two; in the third nobody is let in or let
play, and who is signed in goes on with what needs no quorum. A device that was signed out meanwhile is refused everywhere
once all see one another again."""
import json
import subprocess
from contextlib import contextmanager

import pytest
from cluster import ROOT, expect, wait_until
from machines import running_machines
from test_datacenter_cut import Clients

PASSWORD = "correct horse battery"
FILM = "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders) VALUES ('film', 'm.mpd', 'm.m3u8', {'%s'})"


class People:
    def __init__(self, network):
        self.network = network

    def ask(self, machine, method, path, body=None, token=None):
        """Status and JSON."""
        words = ["curl", "--silent", "--max-time", "30", "--request", method, "--write-out", "\n%{http_code}"]
        if token:
            words += ["--header", f"Authorization: Bearer {token}"]
        if body is not None:
            words += ["--json", json.dumps(body)]
        done = subprocess.run(
            self.network.inside(*words, f"http://{machine.address}:8080/api/v1{path}"), capture_output=True, text=True,
            timeout=60)
        text, status = done.stdout.rsplit("\n", 1)
        return int(status), json.loads(text) if text else {}

    def sign_up(self, machine, email):
        """The device, and its first profile's id."""
        status, device = self.ask(machine, "POST", "/accounts", {"email": email, "password": PASSWORD, "country": "GB"})
        expect(status == 201, f"signing up: {status} {device}")
        profiles = self.ask(machine, "GET", "/profiles", token=device["access_token"])[1]["profiles"]
        return device, profiles[0]["profile_id"]

    def play(self, machine, device, profile):
        ask = {"video_id": "film", "profile_id": profile, "device": {"type": "web"}}
        return self.ask(machine, "POST", "/playback/manifest", ask, device["access_token"])


@contextmanager
def apart(directory, configuration=""):
    """Three datacenters of a node each, with the services' tables and a film; how people ask, and the machines."""
    with running_machines(directory, 3, lambda number: f"datacenter: dc{number}\n{configuration}") as (network, machines):
        clients = Clients(network)
        for machine in machines:
            machine.start()
        wait_until(lambda: all(machine.sees(3) for machine in machines), 60, "the nodes see one another")
        factors = ", ".join(f"'dc{number}': 1" for number in (1, 2, 3))
        for name in ("marquee", "strong"):
            text = (ROOT / "Cluster" / "schema" / f"{name}.cql").read_text()
            file = directory / f"{name}.cql"
            file.write_text(text.replace(
                "{'class': 'SimpleStrategy', 'replication_factor': 3}", f"{{'class': 'NetworkTopologyStrategy', {factors}}}"))
            clients.cql(machines[0], "-f", file)
        host = json.loads(machines[0].ask("/ring"))["nodes"][0]["host_id"]
        clients.cql(machines[0], "-e", FILM % host)
        yield People(network), machines


def cut_off_the_third(network, machines):
    network.cut([pair for number in (1, 2) for pair in ((number, 3), (3, number))])
    wait_until(lambda: machines[0].sees(2) and machines[1].sees(2) and machines[2].sees(1), 30, "the third is alone")


@pytest.mark.slow
def test_two_of_three_datacenters_let_people_in_and_play(directory):
    with apart(directory) as (people, machines):
        def sign_in(machine):
            return people.ask(machine, "POST", "/sessions", {"email": "ada@example.org", "password": PASSWORD})

        def play(machine, device):
            return people.play(machine, device, profile)

        def report(machine, device):
            body = {"video_id": "film", "profile_id": profile, "position_ms": 5000}
            return people.ask(machine, "PUT", "/playback/position", body, device["access_token"])

        device, profile = people.sign_up(machines[2], "ada@example.org")
        cut_off_the_third(people.network, machines)
        for machine in machines[:2]:
            status, other = sign_in(machine)
            expect(status == 201, f"signing in at {machine.address}: {status} {other}")
            status, answer = play(machine, other)
            expect(status == 200, f"playing at {machine.address}: {status} {answer}")
            ended = people.ask(machine, "DELETE", f"/streams/{answer['playback_session_id']}", token=other["access_token"])
            expect(ended[0] == 204, f"ending a stream: {ended}")
        alone = machines[2]
        refusals = {"signing in": sign_in(alone), "playing": play(alone, device)}
        for what, (status, answer) in refusals.items():
            expect(status == 503 and answer.get("detail"), f"{what} where no quorum is: {status} {answer}")
        status, answer = report(alone, device)
        expect(status == 200, f"a position where no others are: {status} {answer}")

        # It is signed out where that can be decided.
        status, _ = people.ask(machines[0], "DELETE", f"/sessions/{device['session_id']}", token=other["access_token"])
        expect(status == 204, f"signing a device out: {status}")
        expect([play(machine, device)[0] for machine in machines[:2]] == [403, 403], "it plays on")
        expect(play(alone, device)[0] == 503, "it plays where nobody can know")
        people.network.heal()
        wait_until(lambda: all(machine.sees(3) for machine in machines), 30, "all see one another again")
        status, answer = play(alone, device)
        expect(status == 403, f"a device that was signed out, in the third datacenter: {status} {answer}")
        print(f"        the third said: {refusals['signing in'][1]['detail']}", flush=True)

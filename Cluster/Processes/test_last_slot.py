"""Devices in different datacenters that want an account's only stream slot."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from cluster import wait_until
from test_accounts_apart import PASSWORD, apart, cut_off_the_third
from test_datacenter_cut import Clients

EMAIL = "ada@example.org"


class Household:
    """One device at each datacenter."""

    def __init__(self, people, machines):
        self.people = people
        self.machines = machines
        first, self.profile = people.sign_up(machines[0], EMAIL)
        plan = f"CONSISTENCY ALL; UPDATE marquee.users SET subscription = 'basic' WHERE user_id = {first['user_id']}"
        Clients(people.network).cql(machines[0], "-e", plan)
        credentials = {"email": EMAIL, "password": PASSWORD}
        self.devices = [first] + [people.ask(machine, "POST", "/sessions", credentials)[1] for machine in machines[1:]]

    def ask(self, number, method, path, body=None):
        return self.people.ask(self.machines[number], method, path, body, self.devices[number]["access_token"])

    def play(self, number):
        return self.people.play(self.machines[number], self.devices[number], self.profile)

    def race(self):
        """All start at once. Returns the statuses, and frees the slot."""
        with ThreadPoolExecutor(3) as pool:
            answers = list(pool.map(self.play, range(3)))
        for number, (status, answer) in enumerate(answers):
            if status == 200:
                assert self.ask(number, "DELETE", f"/streams/{answer['playback_session_id']}")[0] == 204
        return [status for status, _ in answers]


def test_one_device_gets_the_last_slot_also_while_a_datacenter_is_cut_off(directory):
    with apart(directory) as (people, machines):
        household = Household(people, machines)
        for _ in range(10):
            assert sorted(household.race()) == [200, 409, 409]
        cut_off_the_third(people.network, machines)
        for _ in range(5):
            assert household.race() in ([200, 409, 503], [409, 200, 503])


@pytest.mark.slow
def test_other_datacenters_see_the_heartbeats_and_get_the_last_position(directory):
    with apart(directory) as (people, machines):
        household = Household(people, machines)
        stream = household.play(2)[1]["playback_session_id"]
        body = {"video_id": "film", "profile_id": household.profile, "playback_session_id": stream}
        # Beyond the lease that the account's own row has.
        for seconds in range(0, 80, 10):
            status, answer = household.ask(2, "PUT", "/playback/heartbeat", body | {"position_ms": 1000 * seconds})
            assert status == 200
            body["lease"] = answer["lease"]
            time.sleep(10)
            assert [household.play(number)[0] for number in (0, 1)] == [409, 409]
        manifest = wait_until(lambda: (answer := household.play(0))[0] == 200 and answer[1], 70, "the slot is free")
        assert manifest["bookmarks"]["resume_position_ms"] == 70_000


def test_a_node_that_is_stopped_sends_its_positions_to_the_other_datacenters(directory):
    with apart(directory) as (people, machines):
        household = Household(people, machines)
        stream = household.play(2)[1]["playback_session_id"]
        body = {"video_id": "film", "profile_id": household.profile, "playback_session_id": stream}
        for position in (1000, 2000, 3000):
            assert household.ask(2, "PUT", "/playback/heartbeat", body | {"position_ms": position})[0] == 200
        machines[2].process.terminate()
        assert machines[2].process.wait(30) == 0
        assert household.ask(0, "DELETE", f"/streams/{stream}")[0] == 204
        assert household.play(0)[1]["bookmarks"]["resume_position_ms"] == 3000

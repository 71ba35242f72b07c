"""A film's licence, on real nodes in three datacenters: it is shown where and to whom it may be, and is taken down while one
datacenter is cut off. Nobody begins it from then on, there as little as elsewhere, and who plays it is at its end when the
addresses expire."""
import subprocess

from cluster import MARQUEE, expect, wait_until
from test_accounts_apart import apart, cut_off_the_third

PASS_SECONDS = 20


def test_a_film_is_shown_where_it_may_be_and_taken_down(directory):
    with apart(directory, f"limits: {{media_pass_s: {PASS_SECONDS}}}\n") as (people, machines):
        secret = directory / "token-secret"

        def licence(*words):
            command = people.network.inside(
                MARQUEE, *words, "--node", f"{machines[0].address}:10000", "--secret-file", secret)
            done = subprocess.run(command, capture_output=True, text=True, timeout=60)
            expect(done.returncode == 0, f"{words}: {done.stderr}")
            return done.stdout.strip()

        def address_status(url):
            words = people.network.inside("curl", "--silent", "--output", "/dev/null", "--write-out", "%{http_code}", url)
            return int(subprocess.run(words, capture_output=True, text=True, timeout=60).stdout)

        device, profile = people.sign_up(machines[0], "ada@example.org")

        def refusal(machine):
            status, answer = people.play(machine, device, profile)
            return answer["type"].rsplit(":", 1)[1] if status != 200 else None

        # The account is of GB.
        elsewhere = licence("licence", "add", "film", "--territories", "IE,FR", "--plans", "premium")
        expect([refusal(machine) for machine in machines] == 3 * ["territory"], "it is shown where it may not be")
        here = licence("licence", "add", "film", "--territories", "GB", "--plans", "premium", "--from", "2026-01-01")
        expect(refusal(machines[1]) == "plan", "a plan is not asked for")
        licence("licence", "remove", "film", here)
        licence("licence", "add", "film", "--territories", "GB")
        status, playing = people.play(machines[1], device, profile)
        expect(status == 200, f"it is not shown where it may be: {status} {playing}")
        address = playing["manifests"]["hls"]
        # There is no such file, but the address is good.
        expect(address_status(address) == 404, f"a fresh address answers {address_status(address)}")

        cut_off_the_third(people.network, machines)
        licence("licence", "take-down", "film", "--why", "a court's order")
        refusals = [refusal(machine) for machine in machines]
        expect(refusals[:2] == ["taken-down", "taken-down"], f"it is begun after it was taken down: {refusals}")
        status, answer = people.play(machines[2], device, profile)
        expect(status == 503 and answer.get("detail"), f"it is begun where nobody can know: {status} {answer}")
        renewal = people.ask(
            machines[0], "PUT", f"/streams/{playing['playback_session_id']}", token=device["access_token"])
        expect(renewal[0] == 403, f"its address is renewed: {renewal}")
        wait_until(lambda: address_status(address) == 403, PASS_SECONDS + 10, "the address expires")
        people.network.heal()
        wait_until(lambda: all(machine.sees(3) for machine in machines), 30, "all see one another again")
        expect(refusal(machines[2]) == "taken-down", "the third datacenter does not know it")
        shown = licence("licence", "show", "film")
        expect("a court's order" in shown and elsewhere in shown, f"the licence is shown as {shown}")
        said = licence("account", "why", "ada@example.org")
        expect("taken down" in said and "not available in your country" in said and "plays" in said, f"support is told {said}")
        print("        support sees:\n" + "".join(f"          {line}\n" for line in said.splitlines()), end="", flush=True)

"""A premiere's emails through a node's death, and their cost among accounts that follow another series."""

import argparse
import json
import sys
import time
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import exim
import viewers
from bars import Bar, run_benchmark
from cluster import Cluster, address, expect, request, wait_until
from customers import NODES, operate
from harness import running_cluster
from metering import STATEMENTS

MAIL = "mail: {url: 'smtp://127.0.0.1:2525', from: tv@example.org, site: 'https://tv.example.org'}\n"
RESET = "reset@example.org"
SHARDS = 8
# The rows that a viewing and a consent leave. Signing up would cost a password's hash for each account.
ROWS = {
    "marquee.users (user_id, email, country) VALUES (?, ?, 'GB')": "id email",
    "marquee_strong.accounts (user_id, is_confirmed) VALUES (?, true)": "id",
    "marquee.profiles (user_id, profile_id, name) VALUES (?, ?, 'Ada')": "id id",
    "marquee.bookmarks (profile_id, video_id, episode_id, position_ms, completed, updated_at)"
    " VALUES (?, ?, ?, 0, true, 1000)": "id series episode",
    "marquee.news_consents (user_id, at, choice) VALUES (?, 1000, 'given')": "id",
    "marquee.follows (user_id, profile_id, topic) VALUES (?, ?, ?)": "id id topic",
    "marquee.followers (user_id, profile_id, topic, shard) VALUES (?, ?, ?, ?)": "id id topic shard",
}


def add_followers(series: str, count: int) -> set[str]:
    """Returns their email addresses."""

    def account(number: int) -> dict[str, object]:
        user_id = uuid.uuid4()
        return {
            "id": user_id,
            "shard": user_id.int % SHARDS,
            "email": f"{series}{number}@example.org",
            "series": series,
            "episode": f"{series}-1",
            "topic": f"episodes {series}",
        }

    accounts = [account(number) for number in range(count)]
    for table, names in ROWS.items():
        rows = [[one[name] for name in names.split()] for one in accounts]
        viewers.insert((f"INSERT INTO {table}", (rows[start : start + 25] for start in range(0, count, 25))))
    return {str(one["email"]) for one in accounts}


@contextmanager
def service(directory: Path, *series: str) -> Iterator[tuple[Cluster, exim.Exim]]:
    """Each series has two episodes, the second of which is a draft."""
    with running_cluster(directory, len(NODES), MAIL) as cluster, exim.local_relay(directory) as relay:
        operate(cluster, "schema", "apply")
        file = directory / "series.json"
        for name in series:
            episodes = [
                {"season_number": 1, "episode_number": n, "episode_id": f"{name}-{n}", "title": "Part"} for n in (1, 2)
            ]
            file.write_text(json.dumps({"video_id": name, "title": name, "type": "series", "episodes": episodes}))
            operate(cluster, "import", file)
            operate(cluster, "title", "withdraw", f"{name}-2")
            encodes = [[(f"{name}-{n}",)] for n in (1, 2)]
            viewers.insert(("INSERT INTO marquee.encodes (video_id, dash_path) VALUES (?, 'a.mpd')", encodes))
        yield cluster, relay


def release(cluster: Cluster, series: str) -> None:
    operate(cluster, "title", "publish", f"{series}-2", "--from", str(int(time.time() + 3) * 1000))


def await_emails(relay: exim.Exim, recipients: set[str]) -> None:
    end = time.monotonic() + 300 + len(recipients) / 20
    while not recipients <= set(relay.arrivals()) and time.monotonic() < end:
        time.sleep(1)


def premiere(directory: Path, count: int) -> list[Bar]:
    """The node that has sent the most is killed after a tenth of the emails."""
    with service(directory, "tides") as (cluster, relay):
        followers = add_followers("tides", count)
        (directory / "reset.csv").write_text(f"email\n{RESET}\n")
        operate(cluster, "customers", "import", directory / "reset.csv")
        release(cluster, "tides")
        began = time.monotonic()
        wait_until(lambda: len(relay.arrivals()) >= count // 10, 600, "a tenth has arrived")
        dead = max(NODES, key=lambda node: cluster.metrics(node)["marquee_news_sent_total"])
        cluster.kill(dead)
        earlier = len(relay.arrivals())
        url = f"http://{address(dead % len(NODES) + 1)}:8080/api/v1/password/letters"
        expect(request("POST", url, {"email": RESET})[0] == 204, "the reset was refused")
        await_emails(relay, followers | {RESET})
        print(f"{count:,} followers were told in {time.monotonic() - began:.0f} s")
        # Repeats could come from a node that takes a shard over late.
        time.sleep(45)
        received = relay.arrivals()
    expect(RESET in received[earlier:], "the reset did not arrive")
    return [
        Bar("followers without an email", len(followers - set(received)), 0),
        Bar("emails that came twice, of 1,000", 1000 * (len(received) - len(set(received))) / count, 0.99),
        Bar("the reset's place after it was asked for", received[earlier:].index(RESET) + 1, 50),
    ]


def statements() -> int:
    pages = [request("GET", f"http://{address(node)}:10000/metrics")[2] for node in NODES]
    return sum(int(count) for page in pages for count in STATEMENTS.findall(page))


def bystanders(directory: Path, count: int) -> list[Bar]:
    """Two premieres with as many followers. Ten times as many other accounts join between them."""

    def cost(series: str, followers: set[str]) -> float:
        before, cpu = statements(), cluster.cpu_seconds()
        release(cluster, series)
        await_emails(relay, followers)
        each = (statements() - before) / count
        milliseconds = 1000 * (cluster.cpu_seconds() - cpu) / count
        print(f"{series}: {each:.1f} statements and {milliseconds:.2f} CPU ms for each follower")
        return each

    with service(directory, "alone", "crowded", "other") as (cluster, relay):
        alone = cost("alone", add_followers("alone", count))
        add_followers("other", 10 * count)
        crowded = cost("crowded", add_followers("crowded", count))
        expect(len(relay.arrivals()) == 2 * count, "others got an email")
    return [Bar("statements among ten times the other accounts", crowded / alone, 1.05)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--followers", type=int, default=20_000, help="the comparison has a tenth as many")
    count = parser.parse_args().followers

    def measure(directory: Path) -> list[Bar]:
        directory.chmod(0o755)
        for name in ("bystanders", "premiere"):
            (directory / name).mkdir()
        return bystanders(directory / "bystanders", count // 10) + premiere(directory / "premiere", count)

    return run_benchmark(measure)


if __name__ == "__main__":
    sys.exit(main())

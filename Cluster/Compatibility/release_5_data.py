"""Writes what a recorded cluster has from format 5 on, after service_data.py."""

import datetime
import email
import email.policy
import json
import random
import re
from pathlib import Path
from typing import Any

import library
from api_calls import call, operate, report
from billing import Customer, audit_at_rest
from cassandra.auth import PlainTextAuthProvider
from cluster import Cluster, wait_until
from published_title import PublishedTitle
from service_data import EPISODES, PIN, PRICE_BOOK, playback_request
from strict_load import session

# Encrypted 10-bit AV1, with the avc1 ladder of a conversion.
ENCRYPTED = "sealed"
# Two episodes have an intro, and the third is announced.
WEEKLY = "tides"
DELETED = "withdrawn"
# Has a promotion, a region and invoice details, and changes to NEW_EMAIL.
BUYER = {"email": "joan@example.org", "password": "a third long phrase"}
NEW_EMAIL = "clarke@example.org"
BUYER_DETAILS = {"name": "Clarke Ltd", "address": "1 Main St, Albany", "tax_id": "12-3456789", "region": "NY"}
PROMOTION = "ONCE"
# Has a granted plan, and an email address that bounces.
GUEST = {"email": "sophie@example.org", "password": "a fourth long phrase"}
PREFERENCES = {"audio_language": "de", "subtitle_language": "de", "subtitle_size": "large", "autoplay": False}
# A CQL role with a service level.
ROLE = {"username": "analyst", "password": "a fifth long phrase"}
STATEMENTS = [
    "CREATE TABLE shop.seasons (series int, id int, kind int, year int, poster vector<float, 2> STATIC,"
    " PRIMARY KEY (series, id))",
    "CREATE INDEX seasons_by_kind ON shop.seasons (kind) USING 'sai'",
    "CREATE INDEX seasons_by_year ON shop.seasons (year) USING 'sai'",
    "CREATE INDEX seasons_by_poster ON shop.seasons (poster) USING 'sai'"
    " WITH OPTIONS = {'similarity_function': 'euclidean'}",
    *(
        f"INSERT INTO shop.seasons (series, id, kind, year, poster) VALUES ({n // 3}, {n}, {n % 2}, {n}, [{n // 3}, 0])"
        for n in range(12)
    ),
]
QUERIES = [
    "SELECT id FROM shop.seasons WHERE kind = 1 AND year > 4",
    "SELECT id FROM shop.seasons WHERE series = 1 AND kind = 1",
    "SELECT id FROM shop.seasons WHERE kind = 0 ORDER BY poster ANN OF [2.2, 0] LIMIT 2",
    "SELECT * FROM marquee.episode_positions",
    "SELECT * FROM marquee.profile_preferences",
    "SELECT * FROM marquee.episode_fingerprints",
    "SELECT video_id, intro_decision FROM marquee.marker_detections",
    "SELECT * FROM marquee_strong.email_bounces",
    "SELECT * FROM marquee_strong.billing_buyers",
    "SELECT * FROM marquee_strong.billing_quotas",
    "SELECT user_id, id, video_id, plan FROM marquee_strong.outage_starts",
]


def settings(folder: Path) -> dict[str, str]:
    """The lines of the nodes' configuration that `write` needs replaced."""
    return {
        '\n  url: ""\n  # The sender': f"\n  url: file:{folder}\n  # The sender",
        '  from: ""\n': "  from: a@example.org\n",
        "  outage_starts: false\n": "  outage_starts: true\n",
    }


def login_settings(cluster: Cluster) -> dict[str, str]:
    """The lines that `add_role` needs replaced."""
    file = cluster.directory.parent / "credentials"
    cluster.marquee("credentials", "set", "cassandra", "--file", file, typed=ROLE["password"] + "\n")
    return {
        "\nauthenticator: AllowAllAuthenticator\n": "\nauthenticator: PasswordAuthenticator\n",
        '\ncredentials_file: ""\n': f"\ncredentials_file: {file}\n",
    }


def add_role() -> None:
    with session(auth_provider=PlainTextAuthProvider("cassandra", ROLE["password"])) as opened:
        opened.execute("CREATE ROLE %(username)s WITH LOGIN = true AND PASSWORD = %(password)s", ROLE)
        opened.execute("CREATE SERVICE LEVEL reports WITH shares = 250")
        opened.execute("ATTACH SERVICE LEVEL reports TO %(username)s", ROLE)


def checksums(cluster: Cluster) -> list[list[str]]:
    """Of each frame of each of the encrypted title's renditions."""
    return [[frame.checksum for frame in one.frames()] for one in PublishedTitle(cluster, ENCRYPTED).renditions]


def publish_titles(cluster: Cluster, folder: Path) -> None:
    source = folder / "sealed.mp4"
    library.ffmpeg("-f", "lavfi", "-i", "testsrc2=s=128x72:r=12:d=1", "-pix_fmt", "yuv420p", source)
    operate(cluster, "encode", source, "--video-id", ENCRYPTED, "--codecs", "av1", "--protection", "cbcs")
    operate(cluster, "convert", ENCRYPTED)
    episodes = [{"season_number": 1, "episode_number": n, "episode_id": f"tides-{n}", "title": "A"} for n in (1, 2, 3)]
    titles = [
        {"video_id": WEEKLY, "title": "Tides", "type": "series", "episodes": episodes},
        {"video_id": DELETED, "title": "Withdrawn", "synopsis": "It can be brought back."},
    ]
    (folder / "later.ndjson").write_text("\n".join(map(json.dumps, titles)))
    operate(cluster, "import", folder / "later.ndjson")
    start = f"{datetime.date.today() + datetime.timedelta(days=60)}T18:00Z"
    operate(cluster, "title", "release", WEEKLY, "--season", 1, "--first-episode", 3, "--from", start, "--announce")
    operate(cluster, "title", "delete", DELETED)
    for number in (1, 2):
        source = episode_with_intro(folder, 2 * number)
        operate(cluster, "encode", source, "--video-id", f"tides-{number}", "--profile", "fixed_ladder")
    wait_until(lambda: intros(cluster) == ["proposed"] * 2, 120, "the intros are detected")
    operate(cluster, "marker", "accept", "tides-1", "intro")
    operate(cluster, "marker", "dismiss", "tides-2", "intro")


def episode_with_intro(folder: Path, start_seconds: int) -> Path:
    """It is silent but for a tune of ten seconds, which keeps it small."""
    chance = random.Random(0)
    notes = [(chance.uniform(0.04, 0.12), chance.uniform(8, 90)) for _ in range(40)]
    tune = bytes(int(128 + level * (at * pitch % 1 - 0.5)) for pitch, level in notes for at in range(2000))
    silence = b"\x80" * 8000
    (folder / "samples").write_bytes(silence * start_seconds + tune + silence * (22 - start_seconds))
    inputs = ["-f", "lavfi", "-i", "smptebars=s=64x36:r=2:d=32", "-f", "u8", "-ar", 8000, "-i", folder / "samples"]
    file = folder / f"intro-{start_seconds}.mkv"
    library.ffmpeg(*inputs, "-pix_fmt", "yuv420p", "-c:a", "flac", file)
    return file


def intros(cluster: Cluster) -> list[str] | None:
    """The state of each episode's intro, or None while one is queued."""
    videos = report(cluster, "marker", "list", WEEKLY)["videos"]
    if any(video["is_queued"] for video in videos):
        return None
    return [marker["state"] for video in videos for marker in video["markers"] if marker["kind"] == "intro"]


def sell(cluster: Cluster, folder: Path) -> str:
    """Returns the buyer's access token."""
    market = {"currency": "USD", "zone": "America/New_York", "seller": "INV", "prices": {"club": 800, "season": 8000}}
    tax = {"name": "Sales tax", "basis_points": 400, "is_included": False}
    markets = [market | {"countries": ["US"]}, market | {"countries": ["US-NY"], "tax": tax}]
    (folder / "plans.json").write_text(json.dumps(PRICE_BOOK | {"markets": [*PRICE_BOOK["markets"], *markets]}))
    operate(cluster, "billing", "prices", folder / "plans.json")
    operate(cluster, "billing", "promotion", PROMOTION, 50, 3, "--max-uses", 1)
    token = str(call("POST", "accounts", BUYER | {"country": "US"})["access_token"])
    buyer = Customer(token)
    buyer.give_card()
    buyer.do("PUT", "/details", BUYER_DETAILS)
    buyer.do("PUT", "/subscription", {"plan_id": "club", "code": PROMOTION})
    wait_until(lambda: buyer.do("GET", "/documents")["documents"], 60, "the invoice is issued")
    operate(cluster, "billing", "change", BUYER["email"], "season", "--reason", "Asked by phone")

    call("POST", "accounts", GUEST | {"country": "DE"})
    operate(cluster, "billing", "grant", GUEST["email"], "club", 10, "--reason", "A critic")
    operate(cluster, "account", "bounce", GUEST["email"])
    paid_until = datetime.date.today() + datetime.timedelta(days=100)
    (folder / "priced.csv").write_text(
        "email,country,plan,paid_until,stripe_customer,amount,currency,interval\n"
        f"lise@example.org,DE,season,{paid_until},cus_lise,59.00,EUR,year\n"
    )
    operate(cluster, "customers", "import", folder / "priced.csv")
    audit_at_rest(cluster)
    return token


def watch(cluster: Cluster, token: str) -> dict[str, Any]:
    """The buyer has preferences, a download, a profile that is unlocked, and a stream that began without a quorum."""
    profile = call("GET", "profiles", token=token)["profiles"][0]["profile_id"]
    call("PUT", "preferences", {"profile_id": profile, **PREFERENCES}, token)
    call("PUT", f"watched/{EPISODES[1]}?profile_id={profile}", {}, token)
    download = call("POST", "downloads", playback_request(profile, episode_id=EPISODES[0]), token)
    locked = call("POST", "profiles", {"name": "Resting"}, token)["profile_id"]
    call("PUT", f"profiles/{locked}/pin", {"pin": PIN, "password": BUYER["password"]}, token)
    device = call("POST", "sessions", BUYER | {"device": "television"})
    call("POST", f"profiles/{locked}/unlock", {"pin": PIN}, device["access_token"])

    for node in (2, 3):
        cluster.stop(node)
    cluster.wait_for_views([1], up=[1])
    call("POST", "playback/manifest", playback_request(profile, episode_id=EPISODES[0]), token)
    for node in (2, 3):
        cluster.start(node)
    cluster.wait_for_views([1, 2, 3], up=[1, 2, 3])
    return {"profile": profile, "download": download, "refresh_token": device["refresh_token"]}


def emails(folder: Path, recipient: str) -> list[str]:
    messages = [
        email.message_from_bytes(file.read_bytes(), policy=email.policy.default) for file in folder.glob("*.eml")
    ]
    bodies = [message.get_body(("plain",)) for message in messages if message["To"] == recipient]
    return [str(body.get_content()) for body in bodies if body]


def write(cluster: Cluster, mail: Path) -> dict[str, Any]:
    """Returns what a later release must find. The cluster must have the `settings`."""
    folder = cluster.directory.parent
    publish_titles(cluster, folder)
    token = sell(cluster, folder)
    viewing = watch(cluster, token)
    call("PUT", "account/email-change", {"email": NEW_EMAIL, "password": BUYER["password"]}, token)
    text = wait_until(lambda: emails(mail, NEW_EMAIL), 60, "the new email address gets its link")[0]
    return {
        **viewing,
        "email_code": re.findall(r"[\w.-]{60,}", text)[0],
        "checksums": checksums(cluster),
        "episodes": report(cluster, "title", "episodes", WEEKLY),
        "invoices": call("GET", "billing/documents", token=token),
        "subscription": call("GET", "billing", token=token),
    }


def finish(cluster: Cluster, written: dict[str, Any]) -> None:
    """On nodes without a mail server, so that the former email address is still to be told."""
    call("PUT", "account/email-change/confirmation", {"code": written.pop("email_code")})
    audit_at_rest(cluster)

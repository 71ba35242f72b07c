"""Writes what a recorded cluster has from format 4 on: a series with late tracks, own plans, and their customers."""

import datetime
import json
from pathlib import Path
from typing import Any

import library
from api_calls import call, operate, report
from billing import Customer, audit_at_rest
from cluster import Cluster, wait_until

SERIES = "bars"
EPISODES = ["bars-1", "bars-2"]
# Their lengths tell the episodes apart.
EPISODE_FRAMES = {"bars-1": 50, "bars-2": 100}
POSITION_MS = 1_200
# The second episode gets a German dub and German subtitles after it is published.
DUB_HERTZ = 1_000
CUE = "Grüß Gott"
SUBSCRIBER = {"email": "hedy@example.org", "password": "another long phrase"}
PIN = "1914"
PRICE_BOOK = {
    "from": "now",
    "plans": [
        {"id": "club", "name": "Club", "interval": "month", "tier": "standard", "max_streams": 3, "max_downloads": 2},
        {"id": "season", "name": "Season ticket", "interval": "year", "tier": "premium"},
    ],
    "sellers": {"INV": {"name": "Alder Films GmbH", "address": "Erlenweg 1, 50667 Köln", "tax_id": "DE000000000"}},
    "markets": [
        {
            "countries": ["DE"],
            "currency": "EUR",
            "zone": "Europe/Berlin",
            "seller": "INV",
            "tax": {"name": "VAT", "basis_points": 1900, "is_included": True},
            "prices": {"club": 699, "season": 6900},
        }
    ],
}


def playback_request(profile_id: str, **fields: object) -> dict[str, object]:
    return {"video_id": SERIES, "profile_id": profile_id, "device": {"type": "web"}, **fields}


def publish_series(cluster: Cluster, folder: Path) -> None:
    episodes = [
        {"season_number": 1, "episode_number": number, "episode_id": name, "title": f"Part {number}"}
        for number, name in enumerate(EPISODES, 1)
    ]
    series = {"video_id": SERIES, "title": "Bars", "type": "series", "maturity_rating": "G", "episodes": episodes}
    (folder / "series.ndjson").write_text(json.dumps(series))
    operate(cluster, "import", folder / "series.ndjson")
    for name, frames in EPISODE_FRAMES.items():
        source = folder / f"{name}.mp4"
        inputs = ["-f", "lavfi", "-i", "smptebars=s=64x36:r=25", "-f", "lavfi", "-i", "sine"]
        library.ffmpeg(*inputs, "-t", frames / 25, "-pix_fmt", "yuv420p", "-metadata:s:a", "language=eng", source)
        operate(cluster, "encode", source, "--video-id", name, "--profile", "fixed_ladder")


def add_late_tracks(cluster: Cluster, folder: Path) -> None:
    episode = EPISODES[1]
    (folder / "late.srt").write_text(f"1\n00:00:00,500 --> 00:00:03,500\n{CUE}\n")
    library.ffmpeg("-f", "lavfi", "-i", f"sine={DUB_HERTZ}:d={EPISODE_FRAMES[episode] / 25}", folder / "late.flac")
    for name in ("late.srt", "late.flac"):
        operate(cluster, "track", "add", episode, "de", folder / name)


def import_customers(cluster: Cluster, folder: Path) -> str:
    """Returns the imported CSV."""
    today = datetime.date.today()
    table = (
        "email,country,language,plan,paid_until,stripe_customer,status\n"
        f"emmy@example.org,DE,de,season,{today + datetime.timedelta(days=200)},cus_emmy,active\n"
        f"mary@example.org,DE,en,club,{today + datetime.timedelta(days=20)},cus_mary,cancelled\n"
    )
    (folder / "customers.csv").write_text(table)
    operate(cluster, "customers", "import", folder / "customers.csv")
    return table


def subscribe_and_watch() -> dict[str, Any]:
    """One profile is in the second episode and has downloaded both. The other is in the first, and has a PIN."""
    device = call("POST", "accounts", SUBSCRIBER | {"country": "DE", "device": "tablet"})
    token = device["access_token"]
    customer = Customer(token)
    customer.give_card()
    customer.do("PUT", "/subscription", {"plan_id": "club"})
    wait_until(lambda: customer.do("GET", "/documents")["documents"], 60, "the invoice is issued")
    profile = call("GET", "profiles", token=token)["profiles"][0]["profile_id"]
    locked = call("POST", "profiles", {"name": "Locked"}, token)["profile_id"]
    for position in (
        {"profile_id": profile, "episode_id": EPISODES[0], "position_ms": 2_000, "completed": True},
        {"profile_id": locked, "episode_id": EPISODES[0], "position_ms": POSITION_MS},
        {"profile_id": profile, "episode_id": EPISODES[1], "position_ms": POSITION_MS},
    ):
        call("PUT", "playback/position", {"video_id": SERIES, **position}, token)
    for episode in EPISODES:
        call("POST", "downloads", playback_request(profile, episode_id=episode), token)
    call("PUT", f"profiles/{locked}/pin", {"pin": PIN, "password": SUBSCRIBER["password"]}, token)
    paths = ("profiles", "downloads", "billing", "billing/documents", f"history?profile_id={profile}")
    return {
        "refresh_token": device["refresh_token"],
        "profile": profile,
        "locked_profile": locked,
        **{path.partition("?")[0]: call("GET", path, token=token) for path in paths},
    }


def write(cluster: Cluster) -> dict[str, Any]:
    """Returns what a later release must find. The cluster must have the test payment provider."""
    folder = cluster.directory.parent
    (folder / "plans.json").write_text(json.dumps(PRICE_BOOK))
    operate(cluster, "billing", "prices", folder / "plans.json")
    publish_series(cluster, folder)
    add_late_tracks(cluster, folder)
    imported = import_customers(cluster, folder)
    subscriber = subscribe_and_watch()
    audit_at_rest(cluster)
    return {"subscriber": subscriber, "imported_csv": imported, **listings(cluster)}


def listings(cluster: Cluster) -> dict[str, Any]:
    return {
        "customers": report(cluster, "customers", "list")["customers"],
        "price_book": json.loads(operate(cluster, "billing", "prices")),
    }

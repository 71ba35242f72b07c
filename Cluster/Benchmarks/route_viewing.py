"""Journeys through the routes for finding and watching titles."""

import re
import time
import uuid
from urllib.parse import urljoin, urlsplit

import viewers
from api_client import Call, media_playlist
from cluster import expect
from route_inputs import Journey, Subscriber
from sample_service import FEATURE, SERIES, WORDS, episode_id

APP_PAGES = [
    *("sign-in", "sign-up", "forgotten", "password", "address", "new-email", "keep-email", "cancel", "activate"),
    *("profiles", "browse", "watch/f0", "downloads", "my-list", "history", "membership", "account"),
]


def home(viewer: Subscriber) -> Journey:
    yield viewer.call("GET", "home", case="cold", is_once=True)
    page = yield viewer.call("GET", "home", case="warm", proof="my_list")
    viewer.send(viewer.call("PUT", "ratings/f2", {"thumb": "up"}))
    yield viewer.call("GET", "home", case="after a rating", is_once=True)
    yield viewer.call("GET", "home/rows/my_list")
    yield viewer.call("GET", f"home/why/{page['rows'][-1]['videos'][0]['id']}")
    yield viewer.call("GET", "home/first-picks")
    if "/api/v1/home/impressions" in viewer.send(Call("GET", "openapi-viewer.json"))["paths"]:
        shown = [
            {"video_id": video["id"], "row": row["id"], "position": position}
            for row in page["rows"][:5]
            for position, video in enumerate(row["videos"][:6], 1)
        ]
        yield viewer.call("POST", "home/impressions", {"shown": shown}, is_once=True)
    yield viewer.call("GET", f"titles/f{viewer.number}/similar")


def search(viewer: Subscriber) -> Journey:
    word = WORDS[viewer.number % len(WORDS)]
    yield viewer.call("GET", f"titles?q={word}", case="a common word", proof="video_id")
    yield viewer.call("GET", f"titles?q={word}&facets=true", case="with facets")
    yield viewer.call("GET", "titles?genre=Drama", case="a genre", proof="video_id")
    yield viewer.call("GET", f"suggestions?q={word[:3]}")


def titles(viewer: Subscriber) -> Journey:
    yield viewer.call("GET", f"titles/f{viewer.number}", case="a film")
    yield viewer.call("GET", f"titles/{SERIES}", case="a series", proof='"is_watched":true')
    operation = viewer.send(Call("GET", "openapi-viewer.json"))["paths"]["/api/v1/titles/{video_id}"]["get"]
    if any(parameter.get("name") == "season" for parameter in operation["parameters"]):
        yield viewer.call("GET", f"titles/{SERIES}?season=current", case="one season")
    yield viewer.call("GET", f"titles/{FEATURE}/preview", case="a film")
    yield viewer.call("GET", f"titles/{SERIES}/preview", case="a series")
    yield viewer.call("GET", f"titles/{FEATURE}/trailer")


def images(viewer: Subscriber) -> Journey:
    yield Call("GET", f"titles/f{viewer.number}/poster?width=320", case="generated")
    yield Call("GET", f"titles/{FEATURE}/poster?width=320", case="uploaded")
    yield Call("GET", f"titles/{FEATURE}/artwork/poster?width=320")
    yield Call("GET", viewer.send(viewer.call("GET", f"titles/{FEATURE}"))["artwork"]["poster"], case="as linked")


def lists(viewer: Subscriber) -> Journey:
    title = f"f{viewer.size.films - 1}"
    yield viewer.call("GET", "my-list", proof="added_at_ms")
    yield viewer.call("PUT", f"my-list/{title}")
    yield viewer.call("DELETE", f"my-list/{title}")
    yield viewer.call("GET", "ratings", proof="thumb")
    yield viewer.call("PUT", f"ratings/{title}", {"thumb": "up"})
    yield viewer.call("DELETE", f"ratings/{title}")
    yield viewer.call("PUT", "preferences", {"subtitle_size": "large"})
    yield viewer.call("GET", "preferences")


def history(viewer: Subscriber) -> Journey:
    title = f"f{viewer.size.films - 2}"
    episode = episode_id(SERIES, viewer.size.watched_episodes)
    viewer.send(viewer.call("PUT", "playback/position", {"video_id": title, "position_ms": 600_000}))
    yield viewer.call("GET", "history", proof="video_id")
    yield viewer.call("DELETE", f"continue-watching/{title}")
    yield viewer.call("DELETE", f"history/{title}")
    yield viewer.call("PUT", f"watched/{episode}")
    yield viewer.call("DELETE", f"watched/{episode}")


def playback(viewer: Subscriber) -> Journey:
    for case, video_id in (("a series", SERIES), ("a film", FEATURE)):
        manifest = yield viewer.manifest(video_id, case=case)
        stream_id = manifest["playback_session_id"]
        stream = {"video_id": video_id, "playback_session_id": stream_id}
        if video_id == SERIES:
            stream["episode_id"] = manifest["episode"]["episode_id"]
        beat = yield viewer.call("PUT", "playback/heartbeat", stream | {"position_ms": 1000}, case=f"{case}, the first")
        expect("position_problem" not in beat.text, beat.text)
        position = stream | {"position_ms": 2000}
        yield viewer.call("PUT", "playback/heartbeat", position | {"lease": beat["lease"]}, case=case)
        yield viewer.call("PUT", "playback/position", position, case=case)
        if video_id == SERIES:
            following = {"video_id": SERIES, "episode_id": manifest["next_episode"]["episode_id"]}
            yield viewer.call("POST", "playback/preparation", following | {"device": {"type": "web"}}, proof='"start"')
    yield viewer.call("POST", "playback/events", viewers.events(FEATURE) | stream)
    yield Call("GET", "streams", proof=stream_id)
    yield Call("PUT", f"streams/{stream_id}")
    yield Call("GET", "steering")
    yield Call("DELETE", f"streams/{stream_id}")


def media(viewer: Subscriber) -> Journey:
    manifest = viewer.send(viewer.manifest(FEATURE))
    urls = manifest["manifests"]
    yield Call("GET", urls["dash"], case="MPD", proof="<MPD")
    yield Call("GET", urls["hls"], case="multivariant playlist", proof="#EXT-X-STREAM-INF")
    url = media_playlist(viewer, urls["hls"])
    playlist = yield Call("GET", url, case="media playlist", proof="#EXT-X-ENDLIST")
    segment = urljoin(url, playlist.text.splitlines()[-2])
    yield Call("GET", segment, headers={"Range": "bytes=0-16383"}, case="16 kB of video")
    yield Call("GET", manifest["trick_play"]["webvtt"], case="thumbnail index")
    yield Call("GET", urlsplit(segment).path.replace("/media/", "media-access/", 1))


def downloads(viewer: Subscriber) -> Journey:
    download_id = (yield viewer.download(FEATURE))["download_id"]
    yield Call("GET", "downloads", proof=download_id)
    yield viewer.call("PUT", f"downloads/{download_id}", {})
    viewing = {"viewing_id": str(uuid.uuid4()), "started_at_ms": int(time.time() * 1000) - 2000, "played_ms": 1000}
    yield viewer.call("PUT", "playback/offline-viewing", viewing | {"video_id": FEATURE})
    yield Call("DELETE", f"downloads/{download_id}")


def storefront(viewer: Subscriber) -> Journey:
    yield Call("GET", "/", proof='class="card"')
    yield Call("GET", f"/title/f{viewer.number}", case="cold", is_once=True)
    yield Call("GET", f"/title/f{viewer.number}", case="warm", proof='class="price"')
    yield Call("GET", f"/title/{SERIES}", case="a series")
    yield Call("GET", f"storefront/titles/{FEATURE}/trailer")
    yield Call("GET", "storefront/variant")
    yield Call("GET", "/robots.txt")
    yield Call("GET", "/sitemap.xml?page=1", proof="/title/f")


def pages(viewer: Subscriber) -> Journey:
    for path in APP_PAGES:
        page = yield Call("GET", f"/{path}")
    for case, ending in (("a script", "js"), ("a style sheet", "css")):
        yield Call("GET", re.findall(rf'"(/assets/[^"]+\.{ending})"', page.text)[0], case=case)
    brand = yield Call("GET", "brand")
    yield Call("GET", re.findall(r'/brand/[^"]+', brand.text)[0])
    for path in ("/app.webmanifest", "/service-worker.js", "/legal/terms", "/player"):
        yield Call("GET", path)


JOURNEYS = [home, search, titles, images, lists, history, playback, media, downloads, storefront, pages]

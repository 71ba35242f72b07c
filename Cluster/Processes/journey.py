"""A viewer's way through all services. It uses only commands and HTTP, so it is the same on either store."""

import json
import subprocess
from typing import Any

import billing
import encodes
import viewers
from account_client import PASSWORD, ask, sign_up
from cluster import TOOLS, Cluster, address, wait_until
from titles import beeps, ffmpeg, flashes

Json = dict[str, Any]
# With its status.
Answer = tuple[int, Json]

EMAIL = "ada@example.org"
FILM = {"video_id": "flashes", "title": "Flashes of Light", "genres": ["Comedy"], "maturity_rating": "G"}
STOPPED_AT_MS = 3000


def ok(answer: Answer) -> Json:
    assert 200 <= answer[0] < 300, answer
    return answer[1]


class Journey:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.secret = ["--node", address(1), "--secret-file", cluster.directory / "token-secret"]
        # The last node has none of the first one's caches.
        self.other = cluster.nodes
        self.user = ""
        self.token = ""
        self.profile = ""

    def run(self) -> None:
        self.imports_and_encodes()
        self.signs_up_and_buys()
        self.finds_the_film()
        self.plays()
        self.resumes()

    def imports_and_encodes(self) -> None:
        file = self.cluster.directory / "titles.ndjson"
        file.write_text("".join(json.dumps(title) + "\n" for title in [FILM, *viewers.films(viewers.OUR_FILMS)]))
        self.cluster.marquee("import", file, *self.secret)
        clip = self.cluster.directory / "flashes.mp4"
        ffmpeg(*flashes(20, "160x90", "10"), *beeps(20), "-preset", "ultrafast", clip)
        job = encodes.begin(self.cluster, clip, FILM["video_id"], preset="veryfast", profile="fixed_ladder")
        encodes.published(self.cluster, job, 180)

    def signs_up_and_buys(self) -> None:
        account = ok(sign_up(1, EMAIL))
        self.token = account["access_token"]
        self.user = account["user_id"]
        assert sign_up(self.other, EMAIL)[0] == 409
        self.profile = ok(ask(1, "GET", "/profiles", token=self.token))["profiles"][0]["profile_id"]
        assert self.manifest()[0] == 402
        customer = billing.Customer(self.token)
        customer.give_card()
        assert customer.choose("standard")["state"] == "active"

    def get(self, path: str) -> Json:
        answer: Answer = ask(self.other, "GET", f"{path}profile_id={self.profile}", token=self.token)
        return answer[1]

    def finds_the_film(self) -> None:
        def is_found() -> bool:
            first = self.get("/titles?q=flashs+light&").get("titles", [])[:1]
            return [(title["video_id"], title["is_available"]) for title in first] == [("flashes", True)]

        wait_until(is_found, 30, "search finds it, and knows of its encode")
        wait_until(lambda: any("flashes" in ids for ids in self.rows().values()), 30, "the home page offers it")

    def rows(self) -> dict[str, list[str]]:
        return {row["id"]: [video["id"] for video in row["videos"]] for row in self.get("/home?").get("rows", [])}

    def manifest(self, device: str = "television", node: int = 1) -> Answer:
        question = {"video_id": "flashes", "profile_id": self.profile, "device": {"type": "web", "esn": device}}
        answer: Answer = ask(node, "POST", "/playback/manifest", question, self.token)
        return answer

    def decodes(self, manifest: Json) -> None:
        play = [str(TOOLS / "ffmpeg"), "-v", "error", "-xerror", "-i", manifest["manifests"]["hls"], "-f", "null", "-"]
        subprocess.run(play, stdin=subprocess.DEVNULL, check=True)

    def plays(self) -> None:
        manifest = ok(self.manifest())
        self.decodes(manifest)
        names = {"profile_id": self.profile, "playback_session_id": manifest["playback_session_id"]}
        beat = viewers.events("flashes") | names | {"position_ms": 1000}
        renewal = ok(ask(1, "PUT", "/playback/heartbeat", beat, self.token))
        assert not {"position_problem", "events_problem"} & set(renewal), renewal
        # Only the node's journal has this position.
        ok(ask(1, "PUT", "/playback/heartbeat", beat | {"lease": renewal["lease"], "position_ms": 1001}, self.token))
        manifest = ok(self.manifest())
        assert manifest["bookmarks"]["resume_position_ms"] == 1001, manifest
        position = names | {"video_id": "flashes", "position_ms": STOPPED_AT_MS}
        ok(ask(1, "PUT", "/playback/position", position, self.token))
        self.end_stream(manifest)

    def end_stream(self, manifest: Json) -> None:
        ok(ask(1, "DELETE", f"/streams/{manifest['playback_session_id']}", token=self.token))

    def resumes(self) -> None:
        """On another device, which signs in."""
        self.token = ok(ask(self.other, "POST", "/sessions", {"email": EMAIL, "password": PASSWORD}))["access_token"]
        manifest = ok(self.manifest("phone", self.other))
        assert manifest["bookmarks"]["resume_position_ms"] == STOPPED_AT_MS
        self.decodes(manifest)
        self.end_stream(manifest)
        wait_until(lambda: self.rows().get("continue_watching") == ["flashes"], 40, "the home page offers to go on")
        print("        " + billing.audit_at_rest(self.cluster).replace("\n", "; "), flush=True)

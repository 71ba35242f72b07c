"""Five nodes from `marquee init` behind nginx and its cache, on loopback. `Tools/demo --behind-proxy` runs it."""

import argparse
import json
import secrets
import signal
import subprocess
import sys
import tempfile
from contextlib import closing
from pathlib import Path
from typing import Any

from cluster import TOOLS, StepFailed, address, expect, request, wait_until
from demo import GUEST, Stopped, stop
from deployment import Deployment
from proxies import Proxies
from showcase import CATALOGUE, FILMS, OPERATOR

SITE = "https://localhost:9443"
MEDIA = "https://localhost:9444"
PROXY = address(100)
TITLE = CATALOGUE[0]


def ask(path: str, body: object = None, token: str | None = None) -> dict[str, Any]:
    answer: dict[str, Any] = json.loads(request("POST" if body else "GET", f"{SITE}/api/v1/{path}", body, token)[2])
    return answer


def publish(deployment: Deployment) -> None:
    catalogue = deployment.directory / "catalogue.ndjson"
    catalogue.write_text(json.dumps(TITLE | {"maturity_rating": "G"}))
    deployment.marquee("import", catalogue)
    clip = TOOLS / "clips" / FILMS[TITLE["video_id"]]
    options = ["--video-id", TITLE["video_id"], "--profile", "fixed_ladder", "--preset", "veryfast"]
    deployment.marquee("encode", clip, "--title", TITLE["title"], *options)


def check(token: str) -> None:
    profile = ask("profiles", token=token)["profiles"][0]["profile_id"]
    question = {"video_id": TITLE["video_id"], "profile_id": profile, "device": {"type": "web"}}
    url = wait_until(lambda: ask("playback/manifest", question, token).get("manifests"), 30, "it plays")["hls"]
    expect(url.startswith(MEDIA), f"{url} is not the cache's")
    play = ["ffmpeg", "-nostdin", "-v", "error", "-xerror", "-i", url, "-f", "null", "-"]
    done = subprocess.run(play, capture_output=True, text=True, check=False)
    expect(done.returncode == 0, f"the title does not play: {done.stderr}")
    print("demo: the title plays through nginx and its cache")


def stay_up(deployment: Deployment) -> None:
    password = secrets.token_hex(6)
    deployment.hire(OPERATOR, "operator,licensing,support", password)
    print(
        f"""
    Open      {SITE}
    Sign in   {GUEST["email"]}
    Password  {GUEST["password"]}

    Desk      {SITE}/desk
    Sign in   {OPERATOR}
    Password  {password}

The certificate is self-signed. Accept it there, and at {MEDIA} for the cache.
The configurations and logs are in {deployment.directory}. Ctrl-C stops everything and removes them.""",
        flush=True,
    )
    signal.pause()


def run(directory: Path, is_check: bool) -> None:
    options = ["--public-url", SITE, "--media-url", MEDIA, "--proxies", PROXY]
    with closing(Deployment(directory / "cluster", [[address(node)] for node in range(1, 6)], options)) as deployment:
        deployment.configure({"listen.http_port": 0})
        deployment.start(*deployment.nodes)
        deployment.marquee("schema", "apply")
        with Proxies(deployment, SITE, MEDIA, "127.0.0.1", PROXY).running("nginx"):
            print("Five nodes are up behind nginx. Encoding a title...", flush=True)
            publish(deployment)
            token = ask("accounts", GUEST | {"name": "Grace", "country": "GB"})["access_token"]
            if is_check:
                check(token)
            else:
                stay_up(deployment)


def main() -> int:
    parser = argparse.ArgumentParser("Tools/demo --behind-proxy", description=__doc__)
    parser.add_argument("--check", action="store_true", help="asserts that the title plays, then stops")
    is_check = parser.parse_args().check
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, stop)
    try:
        with tempfile.TemporaryDirectory(prefix="marquee-demo-") as directory:
            run(Path(directory), is_check)
    except (StepFailed, OSError) as failure:
        print(f"demo: {failure}", file=sys.stderr)
        return 1
    except Stopped:
        return 130 if is_check else 0
    return 0


if __name__ == "__main__":
    sys.exit(main())

"""The test bed shaped like production: named nodes in a private network, and a test that reaches only their proxy."""

import base64
import email
import hashlib
import json
import os
import re
import subprocess
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urljoin

import isolation
import pytest
from browser import Browser, browser
from cluster import request, wait_until
from deployment import Deployment
from private_network import PRIVATE, PUBLIC_ADDRESS, PrivateNetwork
from proxies import Proxies
from titles import ffmpeg

Json = dict[str, Any]

SITE = "https://tv.example.test"
MEDIA = "https://media.example.test"
PROXIES = f"{PRIVATE}.254.0/24"
PROXY = f"{PRIVATE}.254.1"
PASSWORD = "analytical engine"
# XML namespaces are the only http:// URLs that a response may have.
LEAK = r"10\.77\.\d|\.internal\.test|http://(?!www\.w3\.org|dashif\.org)"


@dataclass
class Bed:
    network: PrivateNetwork
    cluster: Deployment
    proxies: Proxies

    def publish(self, video_id: str, seconds: int = 2, size: str = "160x90", node: str = "") -> None:
        source = clip(self.cluster.directory / f"{video_id}.mp4", seconds, size)
        options = ["--video-id", video_id, "--profile", "fixed_ladder", "--preset", "veryfast"]
        self.cluster.marquee("encode", source, "--title", video_id, "--publish", *options, node=node)

    def metric(self, name: str) -> float:
        """Summed over its labels and the running nodes."""
        return sum(self.metric_by_node(name))

    def metric_by_node(self, name: str) -> list[float]:
        token = self.cluster.token("metrics")
        with self.network.inside():
            pages = [request("GET", f"https://{node}:10000/metrics", token=token)[2] for node in self.cluster.processes]
        line = re.compile(rf"^marquee_{name}\b.* (\S+)$", re.MULTILINE)
        return [sum(map(float, line.findall(page.decode()))) for page in pages]


@contextmanager
def production(
    directory: Path,
    settings: Json | None = None,
    machines: int = 5,
    nodes_each: int = 1,
    prepare: Callable[[], object] = lambda: None,
) -> Iterator[Bed]:
    """With the services' tables, plain HTTP closed, and emails in the folder `mail`. The test starts a proxy.

    `prepare` runs in the private network before the nodes start.
    """
    if os.getuid() != 0 or not isolation.has_namespaces():
        pytest.skip("needs root, for network namespaces")
    names = [[f"m{machine}n{node}.internal.test" for node in range(nodes_each)] for machine in range(machines)]
    options = ["--public-url", SITE, "--proxies", PROXIES, "--free"]
    with (
        closing(PrivateNetwork(directory)) as network,
        closing(Deployment(directory / "cluster", names, options, network.inside)) as cluster,
    ):
        network.name({node: f"{PRIVATE}.0.{number}" for number, node in enumerate(cluster.nodes, 1)})
        network.name({url.removeprefix("https://"): PUBLIC_ADDRESS for url in (SITE, MEDIA)})
        (directory / "mail").mkdir()
        cluster.configure({"mail.url": f"file:{directory}/mail", "mail.from": "tv@example.test"})
        cluster.configure(settings or {})
        with network.inside():
            prepare()
        proxies = Proxies(cluster, SITE, MEDIA, PUBLIC_ADDRESS, PROXY)
        # Nodes probe an edge only if the system trusts its certificate. The network has made mounts private.
        subprocess.run(["mount", "--bind", proxies.certificate, "/etc/ssl/certs/ca-certificates.crt"], check=True)
        try:
            cluster.start(*cluster.nodes)
            cluster.marquee("schema", "apply")
            yield Bed(network, cluster, proxies)
        except Exception:
            for log in sorted([*cluster.directory.glob("*.log"), *cluster.directory.glob("proxy/*.log")]):
                print(f"-- {log.name}", *log.read_text().splitlines()[-8:], sep="\n")
            raise


@contextmanager
def trusting_browser(bed: Bed, *flags: str) -> Iterator[Browser]:
    """It trusts the proxy's certificate, and not the nodes'."""
    command = ["openssl", "pkey", "-in", f"{bed.proxies.certificate}.key", "-pubout", "-outform", "der"]
    pin = base64.b64encode(hashlib.sha256(subprocess.check_output(command)).digest()).decode()
    with browser(flags=[f"--ignore-certificate-errors-spki-list={pin}", *flags]) as device:
        yield device


def clip(file: Path, seconds: int, size: str, rate: int = 6) -> Path:
    """Its pictures depend on its name, so that titles share no files."""
    video = f"testsrc2=s={size}:r={rate}:d={seconds},noise=alls=20:allf=t:all_seed={sum(file.name.encode())}"
    ffmpeg("-f", "lavfi", "-i", video, "-preset", "ultrafast", file)
    return file


def api(method: str, path: str, body: object = None, token: str | None = None) -> Json:
    status, headers, text = request(method, f"{SITE}/api/v1/{path}", body, token, seconds=60)
    assert status < 300, (method, path, status, text)
    assert not re.search(LEAK, f"{headers}{text.decode()}"), text
    answer: Json = json.loads(text or "{}")
    return answer


def fetch(url: str, span: str = "") -> bytes:
    status, _, body = request("GET", url, headers={"Range": f"bytes={span}"} if span else {}, seconds=60)
    assert status == (206 if span else 200), (url, status, body[:300])
    return bytes(body)


def is_intact(url: str) -> bool:
    return hashlib.sha256(fetch(url)).hexdigest() in url


def media_files(playlist: str) -> list[str]:
    """The URLs of the video and audio files that an HLS playlist leads to."""
    text = fetch(playlist).decode()
    assert not re.search(LEAK, text), text
    urls = sorted({urljoin(playlist, name) for name in re.findall(r"\.\./[\w-]+/\w+\.(?:m3u8|mp4)", text)})
    return sorted({file for url in urls for file in (media_files(url) if url.endswith(".m3u8") else [url])})


class Viewer:
    def __init__(self, name: str) -> None:
        account = {"email": f"{name}@example.org", "password": PASSWORD, "country": "GB"}
        self.token = api("POST", "accounts", account)["access_token"]
        self.profile = api("GET", "profiles", token=self.token)["profiles"][0]["profile_id"]

    def question(self, video_id: str) -> Json:
        return {"video_id": video_id, "profile_id": self.profile, "device": {"type": "web"}}

    def playlist(self, video_id: str) -> str:
        """The stream slot is given back. The URL stays valid until its pass expires."""
        manifest = api("POST", "playback/manifest", self.question(video_id), self.token)
        api("DELETE", f"streams/{manifest['playback_session_id']}", token=self.token)
        return str(manifest["manifests"]["hls"])


def emailed_link(folder: Path, start: str) -> str:
    def links() -> list[str]:
        emails = [email.message_from_bytes(file.read_bytes()) for file in folder.glob("*.eml")]
        return re.findall(rf"{start}[\w.-]+", "".join(str(one.get_payload(decode=True)) for one in emails))

    return str(wait_until(links, 60, f"an email has a link to {start}")[0])

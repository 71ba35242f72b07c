"""Runs nginx, HAProxy or Caddy in front of a deployment, from Cluster/deploy with other names and paths."""

import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from urllib.parse import urlsplit

from cluster import ROOT, expect, request, wait_until
from deployment import Deployment
from private_network import unpacked

DEPLOY = ROOT / "Cluster" / "deploy"


class Proxies:
    """They listen at `address`, and connect to the nodes from `source`. This process trusts their certificate."""

    def __init__(self, deployment: Deployment, site: str, media: str, address: str, source: str) -> None:
        self.deployment = deployment
        self.site = site
        self.media = media
        self.address = address
        self.source = source
        self.folder = deployment.directory / "proxy"
        self.folder.mkdir()
        self.certificate = self.folder / "public.pem"
        names = ",".join(f"DNS:{urlsplit(url).hostname}" for url in (site, media))
        command = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-noenc", "-subj", "/CN=Marquee test"]
        command += ["-addext", f"subjectAltName={names}", "-out", "public.pem", "-keyout", "public.pem.key"]
        subprocess.run(command, cwd=self.folder, check=True, capture_output=True)
        authority = Path(shutil.copy(deployment.operator / "ca.pem", self.folder))
        (self.folder / "trusted.pem").write_text(self.certificate.read_text() + authority.read_text())
        os.environ["SSL_CERT_FILE"] = str(self.folder / "trusted.pem")

    def adapted(self, name: str, url: str) -> str:
        def servers(match: re.Match[str]) -> str:
            return "".join(re.sub(r"node1(\.example\.org)?", node, match[1]) for node in self.deployment.nodes)

        text = re.sub(r"(.* node1\.example.*\n)(.* node[23]\.example.*\n)+", servers, (DEPLOY / name).read_text())
        text = re.sub(r" :?443 ", f" {self.address}:{urlsplit(url).port or 443} ", text)
        text = text.replace("tv.example.org", urlsplit(self.site).hostname or "")
        text = text.replace("media.example.org", urlsplit(self.media).hostname or "")
        return re.sub("/etc/marquee-proxy|/var/(lib|log)/nginx", str(self.folder), text)

    def configuration(self, program: str) -> str:
        if program == "haproxy":
            text = re.sub(r" +(user|group) haproxy\n", "", self.adapted("haproxy.cfg", self.site))
            text = text.replace("/dev/log", "stdout")
            return re.sub(r"(?m)^backend .*\n", rf"\g<0>    source {self.source}\n", text)
        if program == "caddy":
            # Caddy 2.6 cannot choose its source address, so the nodes do not take it for a proxy.
            options = ["admin off", "auto_https disable_redirects", "grace_period 1s", f"default_bind {self.address}"]
            return self.adapted("Caddyfile", self.site).replace("{", "\n".join(["{", *options]), 1)
        kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
        lines = ["user root;" if os.getuid() == 0 else "", "daemon off; pid nginx.pid; error_log stderr; events {}"]
        lines += ["http {", f"access_log access.log; proxy_bind {self.source};"]
        lines += [f"{kind}_temp_path {kind};" for kind in kinds]
        lines += [self.adapted("nginx.conf", self.site), self.adapted("nginx-cache.conf", self.media), "}"]
        return "\n".join(lines)

    @contextmanager
    def running(self, program: str, changes: dict[str, str] | None = None) -> Iterator[None]:
        """`program` is nginx (also the cache), haproxy or caddy. `changes` replace texts of its configuration."""
        text = self.configuration(program)
        for old, new in (changes or {}).items():
            expect(old in text, f"{program}'s configuration lacks {old}")
            text = text.replace(old, new)
        file = self.folder / f"{program}.conf"
        file.write_text(text)
        options = {
            "nginx": ["-e", "stderr", "-p", str(self.folder), "-c"],
            "haproxy": ["-f"],
            "caddy": ["run", "--adapter", "caddyfile", "--config"],
        }
        command = [*unpacked(program), *options[program], str(file)]
        environment = os.environ | dict.fromkeys(("XDG_CONFIG_HOME", "XDG_DATA_HOME"), str(self.folder))
        log = self.folder / f"{program}.log"
        with self.deployment.inside(), log.open("ab") as output:
            process = subprocess.Popen(command, env=environment, stdout=output, stderr=output)

        def is_ready() -> bool:
            expect(process.poll() is None, f"{program} has stopped: {log.read_text()}")
            with suppress(OSError):
                return all(request("GET", f"{self.site}/ready")[0] == 200 for _ in self.deployment.nodes)
            return False

        try:
            wait_until(is_ready, 60, f"the nodes are ready behind {program}")
            yield
        finally:
            process.terminate()
            process.wait()

"""A real mail server on loopback: Exim, as Tools/setup-servers unpacks it. It queues emails and delivers none."""

import email.message
import email.policy
import os
import re
import socket
import subprocess
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from pathlib import Path

from certificates import Authority
from cluster import TOOLS, wait_until
from harness import Skipped

PACKAGE = TOOLS / "exim"
USER, PASSWORD = "marquee", "the relay's password"
CONFIGURATION = """
primary_hostname = relay.example.org
spool_directory = {folder}/spool
log_file_path = {folder}/spool/%slog
local_interfaces = 127.0.0.1.{port}
keep_environment =
queue_only = true
message_logs = false
log_selector = +received_recipients
tls_certificate = {certificate}
tls_privatekey = {key}
acl_smtp_rcpt = recipients

begin acl
recipients:
  deny    local_parts = unknown
          message = 5.1.1 <$local_part@$domain> has no mailbox
  defer   local_parts = busy
          message = 4.2.0 try again later
  accept

begin authenticators
plain:
  driver = plaintext
  public_name = PLAIN
  server_prompts = :
  server_condition = ${{if and {{{{eq{{$auth2}}{{{user}}}}}{{eq{{$auth3}}{{{password}}}}}}}}}
  server_set_id = $auth2
"""
# Exim insists on a user of its own. The user exists only in the server's mount namespace.
LAUNCHER = 'mount --bind "$0/passwd" /etc/passwd && mount --bind "$0/group" /etc/group && exec "$@"'
ID = 64999


@dataclass
class Exim:
    folder: Path
    port: int

    def headers(self, recipient: str) -> str:
        """The envelopes and headers of the queued emails to an address."""
        texts = [file.read_text() for file in self.folder.glob("spool/input/*-H")]
        return "".join(text for text in texts if f"To: {recipient}" in text)

    def emails(self, recipient: str) -> list[email.message.EmailMessage]:
        """Those that are queued for an address, the oldest first."""
        messages = []
        for file in sorted(self.folder.glob("spool/input/*-H")):
            # Each header follows its length and a flag. The body's file begins with its own name.
            head = re.sub(rb"(?m)^\d{3}. ", b"", file.read_bytes().partition(b"\n\n")[2])
            body = file.with_name(file.name[:-1] + "D").read_bytes().partition(b"\n")[2]
            messages.append(email.message_from_bytes(head + b"\n" + body, policy=email.policy.default))
        return [message for message in messages if message["To"] == recipient]

    def arrivals(self) -> list[str]:
        """The recipients, in order."""
        log = self.folder / "spool" / "mainlog"
        return re.findall(r" <= .* for (\S+)\n", log.read_text()) if log.exists() else []

    def listens(self) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0


@contextmanager
def running(folder: Path, certificate: Path, key: Path, port: int = 2525) -> Iterator[Exim]:
    """Exim's user must be able to enter `folder`'s parents, and to read the certificate and its key."""
    if os.geteuid() != 0:
        raise Skipped("Exim needs root to change to its own user")
    (folder / "spool").mkdir(parents=True)
    os.chown(folder / "spool", ID, ID)
    (folder / "passwd").write_text(f"root:x:0:0::/root:/bin/sh\nDebian-exim:x:{ID}:{ID}::/:/bin/false\n")
    (folder / "group").write_text(f"root:x:0:\nDebian-exim:x:{ID}:\n")
    settings = {"folder": folder, "port": port, "certificate": certificate, "key": key}
    (folder / "exim.conf").write_text(CONFIGURATION.format(user=USER, password=PASSWORD, **settings))
    libraries = ":".join(str(path) for path in PACKAGE.glob("**/lib/*-linux-gnu"))
    command: list[str | Path] = ["unshare", "--mount", "sh", "-c", LAUNCHER, folder]
    command += ["env", f"LD_LIBRARY_PATH={libraries}", PACKAGE / "usr/sbin/exim4", "-C", folder / "exim.conf", "-bdf"]
    with subprocess.Popen(command) as process:
        try:
            server = Exim(folder, port)
            wait_until(server.listens, 30, "Exim listens")
            yield server
        finally:
            process.kill()


def local_relay(directory: Path) -> AbstractContextManager[Exim]:
    """On port 2525, with a certificate that nobody trusts."""
    certificate, key = Authority(directory / "authority", "relay").issue("relay", ["127.0.0.1"])
    directory.chmod(0o755)
    key.chmod(0o644)
    return running(directory / "exim", certificate, key)

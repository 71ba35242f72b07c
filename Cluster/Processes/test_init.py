"""`marquee init`: its files, and a cluster that runs from them as Cluster/docs/deploying.md describes."""

import json
import os
import re
import secrets
import signal
import subprocess
from contextlib import ExitStack, contextmanager

import pytest
from cluster import MARQUEE, TOOLS, address, wait_until

HOSTS = [address(node) for node in (1, 2, 3)]
PUBLIC = ["--hosts", "10.0.0.1", "--public-url", "https://tv.example.org"]


def marquee(directory, *words, status=0, **variables):
    """Runs the binary with a home of its own; `status` None accepts any exit status."""
    environment = {"PATH": os.environ["PATH"], "HOME": directory, **variables}
    done = subprocess.run(
        [MARQUEE, *words], cwd=directory, env=environment, capture_output=True, text=True, timeout=600
    )
    assert status in (None, done.returncode), done.stdout + done.stderr
    return done.stdout + done.stderr if status else done.stdout


def names_in(folder):
    return sorted(path.name for path in folder.iterdir())


def contents(folder):
    return {path.relative_to(folder): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def setting(folder, key):
    return re.search(rf"^ *{key}: (.*)", (folder / "marquee.yaml").read_text(), re.MULTILINE)[1]


def is_signed(certificate, authority, *checks):
    command = ["openssl", "verify", "-x509_strict", "-CAfile", authority, *checks, certificate]
    return subprocess.run(command, capture_output=True).returncode == 0


@contextmanager
def node(folder):
    log = folder / "node.log"
    with log.open("wb") as output:
        process = subprocess.Popen([MARQUEE, "serve", "--config", folder / "marquee.yaml"], stderr=output)
    try:
        yield process
    except Exception:
        print(f"-- {log}\n{log.read_text()[-3000:]}")
        raise
    finally:
        process.kill()
        process.wait()


def test_each_host_gets_its_own_keys_and_no_ca_key(directory):
    hosts = "10.0.0.1+10.0.0.11@paris,10.0.0.2@paris,10.0.0.3@paris,fd00::1@oslo"
    marquee(directory, "init", "--hosts", hosts, "--names", "tv.example.org")
    cluster = directory / "marquee-cluster"
    operator = cluster / "operator"
    assert names_in(cluster) == ["10.0.0.1", "10.0.0.2", "10.0.0.3", "fd00::1", "operator"]
    assert [path for path in [cluster, *cluster.rglob("*")] if path.stat().st_mode & 0o077] == []
    files = contents(cluster)
    keys = [text for path, text in files.items() if path.suffix == ".key"]
    assert len(set(keys)) == len(keys) == 2 * 4 + 2
    for name in ("ca.key", "internode-ca.key", "cql-password"):
        assert sum((operator / name).read_bytes().strip() in text for text in files.values()) == 1

    first = cluster / "10.0.0.1"
    assert is_signed(first / "server.pem", operator / "ca.pem", "-verify_ip", "10.0.0.11")
    assert is_signed(first / "server.pem", operator / "ca.pem", "-verify_hostname", "tv.example.org")
    assert not is_signed(first / "server.pem", operator / "internode-ca.pem")
    assert is_signed(first / "internode.pem", first / "internode-ca.pem", "-purpose", "sslclient")
    assert not is_signed(first / "internode.pem", first / "internode-ca.pem", "-verify_ip", "10.0.0.2")
    assert setting(first, "host_addresses") == "[10.0.0.1, 10.0.0.11]"
    assert setting(first, "seeds") == '[10.0.0.1, "fd00::1", 10.0.0.2]'
    assert setting(first, "rack") != setting(cluster / "10.0.0.2", "rack")
    assert setting(cluster / "fd00::1", "datacenter") == "oslo"

    assert "never overwrites" in marquee(directory, "init", "--hosts", hosts, status=1)
    marquee(directory, "init", "--hosts", "10.0.0.4", "--from", operator, "--directory", "more")
    assert contents(cluster) == files
    assert names_in(directory / "more") == ["10.0.0.4"]
    added = directory / "more/10.0.0.4"
    assert is_signed(added / "server.pem", operator / "ca.pem", "-verify_hostname", "tv.example.org")
    assert setting(added, "seeds") == setting(first, "seeds")
    assert (added / "token-secret").read_bytes() == (first / "token-secret").read_bytes()

    (operator / "backup-key").write_text("a secret")
    template = operator / "template.yaml"
    template.write_text(template.read_text() + "backup: {key_file: backup-key}\n")
    marquee(directory, "init", "--hosts", "10.0.0.5", "--from", operator, "--directory", "keyed")
    assert (directory / "keyed/10.0.0.5/backup-key").read_text() == "a secret"

    marquee(directory, "config", "check", added / "marquee.yaml")
    for name in ("internode.pem", "internode.key"):
        (added / name).write_bytes((first / name).read_bytes())
    assert "issued for another host" in marquee(directory, "config", "check", added / "marquee.yaml", status=1)


def test_services_and_the_balancer_need_no_edited_file(directory):
    (directory / "password").write_text("correct horse\r\n", encoding="utf-16")
    (directory / "keys").write_text("access:secret\n")
    options = ["--hosts", "10.0.0.1+10.0.0.11,fd00::2", "--public-url", "https://films.example.net:8444"]
    options += ["--billing", "test", "--mail-url", "smtp://mail.example.net:587", "--mail-from", "tv@example.net"]
    options += ["--mail-user", "tv", "--mail-password-file", "password", "--backup", "s3://backups/tv"]
    options += ["--s3-credentials-file", "keys", "--cdn", "varnish", "--cdn-url", "https://cdn.example.net"]
    marquee(directory, "init", *options, "--balancer", "haproxy", "--context", "production")
    operator = directory / "marquee-cluster/operator"
    assert "production" in marquee(directory, "context", "list")
    assert "exists" in marquee(directory, "init", *options, "--context", "production", "--directory", "b", status=1)
    marquee(directory, "init", "--hosts", "10.0.0.4", "--from", operator, "--directory", "more")
    for host in (directory / "marquee-cluster/10.0.0.1", directory / "more/10.0.0.4"):
        marquee(directory, "config", "check", host / "marquee.yaml")
        assert len((host / "marquee.yaml").read_text().splitlines()) < 80
        assert (host / "mail-password").read_text() == "correct horse\n"
        assert (host / "backup-key").read_text() == (operator / "backup-key").read_text()
        assert setting(host, "target") == '"s3://backups/tv"'
    balancer = (operator / "balancer/haproxy.cfg").read_text()
    assert re.findall(r"server (node\d \S+)", balancer)[:3] == [
        "node1 10.0.0.1:8443",
        "node2 10.0.0.11:8443",
        "node3 [fd00::2]:8443",
    ]
    assert "bind :8444 " in balancer and "verifyhost films.example.net" in balancer and "example.org" not in balancer
    vcl = (operator / "varnish.vcl").read_text()
    assert all((operator / name).read_text().strip() in vcl for name in ("cdn-key", "cdn-origin-secret"))


def test_a_secret_file_may_have_one_mebibyte(directory):
    options = [*PUBLIC, "--mail-url", "smtp://mail.example.org", "--mail-from", "tv@example.org", "--mail-user", "tv"]
    options += ["--mail-password-file", "password"]
    (directory / "password").write_text("correct horse".ljust(2**20 + 1, "\n"))
    assert "1 MiB" in marquee(directory, "init", *options, status=1)
    (directory / "password").write_text("correct horse".ljust(2**20, "\n"))
    marquee(directory, "init", *options)


def test_init_refuses_a_public_certificate_that_cannot_work(directory):
    for name in ("tv.example.org", "other.example.org"):
        command = ["openssl", "req", "-x509", "-newkey", "ed25519", "-noenc", "-subj", f"/CN={name}"]
        subprocess.run([*command, "-out", f"{name}.pem", "-keyout", f"{name}.key"], cwd=directory, check=True)
    whole = (directory / "tv.example.org.pem").read_text()
    (directory / "cut.pem").write_text(whole[:200])
    (directory / "indented.pem").write_text(whole.replace("\n", "\r  "))

    def init(certificate, key, status):
        files = ["--public-cert-file", f"{certificate}.pem", "--public-key-file", f"{key}.key"]
        return marquee(directory, "init", *PUBLIC, "--balancer", "caddy", *files, status=status)

    assert "is not the key" in init("tv.example.org", "other.example.org", 1)
    assert "for tv.example.org" in init("other.example.org", "other.example.org", 1)
    assert "whole certificate" in init("cut", "tv.example.org", 1)
    init("indented", "tv.example.org", 0)
    assert (directory / "marquee-cluster/operator/balancer/public.pem").read_text().strip() == whole.strip()


@pytest.mark.parametrize(
    ("options", "status", "words"),
    [
        (["--hosts", "db1..example.org"], 64, "host name"),
        (["--hosts", "10.0.0.1,,10.0.0.2"], 64, "IP address"),
        (["--hosts", "0.0.0.0"], 64, "IP address"),
        (["--hosts", "\x1b[2J"], 64, "IP address"),
        (["--hosts", "fd00::1,fd00:0::1"], 64, "twice"),
        (["--hosts", "10.0.0.1@paris,10.0.0.2"], 64, "on every host"),
        (["--hosts", "10.0.0.1", "--names", "a,IP:10.0.0.2"], 64, "DNS names"),
        (["--hosts", "10.0.0.1", "--cluster-name", "a/CN=b"], 64, "letters"),
        (["--hosts", "10.0.0.1", "--from", "nowhere"], 1, "operator"),
        (["--hosts", "10.0.0.1", "--directory", "no/where"], 1, "--directory"),
        ([*PUBLIC, "--billing", "paypal"], 64, "--billing takes one of test, stripe"),
        ([*PUBLIC, "--billing", "stripe"], 64, "needs --stripe-key-file"),
        ([*PUBLIC, "--mail-url", "smtp://mail.example.org", "--mail-from", "me"], 1, "--mail-from must"),
        ([*PUBLIC, "--backup", "s3://backups/tv"], 1, "--s3-credentials-file"),
        ([*PUBLIC, "--cdn", "varnish", "--cdn-url", "http://cdn.example.org"], 1, "--cdn-url must use https"),
        ([*PUBLIC, "--cdn", "bunny", "--cdn-url", "https://a.b-cdn.net"], 1, "needs --cdn-key-file"),
        ([*PUBLIC, "--cdn-key-file", "key"], 64, "needs --cdn"),
        (["--hosts", "10.0.0.1", "--balancer", "nginx"], 64, "--public-url"),
        (["--hosts", "10.0.0.1"], 1, "openssl was not found"),
        ([*PUBLIC, "--free", "--billing", "test"], 64, "either --free or --billing"),
        ([*PUBLIC, "--mail-url", "smtp://tv:secret@mail.example.org", "--mail-from", "a@b.org"], 1, "--mail-user and"),
    ],
)
def test_bad_input_to_init_writes_nothing(directory, options, status, words):
    message = marquee(directory, "init", *options, status=status, PATH=directory)
    assert words in message
    assert "\x1b" not in message
    assert names_in(directory) == []


def test_three_nodes_from_init_work_with_tls_and_passwords(directory):
    marquee(directory, "init", "--hosts", ",".join(HOSTS), "--data-directory", "data")
    cluster = directory / "marquee-cluster"
    operator = cluster / "operator"
    options = ["--node", HOSTS[0], "--secret-file", operator / "token-secret", "--ca-file", operator / "ca.pem"]
    options += ["--user", "cassandra", "--password-file", operator / "cql-password"]
    marquee(directory, "context", "set", "production", *options)
    marquee(directory, "context", "use", "production")
    clip = directory / "clip.mp4"
    subprocess.run([TOOLS / "ffmpeg", "-v", "error", "-f", "lavfi", "-i", "testsrc2=s=160x90:d=1", clip], check=True)

    def are_up():
        nodes = json.loads(marquee(directory, "status", "--json", status=None) or "{}").get("nodes", [])
        return sorted(one["address"] for one in nodes if (one["status"], one["state"]) == ("up", "normal")) == HOSTS

    with (cluster / HOSTS[2] / "marquee.yaml").open("a") as file:
        file.write("limits: {media_pass_s: 60}\nmemory: {store_mib: 64}\n")
    with ExitStack() as nodes:
        for host in HOSTS:
            nodes.enter_context(node(cluster / host))
        wait_until(are_up, 120, "three nodes are up")
        marquee(directory, "doctor")
        marquee(directory, "schema", "apply")
        marquee(directory, "encode", clip, "--title", "Clip", "--video-id", "clip", "--profile", "fixed_ladder")
        assert "Clip" in marquee(directory, "title", "show", "clip")
        marquee(directory, "billing", "audit")
        findings = json.loads(marquee(directory, "doctor", "--json"))["findings"]
        assert [one["text"] for one in findings if one["subject"] == "settings"] == [
            f"limits.media_pass_s is 60 on {HOSTS[2]}, but 600 on {HOSTS[0]}, {HOSTS[1]}"
        ]

        wrong = operator / "cluster-secret"
        assert "password" in marquee(directory, "billing", "audit", "--password-file", wrong, status=1)
        assert "certificate" in marquee(directory, "status", "--ca-file", operator / "internode-ca.pem", status=2)


@pytest.mark.slow
def test_the_nodes_ca_and_the_cluster_secret_are_replaced_as_the_manual_says(directory):
    hosts = HOSTS[:2]
    for name in ("old", "new"):
        marquee(directory, "init", "--hosts", ",".join(hosts), "--data-directory", "data", "--directory", name)
    old, new = directory / "old", directory / "new"
    options = ["--secret-file", old / "operator/token-secret", "--ca-file", old / "operator/ca.pem"]

    def meet():
        def are_up():
            said = marquee(directory, "status", "--node", hosts[1], "--json", *options, status=None)
            return [one["status"] for one in json.loads(said or "{}").get("nodes", [])] == ["up", "up"]

        wait_until(are_up, 60, "both nodes are up")

    def install(host, *names, appending=False):
        for name in names:
            file = old / host / name
            file.write_bytes(file.read_bytes() * appending + (new / host / name).read_bytes())

    steps = [(["internode-ca.pem"], True), (["internode.pem", "internode.key"], False), (["internode-ca.pem"], False)]
    with node(old / hosts[0]) as first:
        with node(old / hosts[1]):
            meet()
        # The second node is restarted before and after each of its own steps, so every mixed state gets a handshake.
        for names, appending in steps:
            for host in hosts:
                install(host, *names, appending=appending)
                first.send_signal(signal.SIGHUP)
                with node(old / hosts[1]):
                    meet()
    secret = secrets.token_hex(32)
    for host in hosts:
        (old / host / "cluster-secret").write_text(secret + "\n")
    with node(old / hosts[0]), node(old / hosts[1]):
        meet()

"""A node under a container's memory limit, and the Kubernetes files."""

import json
import os
import re
import shutil
import ssl
import subprocess
import urllib.request
from contextlib import ExitStack, closing, suppress
from pathlib import Path

import pytest
from cluster import MARQUEE, ROOT, TOOLS, address, request, wait_until
from deployment import Deployment
from harness import running_cluster
from memory_cap import capped_memory
from private_network import CLONE_NEWNS, LIBC, checked
from test_bad_clips import encode, load_schema
from titles import ffmpeg

FILE = ROOT / "Cluster" / "deploy" / "kubernetes.yaml"
CLOUD = TOOLS / "cloud" / "bin"
LIMIT_MIB = 768


def clip(file, size):
    ffmpeg("-f", "lavfi", "-i", f"testsrc2=s={size}:r=24:d=2", "-preset", "ultrafast", file)
    return file


@pytest.mark.slow
@pytest.mark.skipif(os.getuid() != 0, reason="needs root, for a cgroup")
def test_an_encode_that_exceeds_the_memory_limit_fails_and_nothing_is_killed(directory):
    small, large = clip(directory / "small.mp4", "320x180"), clip(directory / "large.mp4", "3840x2160")
    with capped_memory(os.getpid(), LIMIT_MIB << 20) as group, running_cluster(directory) as cluster:
        pid = cluster.pid(1)
        load_schema()
        status, said = encode(cluster, large, "large")
        assert status != 0 and "memory limit leaves" in said, said
        status, said = encode(cluster, small, "small")
        assert status == 0, said
        assert cluster.pid(1) == pid and request("GET", f"http://{address(1)}:8080/ready")[0] == 200
        events = next(file for name in ("memory.events", "memory.oom_control") if (file := group / name).exists())
        assert "oom_kill 0\n" in events.read_text()


@pytest.mark.peers
def test_the_kubernetes_files_fit_the_schemas(directory):
    def is_valid(file):
        command = [CLOUD / "kubernetes-validate", "--strict", file]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        return done.returncode == 0 and done.stdout.count(" passed for ") == 4

    assert is_valid(FILE)
    wrong = directory / "wrong.yaml"
    wrong.write_text(FILE.read_text().replace("readinessProbe", "readyProbe"))
    assert not is_valid(wrong)


def test_a_forwarded_port_reaches_the_console_and_the_desk(directory):
    """`kubectl port-forward` connects to the pod's 127.0.0.1."""
    (command,) = re.findall(r"(?m)^sed .*", (ROOT / "Cluster" / "docs" / "containers.md").read_text())
    with closing(Deployment(directory / "marquee-cluster", [[address(2)]], ["--names", "localhost"])) as cluster:
        subprocess.run(["sh", "-c", command], cwd=directory, check=True)
        cluster.start(*cluster.nodes)
        context = ssl.create_default_context(cafile=cluster.operator / "ca.pem")
        for page in ("console", "desk"):
            assert urllib.request.urlopen(f"https://localhost:10000/{page}", context=context).status == 200


def pod_template():
    script = "import json, sys, yaml; json.dump(list(yaml.safe_load_all(sys.stdin)), sys.stdout)"
    documents = json.loads(subprocess.check_output([CLOUD / "python", "-c", script], input=FILE.read_bytes()))
    return next(one for one in documents if one["kind"] == "StatefulSet")["spec"]["template"]["spec"]


def mount_secret(files, folder, group, mode):
    """As the kubelet lays it out."""
    (folder / "..1").mkdir(parents=True)
    (folder / "..data").symlink_to("..1")
    for file in files:
        copy = Path(shutil.copy(file, folder / "..1"))
        os.chown(copy, 0, group)
        copy.chmod(mode)
        (folder / file.name).symlink_to(f"..data/{file.name}")


@pytest.mark.peers
@pytest.mark.slow
@pytest.mark.skipif(os.getuid() != 0, reason="needs root, to run as another user")
def test_pods_run_as_their_numeric_user_and_stay_ready_without_a_quorum(directory):
    pod = pod_template()
    (container,) = pod["containers"]
    user = pod["securityContext"]["runAsUser"]
    assert f"ARG ID={user}\n" in (FILE.parent / "Containerfile").read_text()
    names = [f"marquee-{number}.nodes.marquee.svc.cluster.local" for number in range(3)]
    checked(LIBC.unshare(CLONE_NEWNS))
    (directory / "hosts").write_text("".join(f"{address(at + 1)} {name}\n" for at, name in enumerate(names)))
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)
    subprocess.run(["mount", "--bind", directory / "hosts", "/etc/hosts"], check=True)
    directory.chmod(0o755)
    binary = shutil.copy(MARQUEE, directory)

    def run(number, words, program=binary):
        def expanded(text):
            return text.replace("$(POD)", f"marquee-{number}").replace("/etc/marquee", str(directory / "etc"))

        variables = {one["name"]: expanded(one["value"]) for one in container["env"] if "value" in one}
        variables["PATH"] = f"{directory}:/usr/bin:/bin"
        command = [program, *map(expanded, words)]
        return subprocess.Popen(command, env=variables, user=user, group=user, extra_groups=[], cwd="/")

    def passes(number, probe):
        path = container[probe]["httpGet"]["path"]
        with suppress(OSError):
            context = ssl.create_default_context(cafile=directory / "files/operator/ca.pem")
            return (
                urllib.request.urlopen(f"https://{names[number]}:8443{path}", context=context, timeout=8).status == 200
            )
        return False

    def has_quorum():
        with suppress(OSError):
            context = ssl.create_default_context(cafile=directory / "files/operator/ca.pem")
            return urllib.request.urlopen(f"https://{names[0]}:8443/quorum", context=context, timeout=8).status == 200
        return False

    init = [MARQUEE, "init", "--hosts", ",".join(names), "--directory", directory / "files"]
    subprocess.run(init, check=True)
    for number, name in enumerate(names):
        volume = directory / f"volume-{number}"
        volume.mkdir()
        os.chown(volume, 0, user)
        volume.chmod(0o2775)
        file = directory / "files" / name / "marquee.yaml"
        file.write_text(re.sub("/var/lib/marquee", str(volume), file.read_text()))
        files = [*file.parent.iterdir(), directory / "files/operator/ca.pem"]
        mount_secret(files, directory / f"etc/marquee-{number}", user, pod["volumes"][-1]["secret"]["defaultMode"])

    with ExitStack() as stack:
        pods = [stack.enter_context(run(number, container["args"])) for number in (2, 1, 0)][::-1]
        for process in pods:
            stack.callback(process.kill)
        wait_until(lambda: all(passes(number, "startupProbe") for number in range(3)), 120, "the pods have started")
        assert not passes(0, "readinessProbe")
        wait_until(lambda: run(0, ["schema", "apply"]).wait() == 0, 120, "the schema is applied from a pod")
        wait_until(lambda: all(passes(number, "readinessProbe") for number in range(3)), 180, "the pods are ready")
        wait_until(has_quorum, 60, "the first pod has a quorum")

        shell, *script = container["lifecycle"]["preStop"]["exec"]["command"]
        assert run(0, script, shell).wait(120) == 0
        pods[2].kill()
        wait_until(lambda: run(0, ["upgrade", "check", names[0]]).wait() == 1, 60, "the first pod misses the last")
        hook = stack.enter_context(run(0, script, shell))
        stack.callback(hook.kill)
        assert run(2, script, shell).wait(120) == 0, "a node that does not answer is not waited for"
        with pytest.raises(subprocess.TimeoutExpired):
            hook.wait(5)
        pods[2] = stack.enter_context(run(2, container["args"]))
        stack.callback(pods[2].kill)
        assert hook.wait(180) == 0 and passes(2, "readinessProbe")

        for process in pods[1:]:
            process.kill()
        wait_until(lambda: not has_quorum(), 60, "it has lost its quorum")
        assert passes(0, "livenessProbe") and passes(0, "readinessProbe")

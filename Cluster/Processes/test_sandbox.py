"""The sandbox in which a node runs ffmpeg, tried on sockets and a file that the test owns."""

import socket
import subprocess

import pytest
from cluster import MARQUEE

PYTHON = "/usr/bin/python3"


@pytest.mark.parametrize("kind", ["tcp", "udp", "unix", "pair", "truncate"])
def test_a_tool_reaches_no_socket_and_truncates_no_file(directory, kind):
    file, named = directory / "file", str(directory / "socket")
    file.write_text("kept")
    with (
        socket.create_server(("127.0.0.1", 0)) as tcp,
        socket.socket(type=socket.SOCK_DGRAM) as udp,
        socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as unix,
    ):
        udp.bind(("127.0.0.1", 0))
        unix.bind(named)
        statement = {
            "tcp": f"socket().connect({tcp.getsockname()})",
            "udp": f"socket(type=SOCK_DGRAM).sendto(b'x', {udp.getsockname()})",
            "unix": f"socket(AF_UNIX, SOCK_DGRAM).sendto(b'x', {named!r})",
            "pair": f"socketpair(AF_UNIX, SOCK_DGRAM)[0].sendto(b'x', {named!r})",
            "truncate": f"truncate({str(file)!r}, 0)",
        }[kind]
        tool = [PYTHON, "-I", "-S", "-c", f"from os import truncate; from socket import *; {statement}"]
        confined = subprocess.run([MARQUEE, "tool", "/dev/null", "", *tool], capture_output=True, text=True)
        assert "PermissionError" in confined.stderr and file.read_text() == "kept"
        assert subprocess.run(tool).returncode == 0, "it fails outside the sandbox too"

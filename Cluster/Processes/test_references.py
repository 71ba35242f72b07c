"""What is generated from the binary's tables: the reference pages, the man page and shell completion."""

import subprocess

import references
from cluster import MARQUEE
from command_line import User


def test_the_reference_pages_are_current(directory):
    stale = [page.name for page, text in references.pages(directory).items() if page.read_text() != text]
    assert not stale, f"{stale} are out of date: run Tools/references"


def test_help_and_the_man_page_list_every_command(directory):
    user = User(directory)
    overview = user.succeeds("help").splitlines()
    assert len(overview) <= 48 and max(map(len, overview)) <= 80
    listing = user.succeeds("help", "--all")
    manual = user.succeeds("help", "--man").replace("\\-", "-")
    names = [command["name"] for command in user.json("help")["commands"]]
    assert len(names) == listing.count("\n  marquee ")
    for name in names:
        assert f"\n  marquee {name}  " in listing and f"\n.SS {name}\n" in manual


def test_bash_completes_commands_options_and_contexts(directory):
    user = User(directory)
    user.succeeds("context", "set", "prod", "--node", "127.0.0.1")
    (directory / "completion").write_text(user.succeeds("completion", "bash"))
    script = 'source completion; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _marquee; echo "${COMPREPLY[*]}"'
    environment = {"HOME": str(directory), "PATH": f"{MARQUEE.parent}:/usr/bin:/bin"}
    for typed, expected in {
        "stat": "status",
        "cluster re": "resume remove",
        "config ch": "check",
        "config check --": "--json --help",
        "billing audit --pass": "--password-file",
        "status --context ": "prod",
        "help licence t": "take-down",
    }.items():
        command = ["bash", "-c", script, "bash", "marquee", *typed.split(" ")]
        done = subprocess.run(command, cwd=directory, env=environment, capture_output=True, text=True, check=True)
        assert done.stdout.strip() == expected, typed

"""With --json every command prints one JSON object with snake_case fields. The commands come from `help --json`, so a
new one fails this test until it is run here. The cluster uses TLS, so this also shows that every command speaks it."""

import json
import re
from pathlib import Path

import billing
import pytest
from certificates import Authority
from cluster import address, wait_until
from command_line import User, private_file, tls_sections
from harness import running_cluster
from test_accounts import PASSWORD, sign_up
from test_billing import serving
from test_media_store import short_clip
from titles import ffmpeg

EMAIL = "ada@example.org"
# They run until they are stopped, or print a script or their progress.
WITHOUT_JSON = {"serve", "edge", "host up", "sim", "twin", "completion", "init", "tools install"}
# test_command_tls.py runs these, on a machine with several nodes.
NOT_RUN_HERE = {"host status", "host drain", "host down"}
# They need an encoded season; test_intros.py reads their JSON.
NOT_RUN_HERE |= {"marker detect", "marker accept", "marker dismiss"}
# It needs continuous backup; test_backup_history.py reads its JSON.
NOT_RUN_HERE.add("backup test")
# It needs an unfinished restore; test_restores.py reads its JSON.
NOT_RUN_HERE.add("backup abandon")
# They need a mail server; test_customers.py reads their JSON.
NOT_RUN_HERE |= {"account email", "account keep-email", "customers import"}
# It needs customers; test_recommendations.py reads its JSON.
NOT_RUN_HERE.add("history import")
# It needs an index; test_cql_features.py reads its JSON.
NOT_RUN_HERE.add("index verify")
# It needs an app's code; test_staff_totp.py reads its JSON.
NOT_RUN_HERE.add("staff confirm")
# It needs a job that has failed halfway; test_long_titles.py reads its JSON.
NOT_RUN_HERE.add("job retry")
# It needs a difference; test_stripe.py reads its JSON.
NOT_RUN_HERE.add("billing resolve")
# test_crashes.py reads its JSON.
NOT_RUN_HERE.add("bug-report")


def field_names(value):
    if isinstance(value, dict):
        yield from value
        value = list(value.values())
    for item in value if isinstance(value, list) else []:
        yield from field_names(item)


class Recorder(User):
    def __init__(self, home):
        super().__init__(home)
        self.commands = self.json("help")["commands"]
        self.seen = {"help"}

    def check(self, line, *more, typed="", **variables):
        words = [*line.split(), *more]
        names = [command["name"] for command in self.commands]
        self.seen.add(" ".join(line.split()[:2]) if " ".join(line.split()[:2]) in names else words[0])
        document = json.loads(self.succeeds(*words, "--json", typed=typed, **variables))
        assert isinstance(document, dict) and document, words
        # Amounts are keyed by currency code.
        assert all(re.fullmatch(r"[a-z][a-z0-9_]*|[A-Z]{2,3}", name) for name in field_names(document)), document
        return document


@pytest.mark.slow
def test_every_command_prints_one_json_document(directory):
    user = Recorder(directory)
    offline(user, directory)
    authority = Authority(directory / "authority", "cluster")
    sections = tls_sections(*authority.issue("node", [address(node) for node in (1, 2, 3)]))
    events = private_file(directory / "event-secret", "the secret that signs events")

    def configuration(url):
        payments = f"billing: {{provider: test, event_urls: '{url}', event_secret_file: {events}}}\n"
        # The slow preset keeps a job running while it is paused and cancelled.
        return f"{sections}{payments}canary: true\nencoding: {{preset: slow}}\n"

    with (
        serving(lambda request, body: (204, b"")) as url,
        running_cluster(directory, 3, configuration(url), ", https_port: 8443") as cluster,
    ):
        secret = cluster.directory / "token-secret"
        user.check("context set tls --node", address(1), "--secret-file", secret, "--ca-file", authority.certificate)
        user.check("context use tls")
        user.check("context list")
        assert user.check("schema apply")["statements"]
        operating(user, authority)
        backing_up(user, directory / "backups")
        content(user, directory)
        branding(user, directory)
        edges(user)
        series(user, directory)
        customers(user)
        membership(user, cluster)
        user.check("context remove tls")
    with_json = {
        command["name"] for command in user.commands if "--json" in [option["name"] for option in command["options"]]
    }
    assert {command["name"] for command in user.commands} - with_json <= WITHOUT_JSON
    assert with_json - user.seen <= NOT_RUN_HERE | WITHOUT_JSON


def branding(user: Recorder, directory: Path) -> None:
    (directory / "terms.md").write_text("Be kind.")
    user.check("legal publish terms", directory / "terms.md")
    user.check("language template de", directory / "de.xlf")
    user.check("language add --language de-CH", directory / "de.xlf")
    for line in ("brand set --name Kino", "brand show", "brand reset name", "legal list", "legal show terms"):
        user.check(line)
    for line in ("language list", "language remove de-CH", "launch"):
        user.check(line)


def offline(user, directory):
    for line in ("sim scale --nodes 3 --viewers 1", "sim gossip --members 64", "sim ring --members 9 --replicas"):
        user.check(line)
    assert user.check("sim streams --viewers 1 --minutes 1")["operations"] > 0
    for name, text in {
        "traces/one": "0 5\n10 5\n",
        "sizes/low": "100000\n100000\n",
        "viewings": "1\t5\n2\t5\n2\t6\n",
        "titles": '{"id": "a", "title": "Metropolis", "video_id": "a"}\n',
        "queries": '{"text": "metro"}\n',
        "marquee.yaml": user.succeeds("config"),
    }.items():
        (directory / name).parent.mkdir(exist_ok=True)
        (directory / name).write_text(text)
    for line in ("version", "config", "config check marquee.yaml", "size", "nodetool", "nodetool repair"):
        user.check(line)
    assert user.check("abr simulate traces sizes --rates 300")["traces"] == 1
    assert user.check("recommend evaluate --train viewings --test viewings")["viewings"] == 3
    assert user.check("search-bench --catalog titles --queries queries")["queries"][0]["ids"] == ["a"]
    user.check("credentials set ada", typed=PASSWORD)
    assert user.check("credentials list") == {"users": ["ada"]}
    user.check("credentials remove ada")


def edges(user):
    user.check("edge config")
    assert user.check("delivery simulate --days 4 --titles 100 --plays 100")["site_hit_rate"] > 0
    assert user.check("delivery simulate-steering --edges 10 --viewers 2")["healthy_edges"] == 10
    assert user.check("delivery measure --edges 2 --titles 4")["files"] == 100
    user.check("edge add one --url https://one.example --site here --capacity 1G --save-key edge-key")
    for line in ("edge update one --capacity 2G", "edge drain one", "edge resume one", "delivery fill"):
        user.check(line)
    assert user.check("delivery plan")["sites"][0]["capacity_bytes"] == 2 * 10**9
    assert user.check("delivery status")["edges"] == user.check("edge list")["edges"]
    user.check("edge remove one")


def operating(user, authority):
    nodes = user.check("status")["nodes"]
    assert [node["address"] for node in nodes] == [address(node) for node in (1, 2, 3)]
    assert round(sum(node["owns_percent"] for node in nodes)) == 100
    wait_until(lambda: user.run("canary").returncode == 0, 60, "the probes pass")
    for line in (
        *("ring", "doctor", "canary", "upgrade status", "upgrade hold --hours 0", "upgrade finalize", "top", "quality"),
        *("upgrade check", "failures"),
        *("filter set slow delay --ms 1 --operation videos", "filter list", "filter remove slow", "audit"),
        *("experiment start a trending_now", "experiment list", "experiment stop a", "token --scope metrics"),
        *("recommend train", "recommend status", "reports take-rates", "reports missed-searches", "index list"),
        *("snapshot take --name a", "snapshot list", "snapshot restore a marquee.profiles --as b", "snapshot clear a"),
        *("work list", "work pause recount_plays", "work resume recount_plays", "schema print marquee"),
    ):
        user.check(line)
    repair = user.check("repair marquee users")
    assert repair["ranges_repaired"] == repair["ranges"] > 0 and repair["failures"] == []
    assert set(repair) == {
        *("ranges", "ranges_repaired", "rows_compared", "rows_differing", "rows_sent", "bytes_sent", "failures")
    }
    compaction = user.check("compact MARQUEE.Users")
    assert compaction["tables"] == 1
    assert set(compaction) == {"tables", "bytes_before", "bytes_after", "tombstones_purged"}
    assert "marquee.users" in [table["table"] for table in user.check("status")["tables"]]
    user.check(
        "migrate --keyspaces marquee_strong --verify --from-ca-file", authority.certificate, "--from", address(2)
    )


def backing_up(user, target):
    user.check("backup create --to", target)
    for line in ("list", "verify", "prune", "restore --table marquee.profiles --as c"):
        user.check(f"backup {line} --from", target)
    user.check("backup export --table marquee.profiles --from", target, "--to", target.with_name("export"))
    user.check("backup adopt", target)
    user.check("backup forget", target)


def content(user, directory):
    clip = short_clip(directory)
    assert user.check("shots", clip)["frames"] > 0
    encode = user.check("encode --video-id film --profile fixed_ladder --preset veryfast", clip)
    assert encode["encoding"]["manifests"]["hls"].startswith("https://")
    assert [job["job_id"] for job in user.check("jobs")["jobs"]] == [encode["job_id"]]
    assert user.check("job wait", encode["job_id"])["state"] == "published"
    user.check("upload discard", encode["job_id"])
    assert [title["video_id"] for title in user.check("titles")["titles"]] == ["film"]
    (directory / "cues.srt").write_text("00:00:00,000 --> 00:00:01,000\nHallo\n")
    assert (
        user.check("track add film de cues.srt")["subtitle_tracks"] == user.check("track list film")["subtitle_tracks"]
    )
    assert not user.check("track remove film subtitles de")["subtitle_tracks"]
    assert user.check("track restore film subtitles de")["removed_tracks"] == []
    assert user.check("convert film")["unchanged"] == ["film"]
    assert user.check("rekey --without-tiers")["rekeyed"] == []
    user.check("report film --output report.html")
    assert "<html" in (directory / "report.html").read_text()

    ffmpeg("-f", "lavfi", "-i", "color=black:s=320x180:d=3", directory / "black.mp4")
    quick = ["--profile", "fixed_ladder", "--preset", "veryfast"]
    held = user.run("encode", "black.mp4", "--video-id", "black", *quick, "--json")
    assert held.returncode == 1 and not held.stdout, held
    user.check("overrule --reason art", re.search(r"marquee overrule (\S+)", held.stderr)[1])

    (directory / "library").mkdir()
    clip.rename(directory / "library" / "Short (2020).mp4")
    assert user.check("import --jellyfin library")["videos_queued"] == 1
    job = user.check("jobs")["jobs"][0]["job_id"]
    for line in (f"pause {job}", f"priority {job} 3", f"resume {job}", f"cancel {job}"):
        assert user.check(f"job {line}")["job_id"] == job

    assert user.check("title edit new --title", "New \x9b2J")["outcome"] == "added"
    assert "\x9b" not in user.succeeds("title", "show", "new")
    assert user.check("title show new")["title"] == "New \x9b2J"
    version = user.check("title versions new")["versions"][0]["version"]
    window = user.check("licence add film --territories GB")["window_id"]
    for line in (
        *("title publish new", "title withdraw new", f"title restore new {version}", "export"),
        *("collection set top --billboard --name Top --titles new", "collection list", "collection remove top"),
        *("storefront on", "storefront show", "storefront off"),
        *("licence blackout film --territories IE", "licence show film", f"licence remove film {window}"),
        *("licence open film", "licence take-down film --why test", "licence restore film"),
    ):
        user.check(line)


def series(user, directory):
    episode = {"episode_id": "t1", "season_number": 1, "episode_number": 1, "title": "Ebb"}
    title = {"video_id": "tides", "title": "Tides", "type": "series", "episodes": [episode]}
    (directory / "tides.json").write_text(json.dumps({"titles": [title]}))
    user.succeeds("import", "tides.json")
    assert [one["episode_id"] for one in user.check("title episodes tides")["episodes"]] == ["t1"]
    user.check("marker list film")
    user.check("upgrade preview")
    for line in ("title release tides --season 1", "upgrade episodes", "title delete tides", "title undelete tides"):
        user.check(line)


def customers(user):
    customer = billing.Customer(sign_up(1, EMAIL)[1]["access_token"])
    customer.give_card()
    customer.choose("basic")
    user.check("staff add sam support", typed=PASSWORD)
    user.check("staff enrol sam", typed=PASSWORD)
    user.check("staff reset-totp sam")
    as_sam = {"MARQUEE_TOKEN": user.check("staff sign-in sam", typed=PASSWORD)["access_token"]}
    user.check(f"billing refund {EMAIL} 1 1.00 --reason test")
    user.check(f"billing extend {EMAIL} 1 --reason test")
    for review in ("approve", "reject"):
        credit = user.check(f"billing credit {EMAIL} 100 --reason test", **as_sam)
        user.check(f"billing {review} {EMAIL} {credit['number']}")
    for line in (
        *(f"billing {word} {EMAIL}" for word in ("show", "why", "replay")),
        *(f"billing skip {EMAIL} 1", "billing prices", "billing promotion WINTER 25 3", "billing gift 20.00 EUR"),
        *(f"billing {word} {EMAIL} --reason test" for word in ("cancel", "reactivate")),
        *(f"billing change {EMAIL} premium --reason test", f"billing cancel {EMAIL} --now --reason test"),
        *(f"billing grant {EMAIL} basic 3 --reason test", "billing promotions", "billing end-promotion WINTER"),
        *(f"billing {word} 2020-01-01 2100-01-01" for word in ("tax", "invoices")),
        "billing differences",
        *(f"account {word} {EMAIL}" for word in ("show", "why", "bounce", "clear-bounce", "sign-out", "erase")),
        *("customers list", "customers export", "reports viewing", "reports subscribers"),
        *("staff list", "staff remove sam"),
    ):
        user.check(line)
    scheduled = user.check("billing plans") | {"from": "2099-01-01"}
    user.check("billing prices /dev/stdin", typed=json.dumps(scheduled))
    user.check("billing withdraw 2099-01-01")
    assert not user.check("billing resume")["is_paused"]
    assert user.check("billing audit")["accounts"] == 1
    accounts = user.check("billing statement 2020-01-01 2100-01-01")["accounts"]
    assert accounts and sum(account["closing"] for account in accounts) == 0


def membership(user, cluster):
    def check(line):
        return user.check(line, "--directory", cluster.directory)

    assert check("cluster status")["is_healthy"]
    assert check("drill --seconds 1")["passed"]
    check("cluster pause 3")
    for word, state in (("resume", "running"), ("kill", "stopped"), ("start", "running")):
        assert check(f"cluster {word} 3")["nodes"][2]["state"] == state
    check("cluster down")
    cluster.directory = user.home / "plain"
    check("cluster up --nodes 2 --no-canary")
    assert len(check("cluster add")["nodes"]) == 3
    plain = ["--context", "none", "--secret-file", cluster.directory / "token-secret"]
    assert user.check("decommission --dry-run", *plain)["nodes"][0]["is_leaving"]
    check("cluster stop 3")
    cluster.wait_for_views([1], up=[1, 2])
    assert user.check("removenode", address(3), *plain) == {"removed": [address(3)]}
    for word in ("check", "salvage"):
        assert not user.check(f"storage {word} --config", cluster.directory / "node-3" / "marquee.yaml")["is_damaged"]
    check("cluster remove 3")
    user.succeeds("schema", "apply", *plain)
    sign_up(1, EMAIL)
    assert user.check(f"account plan {EMAIL} premium", *plain) == {"plan": "premium"}

"""Members of staff work by their own names, without the token secret."""
from cluster import ROOT, address, expect
from harness import running_cluster
from test_accounts import sign_up


def test_staff_do_what_their_roles_permit(directory):
    with running_cluster(directory) as cluster:
        node = ["--node", address(1)]
        secret = ["--secret-file", cluster.directory / "token-secret", *node]
        cluster.marquee("schema", "apply", *secret)
        sign_up(1, "ada@example.org")
        work = {
            "content": ["import", ROOT / "Cluster" / "Demo" / "films.ndjson"],
            "support": ["account", "plan", "ada@example.org", "premium"], "operator": ["staff", "list"],
        }
        for name, role in (("cleo", "content"), ("sam", "support"), ("olga", "operator")):
            token = cluster.hire(name, role, "open sesame")
            for needed, words in work.items():
                done = cluster.run(*words, *node, token=token)
                expect(done.returncode == 0 if needed == role else "needs the scope" in done.stderr, f"as {role}: {done}")
        trail = cluster.marquee("audit", *secret)
        actions = {tuple(line[line.index("staff:"):].split()[:2]) for line in trail.splitlines() if "staff:" in line}
        expect(actions == {("staff:cleo", "importTitles"), ("staff:sam", "setPlan")} and "sesame" not in trail, trail)
        assert "setPlan" in cluster.marquee("audit", "--from", "2020-01-01", "--who", "sam", *secret).splitlines()[-1]
        hired = ["audit", "--operation", "putStaff", *secret]
        first = cluster.marquee(*hired, "--limit", "2")
        rest = cluster.marquee(*hired, first.split()[-1])
        assert "olga" in first and "/cleo" not in first and "/cleo" in rest and len(rest.splitlines()) == 1
        cluster.marquee("staff", "remove", "sam", *node, token=token)
        done = cluster.run("staff", "sign-in", "sam", *node, typed="open sesame\n")
        expect(done.returncode != 0 and "Sign-in failed" in done.stderr, f"after he was removed: {done}")

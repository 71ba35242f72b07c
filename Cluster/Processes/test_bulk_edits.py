"""An editor finds and changes hundreds of titles on the desk."""

import pytest
from api_calls import operate, report
from browser import browser
from cluster import load_schemas
from harness import running_cluster
from test_console import PASSWORD
from test_desk import open_desk, photograph


@pytest.mark.peers
@pytest.mark.slow
def test_an_editor_rates_all_unrated_titles_after_a_preview(directory):
    def ratings():
        return [title.get("maturity_rating") for title in report(cluster, "export")["titles"]]

    rows = "".join(f"f{n},<i>Film</i> {n},Drama,{'PG' if n % 5 else ''}\n" for n in range(3000))
    (directory / "films.csv").write_text("video_id,title,genres,maturity_rating\n" + rows)
    with running_cluster(directory) as cluster, browser() as desk:
        load_schemas()
        operate(cluster, "import", directory / "films.csv")
        cluster.hire("eve", "content", PASSWORD)
        open_desk(desk, "eve", "/titles")
        desk.sees("of 3,000 titles", 60)
        desk.choose("Lacks", "A rating")
        desk.find("button", "Edit all 600")
        photograph(desk, "filtered-titles")
        desk.click("button", "Edit all 600")
        desk.type("Maturity rating", "R")
        desk.click("button", "Preview")
        desk.sees("600 titles would change", 60)
        desk.sees("<i>Film</i> 0")
        photograph(desk, "bulk-preview")
        assert "R" not in ratings()
        desk.click("button", "Change 600 titles")
        desk.sees("Changed 600 titles", 120)
        desk.wait(lambda: (ratings().count("R"), ratings().count("PG")) == (600, 2400), "only they have changed")

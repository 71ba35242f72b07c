"""A pytest plugin that keeps each test's outcome and output in a folder, and leaves out tests that have passed."""

from collections import defaultdict
from pathlib import Path
from urllib.parse import quote

import pytest


class Results:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.reports: defaultdict[str, list[pytest.TestReport]] = defaultdict(list)
        self.passed_earlier = 0
        folder.mkdir(parents=True, exist_ok=True)

    def file(self, nodeid: str, outcome: str) -> Path:
        return self.folder / f"{quote(nodeid, safe=':')}.{outcome}"

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, items: list[pytest.Item]) -> None:
        left = [item for item in items if not self.file(item.nodeid, "passed").exists()]
        self.passed_earlier = len(items) - len(left)
        items[:] = left

    def pytest_report_collectionfinish(self) -> list[str]:
        return [f"{self.passed_earlier} tests passed earlier"] if self.passed_earlier else []

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self.reports[report.nodeid].append(report)

    def pytest_runtest_logfinish(self, nodeid: str) -> None:
        reports = self.reports.pop(nodeid)
        outcome = next((report.outcome for report in reports if not report.passed), "passed")
        texts = [report.longreprtext for report in reports] + [text for _, text in reports[-1].sections]
        self.file(nodeid, "failed").unlink(missing_ok=True)
        self.file(nodeid, outcome).write_text("\n".join(filter(None, texts)))

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        if session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and self.passed_earlier:
            session.exitstatus = pytest.ExitCode.OK

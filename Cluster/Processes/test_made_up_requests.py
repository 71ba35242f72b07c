"""Requests that are made up from the OpenAPI document (schemathesis): none fails inside, and each answer is one that the
document has."""
import re
import subprocess
import uuid

import harness
import pytest
import test_accounts
from cluster import TOOLS, address, expect

CASES_OF_ROUTE = 60
MIN_CASES = 2000
CHECKS = "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance"


@pytest.mark.slow
def test_made_up_requests_get_the_answers_that_are_documented(directory):
    with harness.running_cluster(directory) as cluster:
        test_accounts.load_schemas()
        token = cluster.token(uuid.uuid4(), "content")
        done = subprocess.run(
            [str(TOOLS / "schemathesis" / "bin" / "schemathesis"), "run", f"http://{address(1)}:8080/api/v1/openapi.json",
             "-H", f"Authorization: Bearer {token}", "--checks", CHECKS, "--max-examples", str(CASES_OF_ROUTE),
             "--continue-on-failure", "--no-color", "--seed", "1"],
            cwd=directory, capture_output=True, text=True, timeout=900, stdin=subprocess.DEVNULL,
        )
        expect(done.returncode == 0, done.stdout[-4000:])
        cases = int(re.search(r"(\d+) generated", done.stdout)[1])
        expect(cases >= MIN_CASES, f"only {cases} cases")
        print(f"        {cases:,} requests, each answered as the document says", flush=True)

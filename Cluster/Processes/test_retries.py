"""The web app waits as a node asks, and then shows the failed request's ID."""

from account_client import PASSWORD
from browser import browser
from cluster import address, request
from harness import running_cluster

SITE = f"http://{address(1)}:8080"
# Records each refused home page, with the first timer that is set after it.
RECORDER = """{
  const [realFetch, realTimeout] = [fetch, setTimeout]
  window.refusals = []
  window.fetch = async (...values) => {
    const response = await realFetch(...values)
    if (response.url.includes("/home?")) refusals.push({id: response.headers.get("X-Request-Id")})
    return response
  }
  window.setTimeout = (act, milliseconds) => {
    if (refusals.length) refusals.at(-1).wait ??= milliseconds
    return realTimeout(act, milliseconds)
  }
}"""


def test_the_web_app_honours_retry_after_and_shows_the_request_id(directory):
    with running_cluster(directory) as cluster, browser() as device:
        options = ["--node", address(1), "--secret-file", cluster.directory / "token-secret"]
        cluster.marquee("schema", "apply", *options)
        cluster.marquee("filter", "set", "shed", "fail", "--operation", "home", *options)
        request("POST", f"{SITE}/api/v1/accounts", {"email": "ada@example.org", "password": PASSWORD})
        device.devtools("Page.addScriptToEvaluateOnNewDocument", source=RECORDER)
        device.open(f"{SITE}/sign-in")
        device.type("Email", "ada@example.org")
        device.type("Password", PASSWORD)
        device.press("Enter")
        device.sees("Request ID: ")
        *retried, last = device.run("refusals")
        assert f"Request ID: {last['id']}" in device.text
        waits = {refusal["wait"] for refusal in retried}
        assert len(waits) == 3
        assert all(1000 <= wait <= 1500 for wait in waits)

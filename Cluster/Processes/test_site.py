"""How the pages are served, and their cookie; test_pages.py has them in a browser."""
import gzip
import json
import re

import harness
from cluster import ROOT, address, expect, load_schemas, request

SITE = f"http://{address(1)}:8080"


def test_pages_come_packed_under_a_policy_and_their_cookie_is_theirs_alone(directory):
    def ask(method, path, cookie="", body=None, origin=SITE):
        return request(method, f"{SITE}/api/v1/browser/{path}", body, headers={"Origin": origin, "Cookie": f"a=b; {cookie}"})

    with harness.running_cluster(directory):
        load_schemas()
        _, headers, page = request("GET", SITE + "/")
        expect("default-src 'none'" in headers["Content-Security-Policy"] and "unsafe" not in headers["Content-Security-Policy"], headers)
        folder = re.search('href="(/assets/.*?)/', page.decode())[1]
        embedded = ROOT / "Sources" / "Libraries" / "Embedded" / "CSite"
        for path in re.findall('#embed "(.*)"', (embedded / "files.c").read_text()):
            if not path.endswith((".html", ".txt")):
                url = f"{SITE}{folder}/{re.split('/[Ss]ite/', path)[1]}"
                status, headers, packed = request("GET", url, headers={"Accept-Encoding": "br, gzip"})
                expect(status == 200 and gzip.decompress(packed) == (embedded / path).read_bytes(), f"{path}: {status}")
                expect("immutable" in headers["Cache-Control"], headers)
        for path in re.findall(r'^  "(/.*?)": \{', (ROOT / "Sources" / "UI" / "Site" / "app.js").read_text(), re.M):
            expect(request("GET", SITE + re.sub("(?<=.)/$", "/film", path))[::2] == (200, page), f"{path} is no page")
        lost = [request("GET", f"{SITE}/nowhere", headers={"Accept": kind}) for kind in ("text/html", "*/*")]
        expect([(status, text[:2]) for status, _, text in lost] == [(404, b"<!"), (404, b'{"')], lost)
        status, headers, text = ask("POST", "accounts", body={"email": "ada@example.org", "password": "analytical engine"})
        cookie, *rules = headers["Set-Cookie"].split("; ")
        expect({"HttpOnly", "SameSite=Strict"} <= set(rules) and "Secure" not in rules and "refresh_token" not in json.loads(text), (headers, text))
        for origin in ("http://127.0.0.1:8081", "null", ""):
            expect([ask("POST", "refresh", cookie, {}, origin)[0], ask("DELETE", "sessions", cookie, None, origin)[0]] == [403, 403], f"{origin} is let in")
        expect(request("GET", f"{SITE}/api/v1/profiles", headers={"Cookie": cookie})[0] == 401, "the cookie is good for more")
        # An older cookie stays good: the answer with the next may have been lost.
        later = ask("POST", "refresh", cookie, {})[1]["Set-Cookie"].partition(";")[0]
        steps = [ask("POST", "refresh", later, {}), ask("POST", "refresh", cookie, {}), ask("DELETE", "sessions", cookie), ask("POST", "refresh", cookie, {})]
        expect([status for status, _, _ in steps] == [200, 200, 204, 403], steps)
        credentials = {"email": "ada@example.org", "password": "analytical engine"}
        first = ask("POST", "sessions", body=credentials)[1]["Set-Cookie"].partition(";")[0]
        refused = ask("POST", "sessions", first, credentials | {"password": "difference engine"})
        expect([refused[0], ask("POST", "refresh", first, {})[0]] == [403, 200], "a failed sign-in ended the session")
        second = ask("POST", "sessions", first, credentials)[1]["Set-Cookie"].partition(";")[0]
        expect([ask("POST", "refresh", one, {})[0] for one in (first, second)] == [403, 200], "the replaced session is still open")

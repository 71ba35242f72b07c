"""An operator's own name, images, legal pages and languages, set by command and in the desk, as viewers see them."""

import json
import re
import struct
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from browser import Browser, browser
from cluster import Cluster, address, load_schemas, request
from command_line import User
from harness import running_cluster
from pages import SITE
from test_console import ADMIN, PASSWORD
from test_desk import open_desk, photograph
from test_pages import SCREENSHOTS, has_no_faults, look
from titles import ffmpeg

TERMS = (
    "# Our terms\n\nPlease **read** [them](/legal/contact).\n\n## Rules\n\n- Be kind.\n- <script>alert(1)</script>\n"
)
FRENCH = {"Sign in": "<i>Connexion</i>", "Invoice": "Facture", "Privacy Policy": "Confidentialité"}
LOGO = """<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 250 60"><script>console.error("ran")</script>
<circle cx="30" cy="30" r="24" fill="#2ec4b6"/>
<text x="66" y="44" font-size="38" font-weight="700" font-family="sans-serif" fill="#fff">Harbour</text></svg>"""
SIZES = [(1280, 800), (390, 844)]


@contextmanager
def operated(directory: Path) -> Iterator[tuple[Cluster, User]]:
    with running_cluster(directory, configuration="billing: {provider: test}\n") as cluster:
        load_schemas()
        user = User(directory)
        secret = cluster.directory / "token-secret"
        user.succeeds("context", "set", "here", "--node", address(1), "--secret-file", secret)
        user.succeeds("context", "use", "here")
        (directory / "terms.md").write_text(TERMS)
        (directory / "logo.svg").write_text(LOGO)
        user.succeeds("language", "template", "fr", "fr.xlf")
        text = (directory / "fr.xlf").read_text()
        for english, french in FRENCH.items():
            text = re.sub(rf"(<source>{english}</source>\s*<target.*?>)", rf"\1<![CDATA[{french}]]>", text)
        (directory / "fr.xlf").write_text(text)
        yield cluster, user


def fetch(url: str, language: str = "en") -> bytes:
    headers = {"Accept": "text/html", "Accept-Language": language}
    return request("GET", url if "://" in url else SITE + url, headers=headers)[2]


def buy() -> tuple[bytes, dict]:
    """Returns the payment page and the invoice."""
    token = None

    def api(method: str, path: str, body: dict | None = None) -> dict:
        status, _, text = request(method, f"{SITE}/api/v1/{path}", body, token=token)
        assert status < 300, text
        return json.loads(text)

    account = {
        "email": "bob@example.org",
        "password": PASSWORD,
        "country": "DE",
        "accepted": api("GET", "brand")["legal"],
    }
    token = api("POST", "accounts", account)["access_token"]
    url = api("POST", "billing/card-setups", {})["url"]
    page = fetch(url)
    request("POST", url.partition("?")[0] + "/good")
    api("POST", "billing/refresh")
    api("PUT", "billing/subscription", {"plan": "basic"})
    return page, api("GET", "billing/documents")["documents"][0]


def test_commands_brand_every_document_and_markup_stays_text(directory: Path) -> None:
    with operated(directory) as (cluster, user):
        assert b"<title>Marquee</title>" in fetch("/") and b"/brand/" not in fetch("/")
        logo = directory / "logo.png"
        ffmpeg("-f", "lavfi", "-i", "color=teal:s=1600x200", "-frames:v", 1, logo)
        name = '"><u>Kino {body}'
        user.succeeds("brand", "set", "--name", name, "--logo", logo, "--icon", logo)
        report = user.json("brand", "set", "--accent", "2ec4b6")
        sizes = [struct.unpack(">II", fetch(report[key])[16:24]) for key in ("logo_path", "icon_path")]
        assert sizes == [(640, 80), (512, 512)]
        assert "It is an SVG" in user.fails("brand", "set", "--logo", "logo.svg")
        logo.write_bytes(logo.read_bytes()[:60])
        assert "damaged" in user.fails("brand", "set", "--logo", logo)
        user.succeeds("legal", "publish", "terms", "terms.md")
        (directory / "terms.md").write_text("Shorter.")
        assert user.json("legal", "publish", "terms", "terms.md")["version"] == 2
        assert user.json("language", "add", "fr.xlf")["translated"] == len(FRENCH)
        cluster.down()
        cluster.up()

        pages = [fetch(path, "fr") for path in ("/", "/sign-up", "/nowhere", "/legal/terms", "/legal/terms?version=1")]
        assert b"Shorter." in pages[3] and b"&lt;script&gt;alert" in pages[4]
        payment_page, invoice = buy()
        # The seller is the example price book's.
        receipt = fetch(invoice["html_url"], "fr").replace(b"Marquee Example", b"")
        for page in [*pages, payment_page, receipt, fetch("/receipts/expired/html")]:
            assert b"&lt;u&gt;Kino {body}" in page and b"<u>" not in page and b"marquee" not in page.lower(), page
        assert b"Facture" in receipt and b"Paid by card" in receipt
        assert b"Der Tarif wurde" in fetch(invoice["html_url"], "de")
        _, headers, pdf = request("GET", invoice["pdf_url"])
        assert "u-kino-body-" in headers["Content-Disposition"] and b"/Subtype /Image" in pdf
        manifest = json.loads(fetch("/app.webmanifest"))
        assert manifest["name"] == name and manifest["icons"][-1]["src"] == report["icon_path"]
        assert [item["id"] for item in user.json("launch")["items"] if item["is_done"]] == ["identity"]
        audited = {change["operation"] for change in user.json("audit")["changes"]}
        assert {"setIdentity", "setBrandImage", "publishLegalText", "addLanguage"} <= audited


@pytest.mark.slow
def test_the_desk_brands_the_app_also_offline_and_on_a_television(directory: Path) -> None:
    with operated(directory) as (cluster, _), browser() as device:
        cluster.hire("olga", "operator", PASSWORD)
        open_desk(device, "olga", "/launch", ADMIN)
        sets_the_identity(device, directory)
        publishes_texts(device, directory)
        signs_up_in_french(device)
        device.run("import(app.src).then(({appCache}) => appCache.cacheApp())")
        device.run("navigator.serviceWorker.ready.then(() => true)")
        device.devtools("Network.clearBrowserCache")
        cluster.down()
        device.open(f"{SITE}/sign-in?tv&by=password")
        device.find("heading", FRENCH["Sign in"])
        device.until("document.querySelector('.brand img').naturalWidth")
        assert device.run("getComputedStyle(document.body).backgroundColor") == "rgb(7, 26, 44)"
        device.screenshot(SCREENSHOTS / "brand-television.jpg")


def sets_the_identity(desk: Browser, directory: Path) -> None:
    desk.click("link", "Set up identity")
    desk.type("Name", "Harbour")
    desk.type("Tagline", "Films from the coast.")
    desk.type("Background", "#071a2c")
    desk.type("Accent", "#123456")
    desk.sees("Choose a lighter accent")
    desk.type("Accent", "#2ec4b6")
    desk.attach("Choose the logo", directory / "logo.svg")
    desk.until("document.querySelector('.sample img') && !document.querySelector('.status.bad')")
    assert b"Harbour" not in fetch("/")
    photograph(desk, "identity")
    desk.click("button", "Save")
    desk.sees("Saved.")


def publishes_texts(desk: Browser, directory: Path) -> None:
    desk.click("link", "Legal pages")
    desk.attach("Open a file", directory / "terms.md")
    desk.find("heading", "Our terms")
    desk.click("button", "Publish")
    desk.click("button", "Publish now")
    desk.find("button", "Read version 1")
    photograph(desk, "legal")
    desk.click("link", "Languages")
    desk.attach("Choose a file", directory / "fr.xlf")
    desk.find("button", "Remove French")
    photograph(desk, "languages")
    desk.click("link", "Checklist")
    desk.sees("Not published: privacy, contact.")
    photograph(desk, "launch")
    has_no_faults(desk)


def signs_up_in_french(device: Browser) -> None:
    device.open(f"{SITE}/sign-in")
    device.choose("Language", "Français")
    device.find("heading", FRENCH["Sign in"])
    device.click("link", "Terms of Service")
    device.sees("<script>alert(1)</script>")
    assert device.run("document.documentElement.lang") == "fr"
    look(device, "brand-terms", SIZES)
    device.open(f"{SITE}/sign-up")
    device.sees("you accept the Terms of Service.")
    look(device, "brand-sign-up", SIZES)
    for label, text in {"Your name": "Ada", "Email": "ada@example.org", "Password": PASSWORD}.items():
        device.type(label, text)
    device.click("button", "Start watching")
    device.find("combobox", "Country")
    device.open(f"{SITE}/account")
    device.sees("Leave Harbour")
    assert "marquee" not in (device.text + device.run("document.title")).lower()
    has_no_faults(device)

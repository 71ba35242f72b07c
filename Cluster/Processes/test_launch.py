"""An empty cluster behind nginx becomes a branded service. A visitor follows a title's link, pays and watches."""

import email
import email.policy
import re
import subprocess

import pytest
from cluster import ROOT, request, wait_until
from pages import PASSWORD, plays
from production import SITE, fetch, production
from test_pages import SCREENSHOTS, has_no_faults
from test_proxy_pages import outside_browser
from test_storefront import publish
from titles import ffmpeg

pytestmark = [pytest.mark.peers, pytest.mark.slow]
NAME = "Alder Films"
LEGAL_PAGES = {"terms": "Terms of Service", "privacy": "Privacy Policy", "contact": "Contact"}


def test_a_visitor_pays_and_watches_without_seeing_the_products_name(directory):
    with (
        production(directory, {"billing.provider": "test"}, machines=3) as bed,
        bed.proxies.running("nginx"),
        outside_browser(bed) as device,
    ):
        launch(bed.cluster.marquee, directory)
        follow_the_link(device)
        pay_and_watch(device)
        read_the_documents(device, directory / "mail")


def is_branded(text):
    assert NAME in text, text
    assert not re.findall(".{0,60}marquee.{0,60}", text, re.IGNORECASE)


def inspect(device, name):
    is_branded(device.run("document.documentElement.outerHTML"))
    SCREENSHOTS.mkdir(parents=True, exist_ok=True)
    device.screenshot(SCREENSHOTS / f"launch-{name}.jpg")


def launch(marquee, directory):
    icon = directory / "icon.png"
    ffmpeg("-f", "lavfi", "-i", "color=teal:s=512x512", "-frames:v", 1, icon)
    marquee("brand", "set", "--name", NAME, "--accent", "2ec4b6", "--icon", icon)
    for page, heading in LEGAL_PAGES.items():
        (directory / "page.md").write_text(f"# {heading}\n\nWrite to us at Erlenweg 1, Köln.\n")
        marquee("legal", "publish", page, directory / "page.md")
    manual = (ROOT / "Cluster" / "docs" / "plans.md").read_text()
    (directory / "plans.json").write_text(re.findall(r"```json\n(.*?)```", manual, re.DOTALL)[0])
    marquee("billing", "prices", directory / "plans.json")
    publish(marquee, directory, "teaser", "--draft", seconds=8)
    publish(marquee, directory, "harbour", "--trailer", "teaser", seconds=30)
    marquee("storefront", "on")

    def is_open():
        page = request("GET", f"{SITE}/title/harbour")[2]
        return all(words in page for words in (b"Yearly", b"Start watching", b"data-trailer"))

    wait_until(lambda: all(is_open() for _ in range(6)), 60, "every node offers the title")


def follow_the_link(device):
    device.devtools("Emulation.setScriptExecutionDisabled", value=True)
    device.open(f"{SITE}/title/harbour?utm_source=a-friend")
    device.devtools("Emulation.setScriptExecutionDisabled", value=False)
    for words in ("Harbour", "Monthly", "€6.99", "Yearly", "€69.00", *LEGAL_PAGES.values()):
        assert words in device.text
    preview = device.run("document.querySelector('[property=\"og:image\"]').content")
    assert preview.startswith(SITE) and fetch(preview).startswith(b"\xff\xd8")
    for path in ("", *(f"legal/{page}" for page in LEGAL_PAGES), "title/harbour"):
        device.open(f"{SITE}/{path}")
        inspect(device, path.rpartition("/")[2] or "landing")
    device.click("button", "Trailer")
    plays(device)
    device.click("button", "Close")
    has_no_faults(device)


def pay_and_watch(device):
    device.click("link", "Choose: Yearly")
    for label, text in (("Your name", "Ada"), ("Email", "ada@example.org"), ("Password", PASSWORD)):
        device.type(label, text)
    inspect(device, "sign-up")
    device.click("button", "Start watching")
    device.choose("Country", "Germany")
    for name, button in (("checkout", "Add a card"), ("card", "A card that pays"), ("payment", "Pay €69.00")):
        device.find("button", button)
        inspect(device, name)
        device.click("button", button)
    device.find("link", "Play")
    assert device.run("location.href") == f"{SITE}/title/harbour"
    inspect(device, "paid")
    device.click("link", "Play")
    plays(device)
    inspect(device, "watching")
    has_no_faults(device)


def read_the_documents(device, mail):
    def emails():
        texts = []
        for file in mail.glob("*.eml"):
            message = email.message_from_bytes(file.read_bytes(), policy=email.policy.default)
            parts = [part.get_content() for part in message.walk() if part.get_content_maintype() == "text"]
            texts.append("\n".join([str(message), *parts]))
        return texts

    for words in ("69.00", "/address#"):
        wait_until(lambda words=words: words in "".join(emails()), 90, f"an email has {words}")
    for text in [*emails(), fetch(f"{SITE}/app.webmanifest").decode()]:
        is_branded(text)
    assert b"Marquee" not in fetch(f"{SITE}/player")
    for path in ("", "browse", "account", "nowhere", "membership"):
        device.open(f"{SITE}/{path}")
        device.find("heading", "")
        inspect(device, path or "home")
    page, pdf = device.run("[...document.querySelectorAll('main a[target]')].map(link => link.href)")
    printed = subprocess.check_output(["pdftotext", "-htmlmeta", "-", "-"], input=fetch(pdf)).decode()
    assert "69.00" in printed
    is_branded(printed + request("GET", pdf)[1]["Content-Disposition"])
    device.open(page)
    inspect(device, "invoice")

"""Debian's Firefox, headless, over WebDriver BiDi."""

import base64
import json
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from browser import WITNESS, Browser, free_port
from cluster import expect

from .remote import Channel, Program
from .webdriver import WebDriverBrowser

PREFERENCES = {
    "media.autoplay.default": 0,
    "media.volume_scale": "0.0",
    "dom.ipc.processPrelaunch.enabled": False,
    # The rest stops background traffic, beyond what remote control turns off by itself.
    "app.normandy.enabled": False,
    "browser.newtabpage.enabled": False,
    "browser.region.network.url": "",
    "datareporting.healthreport.uploadEnabled": False,
    "datareporting.usage.uploadEnabled": False,
    "dom.push.connection.enabled": False,
    "extensions.systemAddon.update.enabled": False,
    "media.gmp-manager.updateEnabled": False,
    "network.captive-portal-service.enabled": False,
    "network.connectivity-service.enabled": False,
    "network.trr.mode": 5,
    "services.settings.server": "data:,#remote-settings-dummy/v1",
}


class Firefox(WebDriverBrowser):
    def __init__(self, channel: Channel, accepts_any_certificate: bool) -> None:
        self.channel = channel
        channel.call("session.new", capabilities={"alwaysMatch": {"acceptInsecureCerts": accepts_any_certificate}})
        channel.call("script.addPreloadScript", functionDeclaration=f"() => {{{WITNESS}}}")
        # The first tab leaves the focus in the address bar.
        self.context = channel.call("browsingContext.create", type="tab")["context"]

    def run(self, script: str) -> Any:
        options = {"target": {"context": self.context}, "awaitPromise": True}
        answer = self.channel.call("script.evaluate", expression=script, resultOwnership="root", **options)
        expect(answer["type"] == "success", f"{script[:100]}: {answer.get('exceptionDetails')}")
        if "handle" not in answer["result"]:
            return answer["result"].get("value")
        arguments = [{"handle": answer["result"]["handle"]}]
        text = self.channel.call(
            "script.callFunction", functionDeclaration="JSON.stringify", arguments=arguments, **options
        )
        return json.loads(text["result"].get("value", "null"))

    def open(self, url: str) -> None:
        self.channel.call("browsingContext.navigate", context=self.context, url=url, wait="complete")

    def resize(self, width: int, height: int) -> None:
        size = {"width": width, "height": height}
        self.channel.call("browsingContext.setViewport", context=self.context, viewport=size)

    def perform(self, source: dict[str, Any]) -> None:
        self.channel.call("input.performActions", context=self.context, actions=[source])

    def capture_png(self) -> bytes:
        return base64.b64decode(self.channel.call("browsingContext.captureScreenshot", context=self.context)["data"])


@contextmanager
def firefox(folder: Path, accepts_any_certificate: bool) -> Iterator[Browser]:
    lines = [f'user_pref("{name}", {json.dumps(value)});\n' for name, value in PREFERENCES.items()]
    (folder / "user.js").write_text("".join(lines))
    port = free_port()
    command = ["firefox-esr", "--headless", "--profile", str(folder), f"--remote-debugging-port={port}", "about:blank"]
    with (
        Program(command, folder, MOZ_REMOTE_SETTINGS_DEVTOOLS="1", MOZ_CRASHREPORTER_DISABLE="1") as program,
        closing(program.when_ready(lambda: Channel(f"ws://127.0.0.1:{port}/session"))) as channel,
    ):
        yield Firefox(channel, accepts_any_certificate)
        channel.call("browser.close")
        program.process.wait(120)

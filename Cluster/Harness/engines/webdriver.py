"""What Firefox and WebKit share: WebDriver's input actions, and roles and names as axe-core computes them."""

import json
import subprocess
from abc import ABC, abstractmethod
from typing import Any

from browser import Browser
from cluster import TOOLS

KEYS = {
    "Backspace": "\ue003",
    "Tab": "\ue004",
    "Enter": "\ue006",
    "Escape": "\ue00c",
    "ArrowLeft": "\ue012",
    "ArrowUp": "\ue013",
    "ArrowRight": "\ue014",
    "ArrowDown": "\ue015",
}
WITH_ROLES = """(() => {
  if (!window.axe) return null
  const {aria, dom, text} = axe.commons
  const nameOf = element => text.accessibleText(element).trim()
  const isNamed = (found, name) => name.endsWith("…") ? found.startsWith(name.slice(0, -1)) : found == name
  const all = (role, name) => [...document.querySelectorAll("body *")].filter(element =>
    aria.getRole(element) == role && dom.isVisibleToScreenReaders(element) && (!name || isNamed(nameOf(element), name)))
  axe.setup()
  try { return {value: EXPRESSION} } finally { axe.teardown() }
})()"""


class WebDriverBrowser(Browser, ABC):
    @abstractmethod
    def perform(self, source: dict[str, Any]) -> None:
        """Performs the actions of one input source."""

    @abstractmethod
    def capture_png(self) -> bytes: ...

    def devtools(self, command: str, **parameters: Any) -> Any:
        raise NotImplementedError(f"only Chromium has {command}")

    def capture(self) -> bytes:
        command = [str(TOOLS / "ffmpeg"), "-v", "error", "-i", "-", "-q:v", "3", "-f", "mjpeg", "-"]
        return subprocess.check_output(command, input=self.capture_png())

    def with_roles(self, expression: str) -> Any:
        while (answer := self.run(WITH_ROLES.replace("EXPRESSION", expression))) is None:
            self.run(f"(() => {{ {(TOOLS / 'axe.js').read_text()}\n}})()")
        return answer.get("value")

    def all(self, role: str, name: str = "") -> Any:
        return self.with_roles(f"all(...{json.dumps([role, name])}).map(one => ({{name: {{value: nameOf(one)}}}}))")

    def find(self, role: str, name: str) -> Any:
        return self._on(role, name, "() => true")

    @property
    def focus(self) -> Any:
        return self.with_roles("nameOf(document.activeElement)")

    def _on(self, role: str, name: str, function: str) -> Any:
        expression = f"all(...{json.dumps([role, name])}).slice(0, 1).map(one => ({function}).call(one))[0]"
        return self.wait(lambda: self.with_roles(expression), f"the {role} {name!r} can be reached")

    def use_mouse(self, *actions: dict[str, Any]) -> None:
        self.perform({"type": "pointer", "id": "mouse", "parameters": {"pointerType": "mouse"}, "actions": actions})

    def move(self, x: float, y: float) -> None:
        self.use_mouse({"type": "pointerMove", "x": round(x), "y": round(y), "duration": 0})

    def click(self, role: str, name: str) -> None:
        self.point(role, name)
        self.use_mouse({"type": "pointerDown", "button": 0}, {"type": "pointerUp", "button": 0})

    def insert(self, text: str) -> None:
        self.press(*(text or ["Backspace"]))

    def press(self, *keys: str) -> None:
        values = [key if len(key) == 1 else KEYS[key] for key in keys]
        actions = [{"type": kind, "value": value} for value in values for kind in ("keyDown", "keyUp")]
        self.perform({"type": "key", "id": "keyboard", "actions": actions})

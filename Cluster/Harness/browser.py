"""A headless Chromium, used as a person would: things are found by their roles and names, as a screen reader is told them,
and are clicked and typed into by real events. Needs Debian's chromium and chromium-driver."""
import base64
import json
import shutil
import socket
import subprocess
import tempfile
from contextlib import contextmanager

from cluster import StepFailed, expect, request, wait_until

FLAGS = ["--headless", "--no-sandbox", "--disable-gpu", "--no-first-run", "--disable-background-networking", "--disable-component-update",
         "--mute-audio", "--disable-dev-shm-usage", "--hide-scrollbars", "--lang=en", "--blink-settings=primaryHoverType=2,availableHoverTypes=2"]
KEYS = {"ArrowLeft": 37, "ArrowUp": 38, "ArrowRight": 39, "ArrowDown": 40, "Enter": 13, "Escape": 27, "Tab": 9, "Backspace": 8,
        "GoBack": 166, "MediaStop": 178, "MediaPlayPause": 179}
# What each document notes of itself: shifts of its layout, what its policy has refused, errors, stalls and first frames.
WITNESS = """
window.seen = {shift: 0, faults: [], stalls: [], clicked: 0, firstFrame: null}
new PerformanceObserver(list => list.getEntries().forEach(one => seen.shift += one.hadRecentInput ? 0 : one.value)).observe({type: "layout-shift", buffered: true})
addEventListener("securitypolicyviolation", event => seen.faults.push(`${event.violatedDirective} ${event.blockedURI}`))
addEventListener("error", event => seen.faults.push(`${event.message} ${event.filename}:${event.lineno}`))
addEventListener("unhandledrejection", event => seen.faults.push(String(event.reason?.stack ?? event.reason)))
console.error = error => seen.faults.push(String(error?.stack ?? error))
addEventListener("click", event => seen.clicked = event.timeStamp, true)
addEventListener("loadstart", ({target}) => target.requestVideoFrameCallback?.((now, {mediaTime}) => Object.assign(seen, {firstFrame: now - seen.clicked, beganAt: mediaTime})), true)
addEventListener("waiting", ({target}) => {
  if (target.seeking || !target.played.length) return
  const stall = {began: performance.now()}
  seen.stalls.push(stall)
  target.addEventListener("playing", () => stall.ms = performance.now() - stall.began, {once: true})
}, true)
"""


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


@contextmanager
def browser(width=1280, height=800, flags=(), profile=None):
    """With a profile of its own: another device. Given an earlier one's `profile` folder, it is that browser restarted."""
    port = free_port()
    with tempfile.TemporaryDirectory(prefix="marquee-browser-", ignore_cleanup_errors=True) as folder:
        driver = subprocess.Popen(["chromedriver", f"--port={port}"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        try:
            made = Browser(f"http://127.0.0.1:{port}", [*FLAGS, *flags, f"--user-data-dir={profile or folder}"])
            try:
                made.resize(width, height)
                made.devtools("Emulation.setFocusEmulationEnabled", enabled=True)
                made.devtools("Page.addScriptToEvaluateOnNewDocument", source=WITNESS)
                yield made
            finally:
                made.call("DELETE", "")
        finally:
            driver.terminate()
            driver.wait()


class Browser:
    def __init__(self, url, flags):
        def is_ready():
            try:
                return request("GET", f"{url}/status")
            except OSError:
                return None

        wait_until(is_ready, 30, "chromedriver listens")
        self.url = f"{url}/session"
        wanted = {"goog:chromeOptions": {"binary": shutil.which("chromium"), "args": flags}}
        self.url += "/" + self.call("POST", "", {"capabilities": {"alwaysMatch": wanted}})["sessionId"]

    def call(self, method, path, body=None):
        status, _, text = request(method, self.url + path, body, seconds=120)
        expect(status == 200, f"the browser says {text[:300]}")
        return json.loads(text)["value"]

    def devtools(self, command, **parameters):
        return self.call("POST", "/goog/cdp/execute", {"cmd": command, "params": parameters})

    def run(self, script):
        """An expression's value; a promise is waited for."""
        answer = self.devtools("Runtime.evaluate", expression=script, awaitPromise=True, returnByValue=True)
        expect("exceptionDetails" not in answer, f"{script[:100]}: {answer['result'].get('description')}")
        return answer["result"].get("value")

    def open(self, url):
        self.call("POST", "/url", {"url": url})

    def resize(self, width, height):
        self.devtools("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=False)

    def prefer(self, scheme):
        self.devtools("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])

    def screenshot(self, file):
        """Once its pictures have come, and faded in."""
        self.until("[...document.images].every(one => one.complete || !one.getClientRects().length || one.getBoundingClientRect().top > innerHeight"
                   " || one.getBoundingClientRect().left > innerWidth)")
        self.run("new Promise(requestAnimationFrame).then(() => document.getAnimations().forEach(one => one.effect.getTiming().iterations == 1 && one.finish()))")
        file.write_bytes(self.capture())

    def capture(self):
        return base64.b64decode(self.devtools("Page.captureScreenshot", format="jpeg", quality=85, optimizeForSpeed=True)["data"])

    # Seeing.

    @property
    def text(self):
        return self.run("document.body?.innerText ?? ''")

    def wait(self, condition, what, seconds=20):
        try:
            return wait_until(condition, seconds, what)
        except StepFailed as failure:
            raise StepFailed(f"{failure}; {self.run('location.href')} says {self.text[:400]!r}; {self.run('window.seen?.faults')}") from None

    def until(self, script, seconds=20):
        return self.wait(lambda: self.run(f"(value => value instanceof Node || value)({script})"), script, seconds)

    def sees(self, words, seconds=20):
        self.wait(lambda: words in self.text, f"it shows {words!r}", seconds)

    def all(self, role, name=""):
        """What has the role and the name; a name that ends in … begins so."""
        def is_meant(found):
            return not name or (found.startswith(name[:-1]) if name.endswith("…") else found == name)

        nodes = self.devtools("Accessibility.getFullAXTree")["nodes"]
        return [node for node in nodes if not node["ignored"] and node["role"]["value"] == role and is_meant(node.get("name", {}).get("value", "").strip())]

    def find(self, role, name):
        return self.wait(lambda: self.all(role, name), f"there is a {role} {name!r}")[0]["backendDOMNodeId"]

    @property
    def focus(self):
        """The name of what has it."""
        nodes = self.devtools("Accessibility.getFullAXTree")["nodes"]
        return [node["name"]["value"] for node in nodes if any(one["name"] == "focused" for one in node.get("properties", []))][-1]

    def _on(self, role, name, function):
        """A page may draw it anew at any moment."""
        def attempt():
            try:
                handle = self.devtools("DOM.resolveNode", backendNodeId=self.find(role, name))["object"]["objectId"]
                return self.devtools("Runtime.callFunctionOn", objectId=handle, functionDeclaration=function, returnByValue=True)["result"].get("value")
            except StepFailed as failure:
                if "the browser says" not in str(failure):
                    raise

        return self.wait(attempt, f"the {role} {name!r} can be reached")

    # Doing.

    def point(self, role, name):
        """Moves the pointer onto it, which nothing may cover."""
        x, y = self._on(role, name, """function () {
          this.scrollIntoViewIfNeeded ? this.scrollIntoViewIfNeeded() : this.scrollIntoView({block: "center", inline: "nearest"})
          const {x, y, width, height} = this.getBoundingClientRect(), at = [x + width / 2, y + height / 2]
          return this.contains(document.elementFromPoint(...at)) && at
        }""")
        self.move(x, y)
        return x, y

    def move(self, x, y):
        self.devtools("Input.dispatchMouseEvent", type="mouseMoved", x=x, y=y)

    def click(self, role, name):
        x, y = self.point(role, name)
        for kind in ("mousePressed", "mouseReleased"):
            self.devtools("Input.dispatchMouseEvent", type=kind, x=x, y=y, button="left", clickCount=1)

    def give_focus(self, role, name):
        self._on(role, name, "function () { this.focus(); return this === document.activeElement }")

    def type(self, name, text, role="textbox"):
        self._on(role, name, "function () { this.focus(); this.select(); return this === document.activeElement }")
        self.insert(text)

    def insert(self, text):
        self.devtools("Input.insertText", text=text)

    def choose(self, name, words):
        self._on("combobox", name, f"""function () {{
          this.value = [...this.options].find(one => one.text == {json.dumps(words)}).value
          return this.dispatchEvent(new Event("change"))
        }}""")

    def press(self, *keys):
        """A number is the key code of a remote control's key that has no name."""
        for key in keys:
            code = key if isinstance(key, int) else KEYS.get(key) or ord(key.upper())
            key = "Unidentified" if isinstance(key, int) else key
            text = {"text": "\r" if key == "Enter" else key} if len(key) == 1 or key == "Enter" else {}
            for kind in ("keyDown", "keyUp"):
                self.devtools("Input.dispatchKeyEvent", type=kind, key=key, windowsVirtualKeyCode=code, **text)

    def attach(self, name, file):
        """Chooses a file in the file input whose name begins so."""
        self.devtools("DOM.setFileInputFiles", files=[str(file)], backendNodeId=self.find("button", f"{name}…"))

    def drop(self, name, *files):
        """Drags files onto the button whose name begins so."""
        x, y = self.point("button", f"{name}…")
        for kind in ("dragEnter", "dragOver", "drop"):
            self.devtools("Input.dispatchDragEvent", type=kind, x=x, y=y, data={"items": [], "files": list(map(str, files)), "dragOperationsMask": 1})

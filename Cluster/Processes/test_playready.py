"""The web player's licence request for PlayReady. No browser on Linux has PlayReady, so its messages are scripted."""

import base64
import json
import subprocess

from cluster import ROOT, TOOLS

CHALLENGE = b"<soap:Envelope><Challenge>sealed \xc3\xa9</Challenge></soap:Envelope>"
WRAPPED = (
    '<PlayReadyKeyMessage type="LicenseAcquisition"><LicenseAcquisition Version="1">'
    f'<Challenge encoding="base64encoded">\n{base64.b64encode(CHALLENGE).decode()}\n</Challenge>'
    "<HttpHeaders/></LicenseAcquisition></PlayReadyKeyMessage>"
)
# Prints the body that the player posts for each message of the browser.
BROWSER = """
Object.defineProperty(globalThis, "location", {value: {origin: ""}})
globalThis.document = {querySelector: () => ({content: ""})}
const {unlock} = await import(Deno.args[0])
const session = {generateRequest() {}, update() {}, closed: new Promise(() => {})}
navigator.requestMediaKeySystemAccess = () => ({createMediaKeys: () => ({createSession: () => session})})
const video = Object.assign(new EventTarget(), {setMediaKeys: keys => video.mediaKeys = keys})
const link = {bytes: async (_, {body}) => console.log(JSON.stringify([...new Uint8Array(body)]))}
const title = {rungs: [{type: "video/mp4"}], sounds: [], protection: {boxes: ""}}
await unlock(video, {type: "playready"}, title, link, new AbortController().signal, console.log)
for (const bytes of JSON.parse(Deno.args[1])) await session.onmessage({message: new Uint8Array(bytes).buffer})
"""


def test_the_player_posts_the_bare_challenge(directory):
    (directory / "browser.js").write_text(BROWSER)
    messages = [WRAPPED.encode("utf-16-le"), WRAPPED.encode("utf-16"), WRAPPED.encode(), CHALLENGE]
    arguments = [(ROOT / "Sources/UI/Site/player/keys.js").as_uri(), json.dumps([list(each) for each in messages])]
    deno = [TOOLS / "linters/bin/deno", "run", "--no-remote", f"--allow-read={ROOT}", directory / "browser.js"]
    done = subprocess.run([*deno, *arguments], capture_output=True, text=True, env={"DENO_DIR": str(directory)})
    assert done.returncode == 0, done.stderr
    assert [bytes(json.loads(line)) for line in done.stdout.splitlines()] == [CHALLENGE] * len(messages)

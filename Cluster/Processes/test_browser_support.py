"""The lint refuses what Chromium 87, Safari 15.4 or Firefox 115 lacks, and what its data does not know."""

import re
import subprocess

from cluster import ROOT

# Each line, and the name that it must be refused for.
SCRIPT = {
    'URL.parse("/")': "URL.parse",
    'window.URL["parse"]("/")': "URL.parse",
    "const {canParse} = URL": "URL.canParse",
    "Map.groupBy([], String)": "Map.groupBy",
    "AbortSignal.any([])": "AbortSignal.any",
    "text => text.toWellFormed()": "toWellFormed",
    "element => element.checkVisibility?.()": "checkVisibility",
    "element => element.ariaLabel = 1": "ariaLabel",
    "list => ({at: list.at(-1)})": "at",
    "map => map.values().find(Boolean)": "Iterator.find",
    "structuredClone(1)": "structuredClone",
    "new NotInventedYet()": "NotInventedYet",
    'signal => addEventListener("click", null, {signal})': "addEventListener.signal",
    'document.querySelector("a:has(b)")': ":has",
    "/(?<=a)b/": "lookbehind",
    "await 1": "top-level-await",
    "class A { static {} }": "static-block",
    "Object.groupBy // compat Object.groupBy:": "Object.groupBy",
    "Promise.try // compat URL.parse: another name": "Promise.try",
    "Object.hasOwn?.({}, 1) // compat Object.hasOwn: detected": None,
    "Object.hasOwn({}, 1)": "Object.hasOwn",
    "list => list.findLast(Boolean)": None,
    "URL => URL.parse()": None,
    'JSON.parse("URL.parse()").video_id?.replaceAll("a", "b") ?? new URL("/")': None,
}
STYLES = {
    "a { --ink: light-dark(red, blue) }": "light-dark()",
    "a { color: color-mix(in srgb, var(--ink), red) }": "color-mix()",
    "a { color: rgb(from var(--ink) r g b) }": "rgb(from)",
    "a { aspect-ratio: 1 }": "aspect-ratio",
    "a { text-wrap: balance }": "text-wrap",
    "a { overflow: clip }": "clip",
    "a { height: 1dvh }": "dvh",
    ":is(a) { top: 0 }": ":is",
    ":not(a, b) { top: 0 }": ":not(list)",
    "a { & b { top: 0 } }": "nesting",
    "@layer base;": "@layer",
    "@media (width < 1px) { a { top: 0 } }": "syntax",
    "a { user-select: none }": "user-select",
    "a { user-select: none; -webkit-user-select: none }": None,
    "a { accent-color: red } /* compat accent-color: only decoration */": None,
    "@media (max-width: 1px) { a:focus-visible { display: grid; gap: clamp(1px, 1vw, 1rem) } }": None,
}


def test_planted_features_are_refused(directory):
    files = {
        "app.js": {'import "./page.js"; import("./later.js") // polyfill findLast: defined here': None},
        "page.js": {f";{line}": name for line, name in SCRIPT.items()},
        "later.js": {"/[a]/v": "syntax"},
        "service-worker.js": {"[].findLast(Boolean)": "findLast"},
        "support.js": {"const a = 1": "syntax"},
        "style.css": STYLES,
    }
    for file, lines in files.items():
        (directory / file).write_text("\n".join(lines))
    done = subprocess.run([ROOT / "Tools/linters/browser_support.py", directory], capture_output=True, text=True)
    assert (done.returncode, done.stderr) == (1, "")
    for file, lines in files.items():
        for number, (line, name) in enumerate(lines.items(), 1):
            found = re.findall(rf"^{file}:{number}: (\S+)", done.stdout, re.MULTILINE)
            assert name in found if name else not found, (line, found)

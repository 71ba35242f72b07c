#!/usr/bin/env python3
"""Checks that the viewer's app uses only what the oldest supported browsers have. Tests/README.md has the rules.

browser_support.py [SITE]      SITE is the app's folder; Sources/UI/Site by default
"""

import os
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
DENO = ROOT / ".tools" / "linters" / "bin" / "deno"
LIBRARIES = ROOT / ".tools" / "web-parsers" / "node_modules"


def main() -> None:
    site = Path(sys.argv[1]) if len(sys.argv) == 2 else ROOT / "Sources" / "UI" / "Site"
    if len(sys.argv) > 2 or not (site / "app.js").exists():
        sys.exit(__doc__)
    if not DENO.exists() or not LIBRARIES.exists():
        sys.exit("lint: Deno or the browser compatibility data is not installed: run Tools/setup")
    script = HERE / "browser-support" / "main.js"
    options = ["--quiet", "--no-config", "--no-remote", "--allow-read", "--node-modules-dir=manual"]
    environment = os.environ | {"DENO_NO_UPDATE_CHECK": "1"}
    os.execve(DENO, [str(DENO), "run", *options, str(script), str(site.resolve())], environment)


if __name__ == "__main__":
    main()

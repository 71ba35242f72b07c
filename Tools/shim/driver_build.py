"""Builds Driver.cc with the shim. Object files are reused when their sources, headers, flags and compiler match."""

import hashlib
import os
import re
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
SHIM = ROOT / "Sources/Libraries/System/CLevelDB"
INCLUDE = re.compile(r'^#include ["<](.+)[">]', re.MULTILINE)

# The text of each file, by its name.
Sources = dict[str, str]


def clang(*arguments: str | Path, folder: Path | None = None, text: str = "") -> str:
    done = subprocess.run(["clang++", *arguments], cwd=folder, input=text, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        # The gold linker warns about each of AddressSanitizer's local symbols.
        sys.exit("check-shim: clang++ failed:\n" + re.sub(r".*Cannot export local symbol.*\n", "", done.stderr))
    return done.stdout


def digest(*parts: object) -> str:
    return hashlib.sha256(repr(parts).encode()).hexdigest()[:32]


def package_settings(pattern: str) -> list[str]:
    """What a regular expression matches in the shim's target in Package.swift."""
    target = (ROOT / "Package.swift").read_text().partition('name: "CLevelDB"')[2].partition("name:")[0]
    target = re.sub(r'"\s+\+ "', "", target)
    return re.findall(pattern, target) or sys.exit(f"check-shim: the target CLevelDB has no setting like {pattern}")


def with_headers(name: str, sources: Sources) -> Sources:
    found = {name: sources[name]}
    for header in INCLUDE.findall(sources[name]):
        if header in sources:
            found |= with_headers(header, sources)
    return found


class Builder:
    def __init__(self, cache: Path, scratch: Path) -> None:
        self.cache = cache
        self.scratch = scratch
        self.compiled = 0
        files = sorted([*SHIM.rglob("*"), *HERE.iterdir()])
        self.sources = {file.name: file.read_text() for file in files if file.suffix in (".cc", ".h")}
        self.wrapped = package_settings(r'"--wrap=(\w+)"')
        self.libraries = [f"-l{name}" for name in package_settings(r'linkedLibrary\("(.+?)"')]
        self.flags = [*package_settings(r'"(-std=.+?)"'), "-g1", "-fno-omit-frame-pointer", "-ffile-compilation-dir=."]
        system_headers = set(INCLUDE.findall("\n".join(self.sources.values()))) - set(self.sources)
        includes = "".join(f"#include <{header}>\n" for header in sorted(system_headers))
        self.toolchain = digest(clang("--version"), clang(*self.flags, "-E", "-dD", "-xc++", "-", text=includes))
        cache.mkdir(parents=True, exist_ok=True)

    def compile(self, name: str, sources: Sources, sanitizer: str) -> Path:
        inputs = with_headers(name, sources)
        has_fault = inputs != with_headers(name, self.sources)
        flags = [*self.flags, f"-fsanitize={sanitizer}", "-O0" if has_fault else "-O1"]
        result = self.cache / f"{name}-{digest(self.toolchain, flags, inputs)}.o"
        if not result.exists():
            for file, text in inputs.items():
                (self.scratch / file).write_text(text)
            draft = result.with_suffix(f".{os.getpid()}")
            clang(*flags, "-c", name, "-o", draft, folder=self.scratch)
            draft.rename(result)
            self.compiled += 1
        return result

    def build(self, sanitizer: str, changed: Sources, unwrapped: str = "") -> Path:
        sources = self.sources | changed
        objects = [self.compile(name, sources, sanitizer) for name in sources if name.endswith(".cc")]
        flags = [f"-Wl,--wrap={symbol}" for symbol in [*self.wrapped, "preadv2"] if symbol != unwrapped]
        if unwrapped:
            # The wrapper still links but is never called, as if LevelDB had inlined the function.
            # Any target will do, except one in a shared library, which crashes the gold linker.
            flags.append(f"-Wl,--defsym=__real_{unwrapped}=main")
        if sanitizer == "address":
            # With this sanitizer, Abseil's B-tree reports the use of an invalidated iterator.
            flags.append("-labsl_raw_logging_internal")
        if sanitizer == "thread":
            # The Swift toolchain's ThreadSanitizer needs libdispatch.
            runtime = Path(clang("-print-resource-dir").strip()).parents[1] / "swift/linux"
            flags += [f"-L{runtime}", f"-Wl,-rpath,{runtime}", "-ldispatch", "-lBlocksRuntime"]
        driver = self.scratch / "driver"
        clang(f"-fsanitize={sanitizer}", *objects, *flags, *self.libraries, "-o", driver)
        return driver

"""Builds a copy of the tree that has every mutant in it. $MARQUEE_MUTANT names those that are on."""

import os
import subprocess
import sys
import tomllib
from dataclasses import dataclass
from pathlib import Path

from build_cache import provide
from cached_build import package_build
from package_modules import ROOT, module_of

COPY = (ROOT / ".build" / "mutants").resolve()
SIMULATOR = COPY / ".build" / "release" / "marquee"
UNIT_TESTS = COPY / ".build-unit" / "debug" / "marqueePackageTests.xctest"
FOLDERS = ["Sources", "Cluster", "Tests", "Tools"]
SWITCH = """import Glibc

public enum Mutant {
  private static let variable = unsafe getenv("MARQUEE_MUTANT").map { unsafe String(cString: $0) } ?? ""
  private static let chosen = variable.split(separator: ",").map(String.init)
  public static func isOn(_ name: String) -> Bool { chosen.contains(name) }
}
"""


@dataclass
class Edit:
    file: str
    find: str
    replace: str


@dataclass
class Mutant(Edit):
    failure: str
    options: str = ""
    test: str = ""
    module: str = ""


TABLES = tomllib.loads(Path(__file__).with_name("mutants.toml").read_text())
MUTANTS = {name: Mutant(**fields) for name, fields in TABLES["mutant"].items()}
CHECKERS = {name: Edit(**fields) for name, fields in TABLES["checker"].items()}


def edited_files() -> dict[str, str]:
    # The switch is in Base, which not every module imports.
    imports = "self.imports = imports"
    with_base = f'{imports} + (folder.hasSuffix("/Base") || imports.contains("Base") ? [] : ["Base"])'
    package = (ROOT / "Package.swift").read_text().replace(imports, with_base)
    texts = {"Sources/Ground/Base/Mutant.swift": SWITCH, "Package.swift": package}
    for name, edit in (MUTANTS | CHECKERS).items():
        text = texts.get(edit.file) or (ROOT / edit.file).read_text() + "import Base\n"
        if (count := text.count(edit.find)) != 1:
            sys.exit(f"{edit.file} has the text of {name} {count} times, not once. Update it in mutants.toml.")
        texts[edit.file] = text.replace(edit.find, edit.replace.replace("MUTANT", f'Mutant.isOn("{name}")'))
    return texts


def files_of(tree: Path) -> set[str]:
    found = (file for folder in FOLDERS for file in (tree / folder).rglob("*") if "__pycache__" not in file.parts)
    return {"Package.swift", *(str(file.relative_to(tree)) for file in found if file.is_file())}


def update_copy() -> None:
    """Writes only what has changed, so that a second build takes seconds."""
    edited = edited_files()
    names = files_of(ROOT) | set(edited)
    for name in files_of(COPY) - names:
        (COPY / name).unlink()
    for name in names:
        contents = edited[name].encode() if name in edited else (ROOT / name).read_bytes()
        file = COPY / name
        if not file.exists() or file.read_bytes() != contents:
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(contents)


def swift_build(product: Path, modules: str, *options: str) -> None:
    print(f"mutants: building {modules}", flush=True)
    settings = {"MARQUEE_ONLY": modules, "MARQUEE_ONLY_SIMULATES": "1", "MARQUEE_WARNINGS_ARE_ERRORS": "0"}
    command = ["swift", "build", "--build-system", "native", "-debug-info-format", "none", *options]
    command += ["--scratch-path", product.parent.parent.name]
    environment = os.environ | settings

    def make() -> None:
        done = subprocess.run(command, cwd=COPY, env=environment, capture_output=True, text=True)
        if done.returncode != 0:
            sys.exit(f"{done.stdout[-4000:]}{done.stderr[-4000:]}\nmutants: the build failed")

    provide(package_build("mutants", [product], command, COPY, environment), make)


def build(mutants: list[Mutant]) -> None:
    update_copy()
    subprocess.run(["bash", COPY / "Tools" / "embed-site"], check=True)
    if tested := sorted({mutant.module or module_of(mutant.file) for mutant in mutants if mutant.test}):
        swift_build(UNIT_TESTS, ",".join(tested), "--build-tests")
    if not all(mutant.test for mutant in mutants):
        swift_build(SIMULATOR, "marquee", "--configuration", "release", "--product", "marquee")

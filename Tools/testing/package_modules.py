"""Reads the list of modules in Package.swift.

package_modules.py PATH...       prints the modules that these source or test files belong to
package_modules.py --profiled    prints the modules whose release build uses the profile
"""

import re
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent.parent


@dataclass
class Module:
    name: str
    folder: str
    exclude: list[str]
    embedded: list[str]

    def contains(self, path: str) -> bool:
        return path.startswith((f"{self.folder}/", f"Tests/{self.folder.removeprefix('Sources/')}/"))


def strings_after(label: str, text: str) -> list[str]:
    value = re.search(label + r'\s*(\[[^]]*\]|"[^"]*")', text)
    return re.findall(r'"([^"]*)"', value[1]) if value else []


def modules(tree: Path = ROOT) -> list[Module]:
    text = re.sub(r"(?m)(^|\s)//.*", "", (tree / "Package.swift").read_text())
    found = []
    for folder, rest in re.findall(r'\bModule\(\s*"([^"]+)"([^)]*)', text):
        [name] = strings_after("name:", rest) or [Path(folder).name]
        found.append(Module(name, folder, strings_after("exclude:", rest), strings_after("embedded:", rest)))
    return found


def module_of(path: str) -> str:
    owners = [module for module in modules() if module.contains(path)]
    if not owners:
        sys.exit(f"{path} is in no module of Package.swift")
    return max(owners, key=lambda module: len(module.folder)).name


def profiled() -> list[str]:
    return strings_after(r"let profiled\b[^=]*=", (ROOT / "Package.swift").read_text())


if __name__ == "__main__":
    print(*(profiled() if sys.argv[1:] == ["--profiled"] else sorted(set(map(module_of, sys.argv[1:])))), sep="\n")

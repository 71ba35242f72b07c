"""Makes a running process fault in a chosen function, by overwriting its first instructions as a debugger would."""

import platform
import re
import subprocess
from pathlib import Path

MACHINE_CODE = {
    # ud2, which is Swift's trap; a store to address 0; a call to itself. Each is one instruction, so that the
    # unwind table still holds where it faults.
    "x86_64": {"trap": "0f0b", "null": "89042500000000", "overflow": "e8fbffffff"},
    "aarch64": {"trap": "200020d4", "null": "000080d2000000f9", "overflow": "fd7bbfa9ffffff97"},
}


def plant(pid: int, symbol: str, fault: str) -> None:
    """Plants the fault in every function whose mangled name matches the pattern."""
    table = subprocess.run(["nm", "--no-sort", f"/proc/{pid}/exe"], capture_output=True, text=True, check=True).stdout
    offsets = re.findall(rf"^(\w+) [tTW] {symbol}$", table, re.MULTILINE)
    assert offsets, f"the binary has no function {symbol}"
    base = int(Path(f"/proc/{pid}/maps").read_text().split("-")[0], 16)
    with Path(f"/proc/{pid}/mem").open("r+b", buffering=0) as memory:
        for offset in offsets:
            memory.seek(base + int(offset, 16))
            memory.write(bytes.fromhex(MACHINE_CODE[platform.machine()][fault]))

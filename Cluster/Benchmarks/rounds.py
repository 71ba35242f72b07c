"""What the benches that measure in rounds share: their arguments, a folder that goes with them, and the figures' file."""
import argparse
import json
import shutil
import sys
import tempfile
from pathlib import Path

from cluster import StepFailed


def measured(description, rounds, holds, measure):
    """What `measure(directory, arguments)` returns; None, once it is said why, where a step failed.

    rounds: the option that says how many there are; holds: what lies in the peers' folder."""
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--peers", required=True, help=f"the folder that holds {holds}")
    parser.add_argument(rounds, type=int, default=5)
    parser.add_argument("--output", help="a JSON file for the figures")
    arguments = parser.parse_args()
    directory = Path(tempfile.mkdtemp(prefix="marquee-bench-"))
    try:
        figures = measure(directory, arguments)
    except StepFailed as failure:
        print(f"bench: {failure}", file=sys.stderr)
        return None
    finally:
        shutil.rmtree(directory, ignore_errors=True)
    if arguments.output:
        Path(arguments.output).write_text(json.dumps(figures, indent=1) + "\n")
    return figures

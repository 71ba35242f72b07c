"""How well shots are found: detectors read a film that is put together from a seed, so its transitions are known.

It has cuts, jump cuts, dissolves, and fades through black and white; flashes, strobes, shakes and whip pans are its
traps. A cut counts within one frame, a gradual transition within its span and two frames. What is found where nothing
is counts against both F1s, whatever it is called. CPU includes the decoding.

Two harder sets have short shots, most of them with a fast camera (camera_moves.py), some dark or with repeated frames.
They share no footage. The detector's thresholds were tuned on seeds 1 to 12 of the sets `standard` and `tuning`, and on
`standard`'s 209: judge it by other seeds, and by the set `held-out`.
"""
import argparse
import functools
import json
import random
import re
import resource
import shlex
import subprocess
import sys
import tempfile
from collections import namedtuple
from pathlib import Path

import camera_moves
from cluster import MARQUEE, TOOLS

FFMPEG = [str(TOOLS / "ffmpeg"), "-v", "error", "-nostdin", "-filter_threads", "1", "-threads", "1"]
WIDTH, HEIGHT, RATE = 640, 360, 24
BARS = {"F1 hard": 0.95, "F1 all": 0.90, "frames/CPU-s": 400}
BLACK, WHITE = 16, 235

# Frames of a clip that hold no transition, checked by eye. In a lively one, a second left out can be seen.
Stretch = namedtuple("Stretch", "clip rate first end lively")
# `first` and `last` are the same frame for a cut.
Event = namedtuple("Event", "kind first last")
CALM = """60-283 287-376 380-498 920-1143 1147-1344 1348-1454 1458-1529 1921-2152 2496-2585 2589-2702 2833-2899
2965-3043 3047-3511 3515-3576 3580-3742 3746-3858 4082-4190 4728-4794 4834-4898 5015-5077 5437-5516 5594-5807 5846-6016
6390-6486 6490-6621 6835-7011 7015-7082 7226-7323 7327-7392 7402-7498 7548-7611 7771-7836 7955-8022 8947-9007 9011-9078
9082-9146 9150-9377 9595-9717 9721-9793 9893-9985 10018-10079 10679-10840 11351-11522"""
LIVELY = "1533-1664 1815-1917 2396-2492 2706-2829 4465-4542 5143-5290 10341-10407 10470-10572 10844-10997"
STRETCHES = [
    Stretch("bbb", 24, *map(int, span.split("-")), lively)
    for spans, lively in ((CALM, False), (LIVELY, True))
    for span in spans.split()
] + [
    Stretch("bikes", 25, 78, 135, True),
    Stretch("bikes", 25, 139, 185, True),
    Stretch("bikes", 25, 189, 240, True),
    Stretch("bikes", 25, 32, 74, True),
    Stretch("carphone_pristine", 30000 / 1001, 0, 118, False),
    Stretch("gym1", 60, 0, 98, False),
    Stretch("gym2", 60, 0, 98, False),
    Stretch("street", 30, 0, 228, False),
]
# The first half of Big Buck Bunny and two camera clips; the held-out set has the rest.
TUNING = [one for one in STRETCHES if one.clip in ("bikes", "gym1") or (one.clip == "bbb" and one.end < 6000)]
HELD_OUT = [one for one in STRETCHES if one not in TUNING]


def decoded(stretch, first, count, filters, size=(WIDTH, HEIGHT)):
    """Frames as yuv420p, each of the clip's once, whatever its rate."""
    fill = "scale={0}:{1}:force_original_aspect_ratio=increase:flags=area,crop={0}:{1}".format(*size)
    source = ["-ss", f"{max(0, first - 0.5) / stretch.rate:.4f}", "-i", TOOLS / "clips" / f"{stretch.clip}.mp4"]
    return filtered(source, [fill, *filters], count, size)


def filtered(source, filters, count, size, given=None):
    output = ["-frames:v", str(count), "-fps_mode", "passthrough", "-pix_fmt", "yuv420p", "-f", "rawvideo", "-"]
    raw = run([*FFMPEG, *source, "-vf", ",".join(filters), *output], given)
    length = size[0] * size[1] * 3 // 2
    if len(raw) != count * length:
        sys.exit(f"bench: {source[-1]} yields no {count} frames through {','.join(filters)}")
    return [raw[at : at + length] for at in range(0, len(raw), length)]


def raw_input(size):
    return ["-f", "rawvideo", "-pix_fmt", "yuv420p", "-s", "{}x{}".format(*size), "-r", str(RATE), "-i", "-"]


def run(command, given=None):
    done = subprocess.run(list(map(str, command)), input=given, capture_output=True)
    if done.returncode:
        sys.exit(f"bench: {command[0]}: {done.stderr.decode(errors='replace').strip()}")
    return done.stdout


def toned(frame, luma, chroma=lambda value: value):
    tables = [bytes(max(0, min(255, round(tone(value)))) for value in range(256)) for tone in (luma, chroma)]
    points = len(frame) * 2 // 3
    return frame[:points].translate(tables[0]) + frame[points:].translate(tables[1])


def faded(frame, level, share):
    return toned(frame, lambda luma: luma + (level - luma) * share, lambda chroma: chroma + (128 - chroma) * share)


def blended(one, other, share):
    """No two bytes add up to more than 255, so whole frames are added as two numbers."""
    one = one.translate(bytes(int(value * (1 - share)) for value in range(256)))
    other = other.translate(bytes(round(value * share) for value in range(256)))
    return (int.from_bytes(one, "big") + int.from_bytes(other, "big")).to_bytes(len(one), "big")


def framed(zoom, across, down):
    """Filters that enlarge the picture and look at a part; `across` and `down` are expressions from 0 to 1."""
    size = f"{round(WIDTH * zoom / 2) * 2}:{round(HEIGHT * zoom / 2) * 2}"
    return [f"scale={size}:flags=bilinear", f"crop={WIDTH}:{HEIGHT}:'(iw-ow)*({across})':'(ih-oh)*({down})':exact=1"]


def camera(trap, first, last, rng):
    """Filters that shake or swing the camera from frame `first` to `last`."""
    during = f"between(n,{first},{last})"
    if trap == "shake":
        ways = [f"0.5+0.5*{during}*sin(n*{rng.uniform(1.2, 2.8):.2f}+{rng.uniform(0, 6):.2f})" for _ in range(2)]
        return framed(rng.uniform(1.05, 1.2), *ways)
    swing = f"0.5{rng.choice('+-')}0.5*cos(PI*clip((n-{first})/{last - first},0,1))"
    blur = f"avgblur=sizeX={max(1, round(WIDTH * rng.uniform(0, 0.03)))}:sizeY=1:enable='{during}'"
    return [*framed(rng.uniform(1.6, 2.2), swing, 0.5), blur]


def light(frames, trap, first, last, rng):
    """A flash stays or dies away; it veils the picture in white or overexposes it."""
    strength, period = rng.choice([1, rng.uniform(0.4, 1)]), rng.randint(2, 5)
    veils, dies = rng.random() < 0.6, rng.random() < 0.5
    for at in range(first, last + 1):
        if trap == "strobe":
            share = strength * ((at - first) % period < period // 2)
        else:
            share = strength * (1 - dies * (at - first) / (last + 1 - first))
        frame = frames[at]
        frames[at] = faded(frame, WHITE, share) if veils else toned(frame, lambda luma: luma * (1 + 2 * share))


def drawn(cards, rng):
    """All of them in some order, again and again: every seed has its share of each."""
    while True:
        yield from rng.sample(cards, len(cards))


class Reference:
    """Writes the film shot by shot; only the last shot is held, for the next transition to work on."""

    SIZE = (WIDTH, HEIGHT)
    TRICKS = ["flash", "flash", "strobe", "shake", "whip", "jump", "jump", None, None]

    def __init__(self, seed, write, stretches):
        self.rng = random.Random(seed)
        self.write = write
        self.written, self.held = 0, []
        self.transitions, self.traps = [], []
        self.stretches = drawn(stretches, self.rng)
        self.joins = drawn(["cut"] * 6 + ["dissolve"] * 3 + ["black", "black", "white"], self.rng)
        self.tricks = drawn(self.TRICKS, self.rng)

    def make(self, frames):
        while self.written + len(self.held) < frames:
            self.add_shot()
        self.write(b"".join(self.held))
        self.written += len(self.held)

    def add_shot(self):
        rng, stretch, trick = self.rng, next(self.stretches), next(self.tricks)
        join = next(self.joins) if self.held else None
        count = min(self.shot_length(trick), stretch.end - stretch.first)
        free = len(self.held) - max((one.last + 4 - self.written for one in self.transitions + self.traps), default=0)
        length = min(rng.choice([8, 12, 16, 24]), free, count - 22) if join not in (None, "cut") else 0
        if join and length < 6:
            join, length = "cut", 0
        frames, event = self.shot(stretch, count, trick, length + 4)
        start = self.written + len(self.held) - (length if join == "dissolve" else 0)
        if join == "cut":
            self.transitions.append(Event("cut", start, start))
        elif join == "dissolve":
            for at in range(length):
                frames[at] = blended(self.held[at - length], frames[at], (at + 1) / (length + 1))
            del self.held[-length:]
            self.transitions.append(Event("dissolve", start, start + length - 1))
        elif join:
            level, half = BLACK if join == "black" else WHITE, length // 2
            for at in range(half):
                self.held[-1 - at] = faded(self.held[-1 - at], level, 1 - at / half)
                frames[at] = faded(frames[at], level, 1 - (at + 1) / (half + 1))
            self.transitions.append(Event("fade", start - half, start + half - 1))
        if event:
            moved = Event(event.kind, start + event.first, start + event.last)
            (self.transitions if trick == "jump" else self.traps).append(moved)
        self.write(b"".join(self.held))
        self.written, self.held = start, frames

    def shot_length(self, trick):
        return self.rng.randint(56, 76) if trick else self.rng.randint(30, 60)

    def shot(self, stretch, count, trick, earliest):
        """Its frames, and what happens in them from frame `earliest` on."""
        rng, spare = self.rng, stretch.end - stretch.first - count
        if trick == "jump":
            at = rng.randint(earliest + 2, max(earliest + 2, count - 24))
            skip = rng.randint(RATE, min(spare, 2 * RATE)) if stretch.lively and spare >= RATE else 0
            closer = [] if skip else framed(rng.uniform(1.2, 1.6), rng.random(), rng.random())
            first = stretch.first + rng.randint(0, spare - skip)
            frames = decoded(stretch, first, at, []) + decoded(stretch, first + at + skip, count - at, closer)
            return frames, Event("jump", at, at)
        first = stretch.first + rng.randint(0, spare)
        if not trick:
            return decoded(stretch, first, count, []), None
        length = rng.randint(*{"flash": (1, 4), "whip": (6, 12)}.get(trick, (10, 14)))
        begin = rng.randint(earliest, max(earliest, count - length - 20))
        event = Event(trick, begin, begin + length - 1)
        if trick in ("shake", "whip"):
            return decoded(stretch, first, count, camera(*event, rng)), event
        frames = decoded(stretch, first, count, [])
        light(frames, *event, rng)
        return frames, event


class MotionReference(Reference):
    """Short shots that are cut while the camera moves fast. The film is small, so that it can be long."""

    SIZE = (320, 180)
    TRICKS = [*camera_moves.MOVES, "pan", "whip", None, None, None]
    LONGEST = 48

    def __init__(self, seed, write, stretches):
        super().__init__(seed, write, stretches)
        self.scenery = stretches

    @classmethod
    @functools.cache
    def footage(cls, stretch):
        return decoded(stretch, stretch.first, min(cls.LONGEST, stretch.end - stretch.first), [], cls.SIZE)

    def shot_length(self, trick):
        return self.rng.randint(12 if trick else 6, self.LONGEST)

    def shot(self, stretch, count, trick, earliest):
        rng, frames = self.rng, self.footage(stretch)[:count]
        if trick:
            # A pan may pass stills of other scenes, as a real one passes other parts of a room.
            others = rng.sample(self.scenery, rng.randint(0, 2) if trick in camera_moves.PANS else 0)
            stills = b"".join(self.footage(other)[0] for other in others)
            filters = camera_moves.filters(trick, count, 1 + len(others), self.SIZE, rng)
            frames = filtered(raw_input(self.SIZE), filters, count, self.SIZE, b"".join(one + stills for one in frames))
        # Animation holds a drawing for two or three frames, and a change of frame rate repeats some.
        hold = rng.choice([1] * 7 + [1.25, 2, 3])
        frames = [frames[int(at / hold)] for at in range(count)]
        if rng.random() < 0.15:
            share = rng.uniform(0.5, 0.75)
            frames = [faded(frame, BLACK, share) for frame in frames]
        return frames, None


SETS = {
    "standard": (Reference, STRETCHES),
    "tuning": (MotionReference, TUNING),
    "held-out": (MotionReference, HELD_OUT),
}


def encoded(path, name, seed, seconds):
    kind, stretches = SETS[name]
    source = raw_input(kind.SIZE)
    output = ["-c:v", "libx264", "-preset", "superfast", "-crf", "23", "-threads", "1", "-y", str(path)]
    with subprocess.Popen([*FFMPEG, *source, *output], stdin=subprocess.PIPE) as encoder:
        reference = kind(seed, encoder.stdin.write, stretches)
        reference.make(seconds * RATE)
    if encoder.returncode:
        sys.exit("bench: the reference could not be encoded")
    return reference


def ours(command, path):
    return [one["frame"] for one in json.loads(run([*shlex.split(command), path, "--json"]))["transitions"]]


def scdet(path):
    filters = "scdet=threshold=10,metadata=print:key=lavfi.scd.time:file=-"
    printed = run([*FFMPEG, "-i", path, "-vf", filters, "-f", "null", "-"]).decode()
    return [int(frame) for frame in re.findall(r"^frame:(\d+)", printed, re.MULTILINE)]


def scenedetect(program, path, directory):
    """Its adaptive detector, with the settings that did best on such films. It counts frames from 1."""
    detector = ["detect-adaptive", "--threshold", "4", "--min-scene-len", "8"]
    run([program, "-q", "-i", path, "-o", directory, *detector, "list-scenes", "--skip-cuts", "-f", "scenes.csv"])
    return [int(row.split(",")[1]) - 1 for row in (Path(directory) / "scenes.csv").read_text().splitlines()[2:]]


def is_hard(event):
    return event.kind in ("cut", "jump")


def judged(found, reference):
    """The figures, the transitions that were missed, and the frames at which one was found in vain."""
    false, missed = list(found), []
    for event in reference.transitions:
        slack = 1 if is_hard(event) else 2
        near = [frame for frame in false if event.first - slack <= frame <= event.last + slack]
        if near:
            false.remove(near[0])
        else:
            missed.append(event)
    gradual = [event for event in reference.transitions if not is_hard(event)]
    flashes = [event for event in reference.traps if event.kind in ("flash", "strobe")]
    hits, hard_missed = len(found) - len(false), sum(map(is_hard, missed))
    hard_hits = len(reference.transitions) - len(gradual) - hard_missed
    hard_false = sum(not any(one.first - 2 <= frame <= one.last + 2 for one in gradual) for frame in false)
    figures = {
        "precision": hits / max(1, len(found)),
        "recall": hits / max(1, len(reference.transitions)),
        "F1 hard": 2 * hard_hits / max(1, 2 * hard_hits + hard_missed + hard_false),
        "F1 all": 2 * hits / max(1, len(found) + len(reference.transitions)),
        "in flashes": sum(any(one.first <= frame <= one.last + 1 for one in flashes) for frame in found),
    }
    return figures, missed, false


def children_cpu_seconds():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measured(detect, reference):
    before = children_cpu_seconds()
    figures, missed, false = judged(detect(), reference)
    return figures | {"frames/CPU-s": round(reference.written / (children_cpu_seconds() - before))}, missed, false


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32), help="what the film is drawn by")
    parser.add_argument("--set", choices=SETS, default="standard", help="the kind of film")
    parser.add_argument("--seconds", type=int, default=90, help="the film's length")
    parser.add_argument("--detector", default=f"{shlex.quote(str(MARQUEE))} shots", help="is given FILE --json")
    parser.add_argument("--scenedetect", type=Path, help="PySceneDetect's program, to compare with")
    parser.add_argument("--keep", type=Path, help="an MP4 file for the film, to look at")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="marquee-bench-") as directory:
        path = arguments.keep or Path(directory) / "reference.mp4"
        reference = encoded(path, arguments.set, arguments.seed, arguments.seconds)
        detectors = {"marquee": lambda: ours(arguments.detector, path), "scdet": lambda: scdet(path)}
        if arguments.scenedetect:
            detectors["PySceneDetect"] = lambda: scenedetect(arguments.scenedetect, path, directory)
        results = {name: measured(detect, reference) for name, detect in detectors.items()}
    hard = sum(map(is_hard, reference.transitions))
    print(
        f"{reference.written} frames: {hard} cuts, {len(reference.transitions) - hard} gradual transitions, "
        f"{len(reference.traps)} traps (set {arguments.set}, seed {arguments.seed})"
    )
    figures, missed, false = results["marquee"]
    print(f"{'':14}" + "".join(f"{name:>13}" for name in figures))
    for name, (row, _, _) in results.items():
        print(f"{name:14}" + "".join(f"{one:13.3f}" if isinstance(one, float) else f"{one:13}" for one in row.values()))
    for event in missed:
        print(f"missed: the {event.kind} at frame {event.first}")
    for frame in false:
        print(f"found in vain: frame {frame}")
    failures = [f"{name} is {figures[name]:.3f}, less than {bar}" for name, bar in BARS.items() if figures[name] < bar]
    if figures["in flashes"]:
        failures.append(f"{figures['in flashes']} transitions were found in flashes")
    for failure in failures:
        print(f"bench: {failure}", file=sys.stderr)
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())

"""ffmpeg filters that move a simulated camera fast, for the harder reference films of shots.py.

Speeds are in views per frame: at 0.25, a quarter of each frame is new.
"""

import math
import random

PANS = ("pan", "whip", "swing", "lurch")
MOVES = (*PANS, "shake", "zoom", "roll")
# Exposures per frame, some of which are averaged for motion blur.
EXPOSURES = 8


def filters(move: str, frames: int, scenes: int, size: tuple[int, int], rng: random.Random) -> list[str]:
    """Filters for a shot of `frames` frames. For a pan, each frame's `scenes` inputs are laid side by side."""
    width, height = size
    length = rng.randint(4, 12)
    begin = rng.randint(0, max(0, frames - length))
    if move in PANS:
        chain = panned(travel(move, begin, length, rng), scenes, size, rng)
    elif move == "shake":
        zoom = rng.uniform(1.1, 1.4)
        across, down = (f"(0.5+0.5*sin(n*n*{rng.uniform(0.5, 3):.3f}))" for _ in range(2))
        chain = [f"crop=iw/{zoom:.3f}:ih/{zoom:.3f}:'(iw-ow)*{across}':'(ih-oh)*{down}':exact=1"]
    elif move == "zoom":
        progress = eased("in", begin, length)
        power = rng.choice([progress, f"1-{progress}"])
        across, down = (f"{rng.random():.2f}" for _ in range(2))
        place = f"x='(iw-iw/zoom)*{across}':y='(ih-ih/zoom)*{down}'"
        chain = [f"zoompan=z='pow({rng.uniform(1.6, 3):.2f},{power})':{place}:d=1:s={width}x{height}"]
    else:
        angle = math.radians(rng.uniform(3, 9)) * length * rng.choice([-1, 1])
        chain = [f"rotate='{angle:.3f}*{eased('n', begin, length)}'", "crop=ih*0.85:ih*0.48"]
    return [*chain, f"scale={width}:{height}:flags=bilinear"]


def eased(frame: str, begin: int, length: int) -> str:
    """An expression that rises smoothly from 0 to 1."""
    return f"(0.5-0.5*cos(PI*clip(({frame}-{begin})/{length},0,1)))"


def travel(move: str, begin: int, length: int, rng: random.Random) -> str:
    """An expression for the views that a pan has covered. The time `t` counts frames."""
    speed = math.exp(rng.uniform(math.log(0.06), math.log(0.5)))
    turn = 2 * math.pi / rng.uniform(8, 30)
    phase = rng.uniform(0, 2 * math.pi)
    return {
        "pan": f"{speed:.4f}*t",
        # Its peak speed is up to a whole view per frame.
        "whip": f"{2 * speed * length * 2 / math.pi:.4f}*{eased('t', begin, length)}",
        "swing": f"{speed / turn:.4f}*sin({turn:.4f}*t+{phase:.2f})",
        "lurch": f"{speed / 2:.4f}*(t+sin({turn:.4f}*t+{phase:.2f})/{turn:.4f})",
    }[move]


def panned(views: str, scenes: int, size: tuple[int, int], rng: random.Random) -> list[str]:
    """The camera travels along an endless strip: the scenes, their mirror image, and so on."""
    zoom = rng.uniform(1, 2.2)
    start = rng.random()
    way = f"{rng.choice('+-')}({views})"
    drift = f"(0.5+0.5*sin({rng.uniform(0, 0.4):.3f}*t+{rng.uniform(0, 6):.2f}))"
    if rng.random() < 0.7:
        period = 2 * scenes * size[0]
        strip = f"tile={scenes}x1,split=3[a][b][c];[b]hflip[m];[a][m][c]hstack=3"
        place = f"'mod({start * period:.0f}{way}*ow,{period})':'(ih-oh)*{drift}'"
    else:
        period = 2 * scenes * size[1]
        strip = f"tile=1x{scenes},split=3[a][b][c];[b]vflip[m];[a][m][c]vstack=3"
        place = f"'(iw-ow)*{drift}':'mod({start * period:.0f}{way}*oh,{period})'"
    width, height = (round(side / zoom / 2) * 2 for side in size)
    blur = f"tmix={rng.choice([1, EXPOSURES // 2, EXPOSURES])}"
    timing = ["settb=1", "setpts=N", "tpad=stop=1:stop_mode=clone", f"fps={EXPOSURES}"]
    return [strip, *timing, f"crop={width}:{height}:{place}", blur, f"framestep={EXPOSURES}"]

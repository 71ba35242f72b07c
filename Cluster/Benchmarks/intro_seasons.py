"""Generates seasons with known intros from the recorded music and speech in Debian's packages."""

import random
import subprocess
from dataclasses import dataclass, replace
from pathlib import Path

from encodes import ffmpeg

RATE = 6
G722_BYTES_PER_SECOND = 8000
# The two sets share no recording.
PACKAGES = {
    "tuning": ["singularity-music", "asterisk-core-sounds-fr-g722"],
    "held-out": ["wesnoth-1.16-music", "asterisk-core-sounds-en-g722"],
}
CODECS = ["aac -aac_coder fast -b:a 96k", "ac3 -b:a 192k", "libmp3lame -b:a 64k -ar 44100", "mp2 -b:a 128k", "flac"]


@dataclass(frozen=True)
class Scene:
    kind: str
    frames: int
    # Scenes with the same seed have the same video.
    seed: float
    music: Path
    music_second: float
    music_db: float
    speech_second: float | None


class Recordings:
    def __init__(self, name: str, folder: Path) -> None:
        self.speech = folder / "speech.g722"
        if not self.speech.exists():
            folder.mkdir(parents=True, exist_ok=True)
            subprocess.run(["apt-get", "download", *PACKAGES[name]], cwd=folder, check=True, capture_output=True)
            for package in list(folder.glob("*.deb")):
                subprocess.run(["dpkg", "-x", package, folder], check=True)
                package.unlink()
            prompts = [path for path in sorted(folder.rglob("*.g722")) if "silence" not in path.parts]
            self.speech.write_bytes(b"".join(path.read_bytes() for path in prompts))
        self.music = [path for path in sorted(folder.rglob("*.ogg")) if path.stat().st_size > 2_500_000]


class Season:
    """Besides its theme, a season has recurring music under dialogue, and each of these if `traits` names it:

    recap: a scene of the episode before. montage: recurring music without dialogue, over different video.
    lead-in: the theme begins under the cold open. scene: story after the credits. pilot: no intro in episode 1.
    bare: no intro or credits at all.
    """

    def __init__(self, recordings: Recordings, seed: str, traits: str, count: int) -> None:
        self.recordings = recordings
        self.random = random.Random(seed)
        self.traits = traits.split()
        self.spoken = 0.0
        theme, closing, self.cue, *self.beds = self.random.sample(recordings.music, len(recordings.music))
        self.intro = self.music_scene("intro", theme, 12, 35)
        self.credits = self.music_scene("credits", closing, 12, 20)
        self.montage = self.music_scene("story", self.beds.pop(), 12, 18)
        self.last_scene: Scene | None = None
        self.episodes = [self.episode(number) for number in range(count)]

    def music_scene(self, kind: str, music: Path, least: int, most: int) -> Scene:
        frames = self.random.randint(least * RATE, most * RATE)
        return Scene(kind, frames, self.random.random(), music, self.random.uniform(10, 60), -3, None)

    def dialogue(self, least: int, most: int) -> Scene:
        scene = self.music_scene("story", self.random.choice(self.beds), least, most)
        scene = replace(scene, music_db=self.random.uniform(-30, -12), speech_second=self.spoken)
        self.spoken += scene.frames / RATE
        return scene

    def episode(self, number: int) -> list[Scene]:
        scenes = [self.last_scene] if self.last_scene and "recap" in self.traits else []
        if self.random.random() < 0.85:
            scenes.append(self.dialogue(3, 35))
        if "bare" not in self.traits and (number or "pilot" not in self.traits):
            if "lead-in" in self.traits:
                lead_in = self.music_scene("story", self.intro.music, 3, 6)
                scenes.append(replace(lead_in, music_second=self.intro.music_second - lead_in.frames / RATE))
            scenes.append(self.intro)
        scenes.append(replace(self.dialogue(20, 25), music=self.cue, music_second=20, music_db=-6))
        if "montage" in self.traits:
            scenes.append(replace(self.montage, seed=self.random.random()))
        self.last_scene = self.dialogue(12, 18)
        scenes.append(self.last_scene)
        while sum(scene.frames for scene in scenes) < 108 * RATE:
            scenes.append(self.dialogue(10, 20))
        scenes.append(self.dialogue(12, 20) if "bare" in self.traits else self.credits)
        return [*scenes, self.dialogue(4, 10)] if "scene" in self.traits else scenes

    def render(self, scenes: list[Scene], path: Path) -> None:
        """Each episode has its own codec and level."""
        chance = random.Random(path.name)
        video = path.with_suffix(".gray")
        video.write_bytes(b"".join(picture * frames for scene in scenes for picture, frames in shots(scene)))
        inputs: list[object] = ["-f", "rawvideo", "-pix_fmt", "gray", "-s", "8x6", "-r", RATE, "-i", video]
        graph = ""
        stereo = "asetnsamples=16384,aformat=fltp:48000:stereo,asetpts=N/SR/TB"
        for number, scene in enumerate(scenes):
            seconds = scene.frames / RATE + 1
            skipped = int((scene.speech_second or 0) * G722_BYTES_PER_SECOND)
            inputs += ["-ss", scene.music_second, "-t", seconds, "-i", scene.music]
            inputs += ["-skip_initial_bytes", skipped, "-t", seconds, "-i", self.recordings.speech]
            graph += (
                f"[{2 * number + 1}:a]{stereo},volume={scene.music_db}dB[m{number}];"
                f"[{2 * number + 2}:a]{stereo},volume={int(scene.speech_second is not None)}[s{number}];"
                f"[m{number}][s{number}]amix=normalize=0,apad,"
                f"atrim=end_sample={scene.frames * 48000 // RATE}[a{number}];"
            )
        graph += "".join(f"[a{number}]" for number in range(len(scenes)))
        graph += f"concat={len(scenes)}:0:1,volume={chance.uniform(-12, -2)}dB;[0:v]scale=64:48,format=yuv420p"
        codecs = ["-c:v", "libx264", "-preset", "ultrafast", "-g", 12, "-c:a", *chance.choice(CODECS).split()]
        ffmpeg(*inputs, "-filter_complex", graph, *codecs, path)
        video.unlink()


def shots(scene: Scene) -> list[tuple[bytes, int]]:
    """Each shot's picture and its number of frames."""
    chance = random.Random(scene.seed)
    found = []
    left = scene.frames
    while left:
        frames = left if left <= 6 * RATE else chance.randint(RATE + 2, 5 * RATE)
        found.append((chance.randbytes(8 * 6), frames))
        left -= frames
    return found


def span(scenes: list[Scene], kind: str) -> tuple[float, float] | None:
    """In seconds."""
    start = 0
    for scene in scenes:
        if scene.kind == kind:
            return start / RATE, (start + scene.frames) / RATE
        start += scene.frames
    return None

"""A title of more than a hundred different shots, for the cost of encoding."""

from pathlib import Path

from cluster import TOOLS, expect
from encodes import TAGS, Design, Title, ffmpeg

RATE = 24
# The first frame and the length of shots of Big Buck Bunny. Long ones are cut off after 2.5 seconds.
FILM_SHOTS = """
285+60 378+60 553+60 1145+60 1346+60 1456+60 1531+60 1666+45 1711+52 1763+50 1813+60 1919+60 2154+40 2194+60 2394+60
2494+60 2704+60 2831+60 2901+60 2963+60 3045+60 3513+60 3578+60 3744+60 3919+60 3989+43 4032+37 4069+60 4227+39 4266+60
4332+60 4463+60 4544+60 4612+60 4726+60 4796+60 4900+42 4942+37 5013+60 5079+52 5131+60 5307+60 5371+59 5430+60 5518+60
5579+60 5844+60 6088+40 6388+60 6488+60 6670+43 6713+40 6753+60 6833+60 7013+60 7093+38 7131+60 7325+60 7500+46 7546+60
7613+48 7661+57 7732+37 7769+60 8024+60 8092+60 8154+60 8907+38 8945+60 9009+60 9080+60 9148+60 9379+41 9420+48 9468+39
9507+60 9593+60 9719+60 9795+55 9850+41 9891+60 10016+60 10125+59 10184+50 10260+43 10340+60 10409+44 10453+60 10574+38
10637+42 10679+60 10842+60 10999+54 11053+60 11312+37 11349+60
"""
OTHER_SHOTS = [
    ("bikes", 1.24, 44),
    ("bikes", 3.08, 58),
    ("bikes", 5.52, 48),
    ("bikes", 7.52, 52),
    ("street", 4, 60),
    ("screen", 20, 60),
    ("carphone_pristine", 1, 60),
    ("gym1", 0, 48),
]


class ManyShots(Title):
    def __init__(self, directory: Path, height: int) -> None:
        film = [("bbb", int(shot.split("+")[0]) / RATE, int(shot.split("+")[1])) for shot in FILM_SHOTS.split()]
        super().__init__(directory, Design(height, RATE, 0, [], None))
        fill = f"scale={self.size}:force_original_aspect_ratio=increase:out_color_matrix=bt709,crop={self.size}"
        frame_bytes = height**2 * 8 // 3
        with self.clip.open("ab") as file:
            for clip, second, frames in film + OTHER_SHOTS:
                source = ["-ss", second, "-i", TOOLS / "clips" / f"{clip}.mp4", "-vf", fill, "-frames:v", frames]
                raw = ffmpeg(*source, "-fps_mode", "passthrough", "-pix_fmt", "yuv420p", "-f", "rawvideo", "-")
                expect(len(raw) == frame_bytes * frames, f"{clip} has too few frames")
                file.writelines(b"FRAME\n" + raw[at : at + frame_bytes] for at in range(0, len(raw), frame_bytes))
                self.lengths.append(frames)
        # Y4M has no colour tags. Below 720p a node would take it for BT.601, and convert it.
        untagged: Path = self.clip
        self.clip: Path = untagged.with_suffix(".mkv")
        ffmpeg("-i", untagged, "-vf", TAGS, "-c:v", "rawvideo", self.clip)
        untagged.unlink()

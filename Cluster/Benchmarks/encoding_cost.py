"""What the encoding pipeline costs at the preset `veryfast`. `Tools/bench --encoding-cost` runs it.

At a fast preset the encoder is cheap, so scoring and discarded probes weigh most.
"""

import argparse
import statistics
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from bars import Bar, run_benchmark
from cluster import TOOLS, expect
from encodes import DESIGNS, Title, begin, ffmpeg, published, running
from many_shots import ManyShots

PARTS = ["720p", "shots", "2160p"]
ULTRA_HD_FRAMES = 48


def ladder_bars(title: Title, max_ratio: float) -> list[Bar]:
    """Every published shot is scored again here, on all its frames."""
    scores, figures, cpu = title.ours(preset="veryfast")
    name = f"{len(figures['shots'])} shots at {title.design.height}p"
    shots = [shot for variant in figures["variants"] for shot in variant["shots"]]
    seen = [vmaf for score in scores for vmaf in score.shots]
    gaps = [abs(vmaf - shot["vmaf"]["planned"]) for vmaf, shot in zip(seen, shots, strict=True)]
    print(f"{name}: {cpu:.1f} CPU s with the node's own; tools: {figures['cpu_seconds']}")
    print(f"  {statistics.fmean(shot['probes'] for shot in shots):.2f} probes a shot and rendition")
    print("  " + ", ".join(f"{score.kbps:.0f} kbit/s at {score.vmaf:.1f}" for score in scores), flush=True)
    return [
        Bar(f"{name}, CPU over the final encodes'", cpu / figures["cpu_seconds"]["finals"], max_ratio),
        Bar(f"{name}, % more than 1.0 VMAF from the plan", 100 * statistics.fmean(gap > 1 for gap in gaps), 5),
    ]


def peak_child_mib(pid: int) -> int:
    """The highest peak of resident memory among a process's running descendants."""
    peaks = [0]
    try:
        for children in Path(f"/proc/{pid}/task").glob("*/children"):
            for child in children.read_text().split():
                lines = Path(f"/proc/{child}/status").read_text().splitlines()
                peaks += [int(line.split()[1]) >> 10 for line in lines if line.startswith("VmHWM:")]
                peaks.append(peak_child_mib(int(child)))
    except OSError:
        # It has ended meanwhile.
        pass
    return max(peaks)


def report_ultra_hd(directory: Path) -> None:
    """Two seconds of an enlarged film with added grain, as HDR10."""
    clip = directory / "hdr10.mp4"
    graph = (
        "scale=3840:2160:flags=lanczos,noise=alls=3:allf=t,"
        "zscale=tin=bt709:min=bt709:pin=bt709:t=smpte2084:m=bt2020nc:p=bt2020:npl=203,format=yuv420p10le"
    )
    source = ["-ss", 76, "-i", TOOLS / "clips" / "bbb.mp4", "-frames:v", ULTRA_HD_FRAMES, "-an", "-vf", graph]
    ffmpeg(*source, "-c:v", "libx264", "-preset", "ultrafast", "-crf", 12, clip)
    with running(directory, 1) as cluster, ThreadPoolExecutor(1) as pool:
        result = pool.submit(published, cluster, begin(cluster, clip, "hdr10", preset="veryfast"))
        peak = 0
        while not result.done():
            peak = max(peak, peak_child_mib(cluster.pid(1)))
            time.sleep(0.1)
        title, figures = result.result()
        cpu = cluster.cpu_seconds(with_tools=True)
        print(f"2160p HDR10: {cpu:.0f} CPU s, the largest tool {peak} MiB; tools: {figures['cpu_seconds']}")
        for variant, measured in zip(title["variants"], figures["variants"], strict=True):
            played = ffmpeg("-i", variant["manifest_url"], "-map", "0:v:0", "-f", "framecrc", "-").splitlines()
            frames = sum(not line.startswith(b"#") for line in played)
            name = f"{measured['codec']} {measured['resolution']}"
            expect(frames == ULTRA_HD_FRAMES, f"{name} plays {frames} frames")
            print(f"  {name}: {measured['bitrate']:.0f} kbit/s at VMAF {measured['vmaf']['mean']}", flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", nargs="+", choices=PARTS, default=PARTS)
    parser.add_argument("--height", type=int, choices=[432, 720], default=432, help="of the part `shots`")
    options = parser.parse_args()

    def measure(directory: Path) -> list[Bar]:
        bars = []
        if "2160p" in options.only:
            report_ultra_hd(directory)
        if "720p" in options.only:
            bars += ladder_bars(Title(directory, DESIGNS["720p"]), 2.8)
        if "shots" in options.only:
            (directory / "shots").mkdir()
            bars += ladder_bars(ManyShots(directory / "shots", options.height), 2.6)
        return bars

    return run_benchmark(measure)


if __name__ == "__main__":
    sys.exit(main())

"""Sign-ins or home pages at two and five times their capacity, beside running streams."""

import time
from argparse import Namespace
from pathlib import Path

from bars import Bar
from cluster import expect
from open_loop import DEGRADED, SUCCESSES, WHOLE, Flow, Generator
from overload_bed import DIRECT, Service, failed_percent, p99_ms, pinned_cluster, tally
from overload_plot import plot

FACTORS = (2, 5)
NORMAL_LOAD = 0.4
CONCURRENCIES = {"sign-ins": (3, 6), "pages": (48, 192)}
# A normal request takes at most this long, or three times the p99 before the overload.
NORMAL_SECONDS = 0.25


def find_peak(generator: Generator, load: Flow, concurrencies: tuple[int, ...], seconds: float) -> float:
    """The most whole answers a second that a closed loop gets."""
    spans = []
    for concurrency in concurrencies:
        load.concurrency = concurrency
        generator.run(2)
        spans.append(generator.run(seconds))
    load.concurrency = 0
    generator.run(3)
    whole = [one for one in load.results if one.outcome == WHOLE]
    expect(whole, f"nothing succeeds: {tally(load.results)}")

    def rate(start: float, end: float) -> float:
        """A request counts by its part inside the span, because sign-ins are few and end in bunches."""
        parts = (max(0, min(end, one.ended) - max(start, one.sent)) / (one.ended - one.sent) for one in whole)
        return float(sum(parts)) / (end - start)

    return max(rate(*span) for span in spans)


def recovery_seconds(flow: Flow, before: tuple[float, float], after: tuple[float, float]) -> float:
    """Until the last request was sent that failed, was degraded or was slow."""
    limit = max(NORMAL_SECONDS, 3 * p99_ms(flow.sent_in(*before)) / 1000)
    abnormal = [one.sent for one in flow.sent_in(*after) if one.outcome != WHOLE or one.ended - one.sent > limit]
    return float(max(abnormal, default=after[0]) - after[0])


def judge(name: str, load: Flow, peak: float, factor: int, span: tuple[float, float]) -> list[Bar]:
    start, end = span
    sent = load.sent_in(start, end)
    offered = len(sent) / (end - start)
    # Queues fill during the first third.
    settled = start + (end - start) / 3
    served = load.per_second(SUCCESSES, settled, end)
    print(
        f"{name}: offered {offered:,.1f}/s ({offered / peak:.1f}x); served {served:,.1f}/s"
        f" ({served / peak:.0%} of the peak), {load.per_second((DEGRADED,), settled, end):,.1f}/s of them degraded\n"
        f"  {tally(sent)}; p99 {p99_ms(sent):.0f} ms"
    )
    expect(all(one.outcome != "429" for one in sent), "a limit for each client refused requests")
    return [
        Bar(f"{name}: % of the load not offered", max(0, 100 - 100 * offered / (factor * peak)), 5),
        Bar(f"{name}: % of the peak lost", max(0, 100 - 100 * served / peak), 20),
    ]


def measure(kind: str, directory: Path, options: Namespace) -> list[Bar]:
    with pinned_cluster(directory) as cluster:
        service = Service(cluster, DIRECT)
        load = service.pages() if kind == "pages" else service.sign_ins()
        streams = service.streams()
        generator = Generator(load, *streams.values())
        # Until every node has cached every profile. Cold pages would make the peak too low.
        load.concurrency = CONCURRENCIES[kind][0]
        while kind == "pages" and len(load.results) < 12 * len(service.people):
            generator.run(1)
        peak = find_peak(generator, load, CONCURRENCIES[kind], options.seconds / 4)
        print(f"{kind}: the peak is {peak:,.1f}/s", flush=True)

        def run(factor: float, seconds: float) -> tuple[float, float]:
            load.rate = factor * peak
            own = time.process_time()
            nodes = cluster.cpu_seconds()
            span: tuple[float, float] = generator.run(seconds)
            own = (time.process_time() - own) / seconds
            nodes = (cluster.cpu_seconds() - nodes) / seconds
            print(f"  at {factor}x the nodes use {nodes:.0%} of a core, and the generator {own:.0%}", flush=True)
            return span

        before = run(NORMAL_LOAD, options.seconds / 5)
        surges = []
        for factor in FACTORS:
            # So that this overload does not delay the last requests of the phase before.
            generator.run(2)
            surges.append((run(factor, options.seconds), run(NORMAL_LOAD, options.recovery)))
        generator.finish()
    bars = []
    for factor, (during, after) in zip(FACTORS, surges, strict=True):
        name = f"{kind} at {factor}x"
        bars += judge(name, load, peak, factor, during)
        for what, flow in streams.items():
            sent = flow.sent_in(*during)
            print(f"  {what}: {tally(sent)}; p99 {p99_ms(sent):.0f} ms")
            bars.append(Bar(f"{name}: % of {what} failed", failed_percent(sent), 0.1))
        recovery = max(recovery_seconds(flow, before, after) for flow in generator.flows)
        bars.append(Bar(f"{name}: seconds to recover", recovery, min(10, options.recovery - 1)))
    if options.output:
        image = plot(kind, load, list(streams.values()), peak, (before[0], after[1]))
        (options.output / f"overload-{kind}.svg").write_text(image)
    return bars

// Which rung to fetch next: Sources/Services/Streaming/ABR/Outlook.swift, which says why, operation by operation.

export const MAX_BUFFER_SECONDS = 60
const AHEAD_SECONDS = 16, FIRST_SECONDS = 4
const SKIES = [{share: 1, odds: 0.7}, {share: 0.8, odds: 0.25}, {share: 0.45, odds: 0.05}]

/** Kilobits a second, from those of the last downloads. */
export function estimate(samples) {
  const recent = samples.slice(-5)
  return (recent.length / recent.reduce((sum, sample) => sum + 1 / sample, 0) + samples.at(-1)) / 2
}

/** `now` is `{rates, segments: [{seconds, bytes}], buffer, samples, last}`; the answer is a place in `rates`. */
export function choose(now) {
  const kbps = estimate(now.samples)
  let best = {rung: 0, worth: -Infinity}
  for (const first of now.rates.keys()) {
    for (const later of now.rates.keys()) {
      const worth = SKIES.reduce((sum, {share, odds}) => sum + odds * worthOf(now, first, later, share * kbps), 0)
      if (worth > best.worth) best = {rung: first, worth}
    }
  }
  return best.rung
}

function worthOf({rates, segments, buffer, last}, first, later, kbps) {
  const top = rates.at(-1)
  let worth = 0, ahead = 0
  for (const segment of segments) {
    if (ahead >= AHEAD_SECONDS) return worth + 0.9 * Math.min(kbps, top) * Math.min(buffer, 40)
    const rung = ahead < FIRST_SECONDS ? first : later
    const seconds = segment.bytes[rung] / 125 / kbps
    const loss = Math.abs(rates[rung] - rates[last]) + top * Math.max(0, seconds - buffer)
    worth += rates[rung] * segment.seconds - 4 * loss
    buffer = Math.min(Math.max(0, buffer - seconds) + segment.seconds, MAX_BUFFER_SECONDS)
    ahead += segment.seconds
    last = rung
  }
  return worth
}

// Fetches media: with the newest pass, from whichever node answers.
import {pause} from "../frame/dom.js"
import {Problem, nodes} from "../frame/net.js"

/** A node that sends nothing for so long is left, and the next gets twice as long; a licence server four times. */
const SILENCE_MILLISECONDS = 2500, MAX_TRIES = 5

export class Link {
  /** `renew` gets a new pass; it is called where the last one has ended. */
  constructor(manifest, renew) {
    const first = new URL(manifest.manifests.dash)
    // Holders first. Any other node fetches what it lacks.
    this.origins = [...new Set([first.origin, ...manifest.other_origins, ...nodes])].filter(origin => nodes.includes(origin))
    this.pass = first.pathname.split("/")[2]
    this.renew = renew
  }

  /** An address of media as it is good now. */
  address(url) {
    const {pathname, search} = new URL(url)
    return `${this.origins[0]}/media/${this.pass}/${pathname.split("/").slice(3).join("/")}${search}`
  }

  async text(url, signal) { return new TextDecoder().decode(await this.bytes(url, {signal})) }

  /** `range` is `[first, last]`; a `body` is posted; `progress` is told the bytes so far. Throws a `Problem`, or the signal's reason. */
  async bytes(url, options) {
    for (let tries = 0; ; tries++) {
      const origin = this.origins[0]
      try {
        return await read(this.address(url), options, SILENCE_MILLISECONDS << Math.min(tries + (options.body ? 2 : 0), 2))
      } catch (error) {
        options.signal.throwIfAborted()
        const problem = error instanceof Problem ? error : new Problem("network")
        if (tries + 1 >= MAX_TRIES) throw problem
        if (problem.kind === "address-ended") await this.renew()
        else if (!problem.isPassing && problem.status !== 404) throw problem
        else if (origin === this.origins[0]) this.origins.push(this.origins.shift())
        if (tries + 1 >= Math.min(this.origins.length, 3)) await pause(200 << tries, options.signal)
      }
    }
  }
}

async function read(url, {range, body, signal, progress}, silence) {
  const silent = new AbortController(), pieces = []
  let timer, count = 0
  const heard = () => {
    clearTimeout(timer)
    timer = setTimeout(() => silent.abort(), silence)
  }
  try {
    heard()
    progress?.(0)
    const answer = await fetch(url, {
      method: body ? "POST" : "GET", body, headers: range && {Range: `bytes=${range.join("-")}`}, cache: "no-store",
      signal: AbortSignal.any([signal, silent.signal]),
    })
    if (!answer.ok) throw await Problem.of(answer)
    for (let reader = answer.body.getReader(), piece; (piece = (await reader.read()).value);) {
      heard()
      pieces.push(piece)
      count += piece.length
      progress?.(count)
    }
  } finally {
    clearTimeout(timer)
  }
  const whole = new Uint8Array(count)
  pieces.reduce((at, piece) => (whole.set(piece, at), at + piece.length), 0)
  return whole
}

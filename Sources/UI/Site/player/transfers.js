// @ts-check
// Tells whether a link is fetching something. A link fails a request that falls silent, so one that is open is alive.

/** A segment that is fetched more often than this, and never played, is not going to help. */
const MAX_REPEATS = 3

export class Transfers {
  #open = {media: 0, licences: 0}
  /** How often each part has arrived. @type {Map<string, number>} */
  #arrivals = new Map()

  /** @param {{bytes: (url: string, options: any) => Promise<unknown>}} [link] Its requests are counted from now on. */
  constructor(link) {
    if (!link) return
    const bytes = link.bytes.bind(link)
    link.bytes = async (url, options) => {
      const kind = options.body ? "licences" : "media"
      const part = `${url} ${options.range}`
      const arrivals = this.#arrivals.get(part) ?? 0
      const weight = arrivals < MAX_REPEATS ? 1 : 0
      this.#open[kind] += weight
      try {
        const result = await bytes(url, options)
        this.#arrivals.set(part, arrivals + 1)
        return result
      } finally {
        this.#open[kind] -= weight
      }
    }
  }

  get isFetchingMedia() {
    return this.#open.media > 0
  }

  get isFetchingLicence() {
    return this.#open.licences > 0
  }

  /** Call it when what has arrived was of use. */
  forgetRepeats() {
    this.#arrivals.clear()
  }
}

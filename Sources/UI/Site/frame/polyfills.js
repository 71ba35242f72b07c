// @ts-check
// What the app uses throughout and its oldest browsers lack. Each covers only the ways in which the app calls it.

/** @param {object} target @param {Record<string, (this: any, ...values: any[]) => unknown>} methods */
function provide(target, methods) {
  for (const [name, value] of Object.entries(methods)) {
    if (!(name in target)) Object.defineProperty(target, name, {value, writable: true, configurable: true})
  }
}

// polyfill at, findLast, findLastIndex: for Chromium before 97
provide(Array.prototype, {
  at(index) {
    return this[index < 0 ? this.length + index : index]
  },
  findLastIndex(matches) {
    let index = this.length - 1
    while (index >= 0 && !matches(this[index], index)) index--
    return index
  },
  findLast(matches) {
    return this[this.findLastIndex(matches)]
  },
})

// polyfill AbortSignal.timeout, AbortSignal.any: for Chromium before 116, Safari before 17.4 and Firefox before 124
provide(AbortSignal, {
  timeout(milliseconds) {
    const controller = new AbortController()
    setTimeout(() => controller.abort(), milliseconds)
    return controller.signal
  },
  /** The sources keep their listeners until one of them aborts. */
  any(sources) {
    const controller = new AbortController()
    for (const source of sources) {
      if (source.aborted) controller.abort()
      source.addEventListener("abort", () => controller.abort(), {signal: controller.signal})
    }
    return controller.signal
  },
})

// polyfill throwIfAborted: for Chromium before 100
provide(AbortSignal.prototype, {
  throwIfAborted() {
    if (this.aborted) throw new DOMException("The operation was aborted.", "AbortError")
  },
})

function listenersTakeSignals() {
  let isRead = false
  new EventTarget().addEventListener("probe", () => {}, {
    get signal() {
      isRead = true
      return undefined
    },
  })
  return isRead
}

// polyfill addEventListener.signal: for Chromium before 90
if (!listenersTakeSignals()) {
  const add = EventTarget.prototype.addEventListener
  /** @param {string} type @param {any} listener @param {boolean | AddEventListenerOptions} [options] */
  EventTarget.prototype.addEventListener = function (type, listener, options) {
    const target = this ?? window
    const signal = typeof options === "object" ? options?.signal : undefined
    if (signal?.aborted) return
    add.call(target, type, listener, options)
    if (signal) add.call(signal, "abort", () => target.removeEventListener(type, listener, options))
  }
}

// The globals that the site's modules read while they load. Import this first.
export const NODES = ["http://127.0.0.1:1", "http://127.0.0.2:1"]
export const EDGE = "http://127.0.0.3:1"

const META = {"meta[name=nodes]": {content: NODES.join(" ")}, "meta[name=edges]": {content: EDGE}}

function storage() {
  const items = new Map()
  return {
    getItem: name => items.get(name) ?? null,
    setItem: (name, value) => items.set(name, String(value)),
    removeItem: name => items.delete(name),
    clear: () => items.clear(),
  }
}

const globals = {
  window: globalThis,
  location: new URL(NODES[0]),
  localStorage: storage(),
  sessionStorage: storage(),
  matchMedia: () => ({matches: false}),
  BroadcastChannel: class { postMessage() {} },
  document: Object.assign(new EventTarget(), {
    documentElement: {classList: {toggle() {}}, dataset: {}},
    querySelector: selector => META[selector] ?? null,
    getElementById: () => null,
  }),
}
for (const [name, value] of Object.entries(globals)) {
  Object.defineProperty(globalThis, name, {value, writable: true, configurable: true})
}

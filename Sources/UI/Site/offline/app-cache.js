// @ts-check
// Keeps one complete release of the app for service-worker.js. The document is replaced only after all its assets are
// stored, so an update that fails halfway leaves the previous release working.

const MAX_TRIES = 8
const TIMEOUT_MILLISECONDS = 20_000
const WORKER = "/service-worker.js"
// compat trustedTypes, createPolicy: without Trusted Types, plain text is accepted
const policy = /** @type {any} */ (window).trustedTypes?.createPolicy("service-worker", {createScriptURL: () => WORKER})

/** During a rolling upgrade, only some nodes have a file. @template T @param {() => Promise<T>} attempt */
async function retried(attempt) {
  for (let tries = 1; ; tries++) {
    try {
      return await attempt()
    } catch (error) {
      if (tries === MAX_TRIES) throw error
    }
  }
}

/** @param {string} url */
const request = url => new Request(url, {signal: AbortSignal.timeout(TIMEOUT_MILLISECONDS)})

async function fetchDocument() {
  // The home page may have the storefront in it.
  const response = await fetch(request("/downloads"))
  const assets = new Set((await response.clone().text()).match(/\/(assets|brand)\/\w{8,}\/[^"&]+/g))
  if (![...assets].some(url => url.endsWith("/app.js"))) throw new Error("The response is not the app.")
  return {response, assets}
}

export const cacheApp = () => navigator.locks.request("app cache", async () => {
  const {response, assets} = await retried(fetchDocument)
  // The request's timeout would also end the reading of its body.
  const page = new Response(await response.blob(), {headers: response.headers})
  const cache = await caches.open("app")
  const stored = (await cache.keys()).map(({url}) => new URL(url).pathname)
  for (const url of assets) {
    if (!stored.includes(url)) await retried(() => cache.add(request(url)))
  }
  await cache.put("/", page)
  for (const url of stored) {
    if (url !== "/" && !assets.has(url)) await cache.delete(url, {ignoreVary: true})
  }
  await retried(() => navigator.serviceWorker.register(policy?.createScriptURL(WORKER) ?? WORKER))
})

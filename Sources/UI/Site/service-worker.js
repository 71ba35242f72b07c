// @ts-check
// Opens the app without a network, from the copy that offline/app-cache.js keeps. The network is always asked first for
// the document, so the next launch after an upgrade runs the new release.

/** The first path segment of each page. The server fills them in. */
const PAGES = "{pages}".split(" ")
const PATIENCE_MILLISECONDS = 4000
const MAX_ASSET_TRIES = 8
/** @type {any} */
const worker = self

worker.addEventListener("install", (/** @type {any} */ event) => {
  worker.skipWaiting()
  // Where the browser allows it, the API and media bypass this worker.
  const routes = ["*://*:*/api/*", "*://*:*/media/*"].map(urlPattern => ({condition: {urlPattern}, source: "network"}))
  // compat addRoutes: optional
  event.addRoutes?.(routes).catch(() => {})
})

worker.addEventListener("fetch", (/** @type {any} */ event) => {
  const {request} = event
  const url = new URL(request.url)
  if (request.method !== "GET" || url.origin !== location.origin) return
  // Billing serves the pages of cancellation links.
  if (url.pathname.startsWith("/cancel/")) return
  const segment = `/${url.pathname.split("/")[1]}`
  if (segment === "/assets" || segment === "/brand") event.respondWith(asset(request))
  else if (request.mode === "navigate" && PAGES.includes(segment)) event.respondWith(page(request))
})

/** @param {Request} request */
async function page(request) {
  const fetched = fetch(request).catch(() => Response.error())
  /** @type {Response | undefined} */
  const response = await Promise.race([fetched, new Promise(resolve => setTimeout(resolve, PATIENCE_MILLISECONDS))])
  if (response?.ok || response?.type === "opaqueredirect") return response
  return await caches.match("/", {cacheName: "app"}) ?? fetched
}

/** During a rolling upgrade, a load balancer may pick a node that lacks this version. @param {Request} request */
async function asset(request) {
  let response = await caches.match(request, {cacheName: "app", ignoreVary: true}) ?? await fetch(request)
  for (let tries = 1; response.status === 404 && tries < MAX_ASSET_TRIES; tries++) response = await fetch(request)
  return response
}

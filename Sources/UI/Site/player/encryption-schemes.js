// @ts-check
// Tells the service which encryption schemes this browser decrypts, so that other titles are refused with a reason.
import {pause} from "../frame/dom.js"
import {hasClearKey, hasScheme} from "./keys.js"
import {playsHLS} from "./native-engine.js"

const SCHEMES = ["cenc", "cbcs"]
/** Clear titles wait for the browser's answer too. */
const MAX_PROBE_MILLISECONDS = 300

/** @param {string} system @param {string} scheme */
async function decrypts(system, scheme) {
  if (system === "fairplay") return scheme === "cbcs"
  // Apple's player takes the identity key of a ClearKey title.
  if (system === "clearkey" && !await hasClearKey()) return scheme === "cbcs" && playsHLS()
  return hasScheme(system, scheme)
}

/** Undefined unless the scheme decides whether a title plays. @param {string[]} systems */
async function limitedSchemes(systems) {
  // Without HTTPS, the browser cannot be asked.
  if (!navigator.requestMediaKeySystemAccess) return undefined
  // Vendors' systems are named only for a title that has no ClearKey.
  const used = systems.length > 1 ? systems.filter(system => system !== "clearkey") : systems
  const answers = await Promise.all(SCHEMES.map(scheme => Promise.all(used.map(system => decrypts(system, scheme)))))
  const schemes = SCHEMES.filter((_, index) => answers[index].includes(true))
  return schemes.length === 1 ? schemes : undefined
}

/**
 * @template T
 * @param {string[]} systems
 * @param {(device: {drm_capabilities: string[], encryption_schemes?: string[]}) => Promise<T>} request
 */
export async function requestWithSchemes(systems, request) {
  const probing = new AbortController()
  const schemes = await Promise.race([limitedSchemes(systems), pause(MAX_PROBE_MILLISECONDS, probing.signal)])
  probing.abort()
  return request({drm_capabilities: systems, encryption_schemes: schemes})
}

// @ts-check
// How long to wait before trying again: exponential backoff with jitter, and at least Retry-After.
import {pause} from "./dom.js"

const FIRST_SECONDS = 0.25
const LONGEST_SECONDS = 4
const MAX_RETRY_AFTER_SECONDS = 60

// Only a failure of the service has an ID that is worth quoting.
/** @param {Response} response */
export const failureDetails = ({headers, status}) => ({
  retryAfter: Math.min(Number(headers.get("Retry-After")) || 0, MAX_RETRY_AFTER_SECONDS),
  requestID: status >= 500 && headers.get("X-Request-Id"),
})

/** @param {number} failures @param {any} error @param {AbortSignal} [signal] */
export function backOff(failures, error, signal) {
  const least = Math.max(Math.min(FIRST_SECONDS * 2 ** (failures - 1), LONGEST_SECONDS), error?.retryAfter ?? 0)
  return pause(least * (1000 + 500 * Math.random()), signal)
}

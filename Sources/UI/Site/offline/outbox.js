// @ts-check
// Requests that wait for a network, or for the end of an outage. They are in localStorage, which can still be written
// while a page closes.
import {ask} from "../frame/api.js"
import {kept} from "../frame/dom.js"

/** @typedef {{method: string, path: string, body?: object}} Queued */

/** Each has a few hundred bytes. */
const MAX_REQUESTS = 500

/** @returns {[string, Queued][]} */
const waiting = () => kept.get("outbox") ?? []

/** @param {(name: string) => boolean} matches */
export const hasQueued = (matches = () => true) => waiting().some(([name]) => matches(name))

/** @param {string} name */
export const isQueued = name => waiting().some(([other]) => other === name)

/** @param {string} name */
export const unqueue = name => kept.set("outbox", waiting().filter(([other]) => other !== name))

/** Replaces an earlier request of that name. @param {string} name @param {Queued} request */
export function enqueue(name, request) {
  kept.set("outbox", [...waiting().filter(([other]) => other !== name), [name, request]].slice(-MAX_REQUESTS))
}

/** Never fails. What does not get through stays queued. Pages on plain HTTP have no locks, and no downloads. */
export const flush = () => navigator.locks?.request("outbox", sendAll) ?? sendAll()

async function sendAll() {
  for (const entry of waiting()) {
    const {method, path, body} = entry[1]
    const problem = await ask(method, path, body).then(() => null, failure => failure)
    if (problem?.isPassing) return
    // This refusal ends when the profile is unlocked.
    if (problem?.kind === "pin") continue
    kept.set("outbox", waiting().filter(other => JSON.stringify(other) !== JSON.stringify(entry)))
  }
}

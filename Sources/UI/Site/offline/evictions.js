// @ts-check
// Downloads that the browser has deleted. It may delete all of the site's storage, so only the server still lists them.
import {ask} from "../frame/api.js"
import {session} from "../frame/session.js"
import {holderName, release, withLicenceLock} from "./licences.js"
import {flush, isQueued} from "./outbox.js"
import {evicted, readAll, setEvicted} from "./storage.js"

/**
 * @typedef {{download_id: string, session_id?: string, device: string, video_id: string, profile_id: string}} Listed
 */

/** Records the evicted downloads and frees their slots. Returns their number, and the other devices' downloads. */
export const reclaimEvicted = () => withLicenceLock(async () => {
  /** @type {{downloads: Listed[]}} */
  const {downloads} = await ask("GET", "/downloads", undefined, {needsQuorum: true})
  const here = (await readAll()).map(one => one.id)
  const absent = downloads.filter(({download_id}) => !here.includes(download_id) && !isQueued(`release ${download_id}`))
  const lost = absent.filter(one => one.session_id === session.id && one.device === holderName())
  setEvicted([...evicted() ?? [], ...lost.map(one => ({key: one.video_id, profile: one.profile_id}))])
  for (const {download_id} of lost) release(download_id)
  if (lost.length) await flush()
  return {freed: lost.length, elsewhere: absent.filter(one => !lost.includes(one))}
})

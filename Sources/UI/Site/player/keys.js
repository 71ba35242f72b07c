// Gets an encrypted title's keys into the browser (Encrypted Media Extensions).
import {pause} from "../frame/dom.js"
import {Problem} from "../frame/net.js"
import {KeySession, refused} from "./key-session.js"

export const SYSTEMS = {
  clearkey: "org.w3.clearkey", widevine: "com.widevine.alpha", playready: "com.microsoft.playready.recommendation", fairplay: "com.apple.fps",
}
const H264 = 'video/mp4; codecs="avc1.64001f"'
/** A browser may wait for ever for its user, or for the download of a key system. */
const MAX_PROBE_MILLISECONDS = 20_000

/** Chromium plays H.264 at level 1b, which tiny titles have, but finds no key system for it. */
const withoutLevel1b = type => type.replace(/(avc[13]\.\w{4})09/, "$10b")
const access = async (name, {video, audio, scheme}) => navigator.requestMediaKeySystemAccess(SYSTEMS[name], [{
  ...name === "fairplay" && {initDataTypes: ["skd"]},
  videoCapabilities: video ? [{contentType: withoutLevel1b(video), encryptionScheme: scheme}] : [],
  audioCapabilities: audio ? [{contentType: audio}] : [],
}])
/** FairPlay is used only with native HLS. */
const usualTypes = name => ({video: name === "fairplay" ? "application/vnd.apple.mpegurl" : H264})

function supports(name, types = usualTypes(name)) {
  const probe = new AbortController()
  const silence = pause(MAX_PROBE_MILLISECONDS, probe.signal).then(() => false)
  return Promise.race([access(name, types).then(() => true, () => false), silence]).finally(() => probe.abort())
}

export const hasClearKey = () => supports("clearkey")
/** A browser that does not know the question answers yes. */
export const hasScheme = (name, scheme) => supports(name, {video: H264, scheme})

/** A key system may have fewer codecs than the browser. It is asked only if there is a choice. `kind` is "video" or "audio". */
export async function decryptable(drm, kind, choices, typeOf) {
  if (!drm || new Set(choices.map(typeOf)).size < 2) return choices
  const answers = await Promise.all(choices.map(one => supports(drm.type, {[kind]: typeOf(one)})))
  if (!answers.includes(true)) throw new Problem("drm")
  return choices.filter((_, at) => answers[at])
}

/** Asking may make a browser fetch software or ask its user: so only once a title has wanted more than ClearKey. */
export async function keySystems() {
  const names = Object.keys(SYSTEMS)
  const found = await Promise.all(names.map(name => supports(name)))
  return ["clearkey", ...names.filter((name, at) => at > 0 && found[at])]
}

/** `fail` is told where a licence is refused later. */
export async function unlock(video, drm, {rungs, sounds, protection}, link, signal, fail) {
  try {
    const keys = await (await access(drm.type, {video: rungs.at(-1).type, audio: sounds[0]?.type})).createMediaKeys()
    await video.setMediaKeys(keys)
    const engine = {video, link, signal, fail}
    if (drm.type === "clearkey") await openSession(engine, drm, {type: "keyids", data: clearKeyRequest(protection)})
    else await openVendorSessions(engine, drm, protection)
  } catch (error) {
    throw refused(error)
  }
}

/** A vendor's first licence may have all of the plan's keys. Each that it lacks gets a session of its own. */
async function openVendorSessions(engine, drm, protection) {
  const open = ({boxes}) => openSession(engine, drm, {type: "cenc", data: Uint8Array.from(boxes, one => one.charCodeAt())})
  const first = await open(protection)
  first.firstKeys
    .then(statuses => Promise.all(otherKeys(protection).filter(({keyID}) => !statuses.has(keyBytes(keyID))).map(open)))
    .catch(error => engine.signal.aborted || engine.fail(refused(error)))
}

/** The element asks for a key when it meets one in a playlist, and again for an AirPlay receiver. */
export async function unlockFairPlay(video, drm, link, signal, fail) {
  try {
    if (!video.mediaKeys) {
      const [system, certificate] = await Promise.all([access("fairplay", usualTypes("fairplay")), link.bytes(drm.certificate_url, {signal, needsNode: true})])
      const keys = await system.createMediaKeys()
      await keys.setServerCertificate(certificate)
      await video.setMediaKeys(keys)
    }
  } catch (error) {
    throw refused(error)
  }
  video.addEventListener("encrypted", ({initDataType: type, initData: data}) =>
    openSession({video, link, signal, fail}, drm, {type, data}).catch(error => fail(refused(error))), {signal})
}

async function openSession(engine, drm, initData) {
  const {link, signal} = engine
  const challenge = message => drm.type === "playready" ? playReadyChallenge(message) : message
  const exchange = message => link.bytes(drm.license_url, {body: challenge(message), signal})
  const session = new KeySession(engine, initData, exchange)
  await session.open()
  return session
}

/** Edge wraps the challenge in XML, as Base64; other devices send it bare. The node adds the SOAP headers. */
function playReadyChallenge(message) {
  const text = ["utf-16le", "utf-8"].map(encoding => new TextDecoder(encoding).decode(message))
    .find(decoded => decoded.includes("<PlayReadyKeyMessage"))
  if (!text) return message
  const challenge = text.match(/<Challenge\b[^>]*>([^<]+)</)
  if (!challenge) throw new Problem("drm")
  return Uint8Array.from(atob(challenge[1]), one => one.charCodeAt())
}

/** Downloads that release 0.5.0 has stored list none. */
const otherKeys = protection => protection.others ?? []
const keyBytes = uuid => Uint8Array.from(uuid.match(/\w\w/g), pair => parseInt(pair, 16))

/** Both ClearKey's initialization data and its licence request, for all of a title's keys. */
export function clearKeyRequest(protection) {
  const kids = [protection, ...otherKeys(protection)].map(({keyID}) =>
    btoa(String.fromCharCode(...keyBytes(keyID))).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", ""))
  return new TextEncoder().encode(JSON.stringify({kids}))
}

// Gets an encrypted title's key into the browser (Encrypted Media Extensions).
import {Problem} from "../frame/net.js"

const SYSTEMS = {clearkey: "org.w3.clearkey", widevine: "com.widevine.alpha", playready: "com.microsoft.playready.recommendation"}

const access = (name, video, audio) => navigator.requestMediaKeySystemAccess(SYSTEMS[name], [{
  videoCapabilities: [{contentType: video}], audioCapabilities: audio ? [{contentType: audio}] : [],
}])

/** Asking may make a browser fetch software or ask its user: so only once a title has wanted more than ClearKey. */
export async function keySystems() {
  const names = Object.keys(SYSTEMS)
  const found = await Promise.allSettled(names.map(async name => access(name, 'video/mp4; codecs="avc1.64001f"')))
  return ["clearkey", ...names.filter((name, at) => at > 0 && found[at].status === "fulfilled")]
}

/** `fail` is told where a licence is refused later. */
export async function unlock(video, drm, {rungs, sounds, protection}, link, signal, fail) {
  const refused = error => error instanceof Problem ? error : new Problem("drm")
  try {
    const keys = await (await access(drm.type, rungs.at(-1).type, sounds[0]?.type)).createMediaKeys()
    await video.setMediaKeys(keys)
    const session = keys.createSession()
    signal.addEventListener("abort", () => session.close().catch(() => {}))
    const exchange = async message => {
      const body = drm.type === "playready" ? playReadyChallenge(message) : message
      await session.update(await link.bytes(drm.license_url, {body, signal}))
    }
    session.onmessage = ({message}) => exchange(message).catch(error => fail(refused(error)))
    await session.generateRequest(...drm.type === "clearkey" ? byID(protection.keyID) : ["cenc", Uint8Array.from(protection.boxes, one => one.charCodeAt())])
  } catch (error) {
    throw refused(error)
  }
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

function byID(uuid) {
  const bytes = uuid.match(/\w\w/g).map(pair => parseInt(pair, 16))
  const id = btoa(String.fromCharCode(...bytes)).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "")
  return ["keyids", new TextEncoder().encode(JSON.stringify({kids: [id]}))]
}

import "./browser.js"
import assert from "node:assert/strict"
import {requestWithSchemes} from "../../../Sources/UI/Site/player/encryption-schemes.js"

/** `schemes` has a list for each key system of the browser. */
function pretend(schemes, {playsHLS = false} = {}) {
  document.createElement = () => ({canPlayType: () => playsHLS ? "maybe" : ""})
  navigator.requestMediaKeySystemAccess = (name, [{videoCapabilities: [{encryptionScheme}]}]) => {
    const isSupported = schemes[name]?.some(scheme => !encryptionScheme || scheme === encryptionScheme)
    return isSupported ? Promise.resolve({}) : Promise.reject(new Error("NotSupportedError"))
  }
}

const stated = (...systems) => requestWithSchemes(systems, device => Promise.resolve(device.encryption_schemes))

Deno.test("a browser states the schemes of the key systems that it would use", async () => {
  pretend({"org.w3.clearkey": ["cenc", "cbcs"], "com.widevine.alpha": ["cenc"]})
  assert.equal(await stated("clearkey"), undefined)
  assert.deepEqual(await stated("clearkey", "widevine"), ["cenc"])
  pretend({}, {playsHLS: true})
  assert.deepEqual(await stated("clearkey"), ["cbcs"])
  assert.deepEqual(await stated("clearkey", "fairplay"), ["cbcs"])
})

// @ts-check
// Whether to use the television layout. `?tv` in any URL turns it on for this browser, and `?tv=0` turns it off.
import {kept} from "../frame/dom.js"

const TELEVISIONS = /Tizen|Web0S|Smart-?TV|HbbTV|Android ?TV|GoogleTV|BRAVIA|VIDAA|\bAFT[A-Z]|Xbox|PlayStation/i
const url = new URL(location.href)
if (url.searchParams.has("tv")) {
  kept.set("television", url.searchParams.get("tv") !== "0")
  url.searchParams.delete("tv")
  history.replaceState(history.state, "", url)
}

/** @type {boolean} */
export const isTelevision = kept.get("television") ?? TELEVISIONS.test(navigator.userAgent)

document.documentElement.classList.toggle("tv", isTelevision)

// @ts-check
// Brings a public title page's trailer button to life.
import "../frame/polyfills.js"
import {ask, path} from "../frame/api.js"
import {showTrailer} from "../player/trailer.js"

const button = document.querySelector("[data-trailer]")
if (button instanceof HTMLElement) {
  const route = path`/storefront/titles/${button.dataset.trailer}/trailer`
  const name = document.querySelector("h1")?.textContent ?? ""
  button.addEventListener("click", () => showTrailer(name, () => ask("GET", route)))
  button.hidden = false
}

// @ts-check
// Brings a public title page's trailer button to life. It is not bundled, so it can import only the app.
import {api, trailer} from "../app.js"

const button = document.querySelector("[data-trailer]")
if (button instanceof HTMLElement) {
  const route = api.path`/storefront/titles/${button.dataset.trailer}/trailer`
  const name = document.querySelector("h1")?.textContent ?? ""
  button.addEventListener("click", () => trailer.showTrailer(name, () => api.ask("GET", route)))
  button.hidden = false
}

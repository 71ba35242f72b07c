// @ts-check
// Where the viewer chose a title. A card has `data-video`, and the row or the page around it `data-row`.

/** @typedef {{video_id: string, row: string, position: number}} Place */

/** Of the card that was opened last. @type {Place | undefined} */
let opened

/** Undefined for a card outside the rows that the API knows. @param {Element} card @returns {Place | undefined} */
export function placeOf(card) {
  const row = card.closest("[data-row]")?.getAttribute("data-row")
  const position = card.matches("li") ? [...card.parentElement?.children ?? []].indexOf(card) + 1 : 1
  return row ? {video_id: card.getAttribute("data-video") ?? "", row, position} : undefined
}

/** The card whose link was clicked, if any. @param {Event} event */
export const openedCard = ({target}) => target instanceof Element ? target.closest("a")?.closest("[data-video]") : null

/** Only once, so that a next episode has none. @param {string} videoID */
export function takeOrigin(videoID) {
  const place = opened
  opened = undefined
  return place?.video_id === videoID ? {row: place.row, position: place.position} : undefined
}

addEventListener("click", event => {
  const card = openedCard(event)
  if (card) opened = placeOf(card)
}, {capture: true})

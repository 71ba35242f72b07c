// @ts-check
// The operator's identity, which the server writes into the document (Pages/ViewerDocument.swift).

/** @typedef {{tag: string, texts?: string, isRightToLeft?: boolean}} Language `texts` is an uploaded table's URL. */

/**
 * @type {{name: string, fileName: string, tagline?: string, legal: Record<string, number>, languages: Language[],
 *   sellsPlans?: boolean, sendsNews?: boolean}}
 */
export const brand = {
  // The desk and the console keep these.
  name: "Marquee", fileName: "marquee", legal: {}, languages: [{tag: "en"}, {tag: "de"}],
  ...JSON.parse(document.querySelector("meta[name=brand]")?.getAttribute("content") ?? "{}"),
}

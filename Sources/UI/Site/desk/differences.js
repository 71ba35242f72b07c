// @ts-check
// The differences between the ledger and Stripe that a person has to decide.
import {fill, h, pause} from "../frame/dom.js"
import {ask, unlessMissing} from "../staff/api.js"
import {go} from "../staff/frame.js"
import {hint, numberColumn, status, table, textColumn} from "../staff/parts.js"
import {button, capitalized, checkbox, loaded, moment, page, path, prompt, section} from "./parts.js"
import {chooseAccount} from "./support.js"

/** @typedef {import("../staff/api.js").Json} Json */

const ROUTE = "/billing/comparison"
const MAX_LISTED = 200
const URGENT = ["unmatched", "ledger_behind", "fraud_warning"]

/** @param {AbortSignal} signal */
export function differencesScreen(signal) {
  const content = h(".stack")
  const reload = async () => draw(await ask("GET", ROUTE).catch(unlessMissing))

  /** @param {Json | undefined} state @returns {HTMLElement} */
  function draw(state) {
    if (!state) return fill(content, hint("Billing is off."))
    if (state.is_running) pause(2000).then(() => signal.aborted ? content : reload()).catch(show)
    const compare = button("Compare now", "", () => ask("POST", ROUTE).then(draw))
    return fill(content,
      section("Comparison with Stripe", h("p", {role: "status"}, progress(state)),
        state.error && h("p.alert", `The last comparison failed. ${state.error}`),
        state.has_provider && !state.is_running && h(".actions", compare)),
      section("Open differences", list(state.differences, reload),
        state.differences.length >= MAX_LISTED && hint(`These are the ${MAX_LISTED} most urgent.`)))
  }

  const place = h("div")
  const show = () => fill(place, loaded(reload))
  return page("Differences", null, show())
}

/** @param {Json} state */
function progress({has_provider, is_running, compared_second}) {
  if (!has_provider) return "This cluster uses the test provider, so there is nothing to compare."
  if (is_running) return "Comparing…"
  return compared_second ? `Stripe’s events up to ${moment(compared_second * 1000)} are booked.` : "Not compared yet."
}

/** @param {Json[]} differences @param {() => Promise<unknown>} reload */
const list = (differences, reload) => table("All open differences", [
  textColumn("What happened", ({kind, found_at_ms, text, remedy, provider_id}) => [
    status(capitalized(kind.replaceAll("_", " ")), URGENT.includes(kind) ? "bad" : "warn"), h("p", text), hint(remedy),
    hint(moment(found_at_ms), " ", provider_id && h("code", provider_id)),
  ]),
  numberColumn("Action", row => h(".actions",
    row.account && button("Account", `of ${row.id}`, () => openAccount(row.account)),
    button("Resolve", row.id, () => resolve(row, reload)))),
], differences, "None.")

/** @param {string} userID */
async function openAccount(userID) {
  const {customers: [customer]} = await ask("GET", path`/customers?search=${userID}`)
  if (!customer) throw new Error(`There is no account ${userID}. It may have been erased.`)
  chooseAccount(customer.email)
  go("/desk")
}

/** @param {Json} difference @param {() => Promise<unknown>} reload */
const resolve = ({id, kind, text, remedy}, reload) => prompt("Resolve the difference", [
  h("p", `${text} ${remedy}`), hint("Resolving takes it off the list. It does not refund or cancel anything."),
  kind === "stripe_subscription" && checkbox("It is for another product, so Marquee may charge too", "is_other"),
], "Resolve", ({is_other}) =>
  ask("PUT", path`/billing/differences/${id}/resolution`, {is_other_product: Boolean(is_other)}).then(reload))

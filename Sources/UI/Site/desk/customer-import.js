// @ts-check
// Imports a file of customers. One node reads it, and any node can then take each batch: first in a dry run.
import {fill, h} from "../frame/dom.js"
import {field, form, select} from "../frame/forms.js"
import {backOff} from "../frame/retry.js"
import {ask, describe, Refusal} from "../staff/api.js"
import {bar, column, hint, numberColumn, table, textColumn} from "../staff/parts.js"
import {DATE_ORDERS, inOwnWords} from "./import.js"
import {renewalPanel} from "./import-renewals.js"
import {checkbox, counted, dropZone, fileButton, page, query, section} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */
/** @typedef {(invite: boolean, progress: HTMLElement) => Promise<Json>} Run */

const MAX_FILE_BYTES = 32 << 20
const BATCH_CUSTOMERS = 200
/** Stripe is asked about each of its customers, at a limited rate. */
const STRIPE_BATCH_CUSTOMERS = 50
const MAX_TRIES = 10
const REQUEST_SECONDS = 180
const SHOWN = 5
const STOP_STRIPE = "Take over from Stripe"
const TRUST_FILE = "Trust the file"

/** @param {string} text */
const withoutFlags = text => inOwnWords(text).replace(/([Pp])ass --(stop-stripe|trust-file)/g, (_, initial, flag) =>
  `${initial === "P" ? "Tick" : "tick"} “${flag === "stop-stripe" ? STOP_STRIPE : TRUST_FILE}”`)

/** @param {AbortSignal} signal */
export function customerImportScreen(signal) {
  const content = h(".stack")
  /** @param {File[]} files */
  const take = ([file]) => fill(content, filePanels(file, signal))
  const words = "Drop a CSV or xlsx file with the columns email, country, plan, paid_until and stripe_customer."
    + " A dry run comes first."
  return page("Import customers", null, dropZone(words, fileButton("Choose a file", {}, take), take), content)
}

/** @param {File} file @param {AbortSignal} signal */
function filePanels(file, signal) {
  const preview = h(".stack")
  let isEdited = false
  const detected = {required: false, placeholder: "Detected"}
  const options = form([
    h(".pair", field("Columns", "columns", {required: false, placeholder: "Mail=email"}),
      field("Default country", "country", {required: false, placeholder: "Such as GB", maxlength: 2}),
      field("Sheet", "sheet", detected), field("Encoding", "encoding", detected),
      select("Date order", "date_order", DATE_ORDERS, "")),
    field("Values", "values", {required: false, placeholder: "plan:price_1Q=monthly,country:Ireland=IE"}),
    checkbox(`${STOP_STRIPE}: stop the renewals of live Stripe subscriptions`, "stop_stripe"),
    checkbox(`${TRUST_FILE}: it may undo a cancellation, or bring a renewal forward`, "trust_file"),
  ], "Read the file", async (/** @type {Json} */ {stop_stripe, trust_file, ...values}) => {
    const consent = {stop_stripe: Boolean(stop_stripe), trust_file: Boolean(trust_file)}
    isEdited = false
    if (file.size > MAX_FILE_BYTES) throw new Refusal(413, "The file is over 32 MiB. Split it.")
    fill(preview, hint("Reading…"))
    try {
      const route = `/customers/conversions?${query({...values, country: values.country.toUpperCase()})}`
      const read = await ask("POST", route, file, {seconds: REQUEST_SECONDS, signal})
      const report = await send(read, {...consent, dry_run: true}, preview, signal)
      /** @type {Run} */
      const run = (invite, progress) => {
        if (isEdited) throw new Error("The options have changed since this dry run. Read the file again.")
        return send(read, {...consent, invite}, progress, signal)
      }
      fill(preview, dryRun(report, consent.stop_stripe, run, preview), findings(report), renewalPanel(report),
        samples(read))
    } catch (/** @type {any} */ error) {
      fill(preview)
      throw new Refusal(error.status, inOwnWords(error.message))
    }
  }, {describe})
  options.querySelector("button").classList.remove("primary")
  options.addEventListener("input", () => isEdited = true)
  queueMicrotask(() => options.requestSubmit())
  return [h("section.panel", h("h2.clipped", {dir: "auto"}, file.name), options), preview]
}

/** @param {Json} report */
function totals({created, existing, subscriptions, problems}) {
  const refused = problems.reduce((/** @type {number} */ sum, /** @type {Json} */ {count}) => sum + count, 0)
  return [counted(created, "new account"), counted(existing, "existing account"),
    counted(subscriptions, "subscription"), counted(refused, "refused row")].join(", ")
}

/** @param {Json} report @param {boolean} stopsStripe @param {Run} run @param {HTMLElement} preview */
function dryRun(report, stopsStripe, run, preview) {
  const progress = h(".stack")
  const count = report.created + report.existing
  const start = form([
    checkbox("Email an invitation to set a password", "invite"),
    hint(stopsStripe ? "This stops their renewals at Stripe." : "Customers who still renew at Stripe are refused.",
      " If another system charges them, stop its renewals first."), progress,
  ], `Import ${counted(count, "customer")}`, async (/** @type {Json} */ {invite}) => {
    const done = await run(Boolean(invite), progress).finally(() => fill(progress))
    fill(preview, section("Imported",
      h("p.verdict", {role: "status"}, `${totals(done)}, ${counted(done.invited, "invitation")}.`),
      h("p", h("a", {href: "/desk/customers"}, "Go to the customers"))), findings(done), renewalPanel(done))
  }, {describe})
  return section("Dry run", h("p", `An import would give ${totals(report)}.`), count > 0 && start)
}

/** @param {Json} report */
const findings = ({problems, warnings}) => [["Refused rows", problems], ["Warnings", warnings]].map(([name, groups]) =>
  groups.length > 0 && section(name, table(name, [
    textColumn("Why", group => [withoutFlags(group.message), group.example && [" Found: ", h("bdi", group.example)]]),
    numberColumn("Count", group => group.count), column("First lines", group => group.lines.join(", ")),
  ], groups, "")))

/** @param {Json} read */
const samples = ({format, customers}) => section("The first customers", hint(`Read as ${format}.`),
  table("First customers", [
    column("Email address", one => h("span.clipped", one.email)), column("Country", one => one.country),
    column("Plan", one => h("bdi.clipped", one.plan)), column("Paid until", one => one.paid_until),
    column("Renews", one => one.paid_until && (one.is_ending ? "No" : "Yes")),
    column("Stripe customer", one => h("code.clipped", one.stripe_customer)),
  ], customers.slice(0, SHOWN), "None."))

/** @param {Json} read @param {Json} options @param {HTMLElement} progress @param {AbortSignal} signal */
async function send({customers, problems, warnings}, options, progress, signal) {
  /** @type {Json} */
  const total = {
    created: 0, existing: 0, subscriptions: 0, invited: 0, ending: 0, renewals: [],
    ...structuredClone({problems, warnings}),
  }
  const asksStripe = customers.some((/** @type {Json} */ customer) => customer.stripe_customer)
  const size = asksStripe ? STRIPE_BATCH_CUSTOMERS : BATCH_CUSTOMERS
  for (let first = 0; first < customers.length; first += size) {
    const words = `${options.dry_run ? "Checking" : "Importing"} ${counted(customers.length, "customer")}`
    fill(progress, hint(`${words}. Keep this page open.`), bar(words, first / customers.length))
    const report = await sendBatch(customers.slice(first, first + size), options, signal)
    for (const name of ["created", "existing", "subscriptions", "invited", "ending"]) total[name] += report[name] ?? 0
    total.renewals.push(...report.renewals ?? [])
    for (const name of ["problems", "warnings"]) addNotes(total[name], report[name])
  }
  return total
}

/** @param {Json[]} groups @param {Json[]} notes */
function addNotes(groups, notes) {
  for (const {line, why} of notes) {
    const group = groups.find(known => known.message === why) ?? {message: why, lines: [], count: 0}
    if (group.count++ === 0) groups.push(group)
    if (group.lines.length < SHOWN) group.lines.push(line)
  }
}

/** @param {Json[]} customers @param {Json} options @param {AbortSignal} signal */
async function sendBatch(customers, options, signal) {
  const body = new Blob(customers.map(customer => `${JSON.stringify(customer)}\n`))
  for (let tries = 1; ; tries++) {
    try {
      return await ask("POST", `/customers/import?${query(options)}`, body, {seconds: REQUEST_SECONDS, signal})
    } catch (/** @type {any} */ error) {
      if (signal.aborted || (error.status >= 400 && error.status < 500)) throw error
      if (tries === MAX_TRIES) throw new Refusal(error.status, `${error.message} It is safe to try again.`)
      await backOff(tries, error, signal)
    }
  }
}

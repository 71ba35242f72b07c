// @ts-check
// The buyer's optional details on invoices, and the state or province that decides the tax.
import {ask} from "../frame/api.js"
import {h} from "../frame/dom.js"
import {field, form, formDialog} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {redraw} from "../frame/router.js"
import {t} from "../frame/texts.js"
import {button, line} from "./account.js"

/** @typedef {import("./billing.js").Json} Json */

const ROUTE = "/billing/details"

/** It is typed, because `regions` lists only those with their own tax. @param {Json} own */
const regionField = ({country, region, regions}) => field(t("State or province code, such as {0}", regions[0]),
  "region", {value: region, pattern: ["US", "CA"].includes(country) ? "[A-Za-z]{2}" : "[A-Za-z0-9]{1,3}"})

/** @param {Json} values */
async function save(values) {
  const given = Object.entries(values).map(([name, text]) => [name, text?.trim() || undefined])
  await ask("PUT", ROUTE, Object.fromEntries(given))
  redraw()
}

/** @param {Json} own */
export const regionForm = own => form([h("p", t("The tax depends on your state or province.")), regionField(own)],
  t("Continue"), async (/** @type {Json} */ values) => save({...await ask("GET", ROUTE), ...values}))

/** @param {Json} own */
export function detailsLine(own) {
  async function edit() {
    const {name, address, tax_id} = await ask("GET", ROUTE)
    formDialog(t("Invoice details"), [
      field(t("Name or company"), "name", {value: name, required: false, maxlength: 200}),
      field(t("Postal address"), "address", {value: address, required: false, maxlength: 400}),
      field(t("VAT or tax number"), "tax_id", {value: tax_id, required: false, maxlength: 40}),
      own.regions?.length > 0 && regionField(own),
      h("p.hint", t("They appear on your future invoices. A tax number doesn’t change the tax.")),
    ], t("Save"), (/** @type {Json} */ values) => save(values).then(() => notice(t("Saved"))))
  }
  return line(t("Invoice details"), own.region ? t("Tax for {0}", own.region) : t("Optional"),
    button(t("Edit"), edit, t("Edit {0}", t("Invoice details"))))
}

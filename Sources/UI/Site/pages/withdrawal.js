// @ts-check
// Withdrawing from a new subscription, in two steps.
import {ask} from "../frame/api.js"
import {h} from "../frame/dom.js"
import {formDialog} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {reload} from "../frame/router.js"
import {t} from "../frame/texts.js"
import {button, part} from "./account.js"
import {day} from "./billing.js"

/** @param {string} lastDay */
export const withdrawal = lastDay => part(t("Withdrawal"),
  h("p.hint", t("You can withdraw up to and including {0}, and get your money back.", day(lastDay))),
  h(".actions", button(t("Withdraw from contract here"), confirm)))

async function confirm() {
  const {email} = await ask("GET", "/account")
  formDialog(t("Withdrawal"), h("p", t("This ends the subscription of {0}, and refunds its payments.", email)),
    t("Confirm withdrawal"), async () => {
      await ask("POST", "/billing/subscription/withdrawal")
      notice(t("We have received your withdrawal."))
      reload()
    }, {isDanger: true})
}

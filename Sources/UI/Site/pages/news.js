// @ts-check
// The consent to news by email, wherever it is asked for, and reminders of coming titles.
import {ask, askFor, path} from "../frame/api.js"
import {brand} from "../frame/brand.js"
import {fill, h, icon} from "../frame/dom.js"
import {choices, formDialog} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {orSay} from "../frame/problems.js"
import {session} from "../frame/session.js"
import {t} from "../frame/texts.js"
import {confirmationButton} from "./email-confirmation.js"

/** @typedef {{is_offered?: boolean, wants_news?: boolean, needs_confirmation?: boolean}} News */

// compat sendsNews: the server's field, not a browser's
const isSent = () => brand.sendsNews === true
const terms = () =>
  t("At most one email a day, about new episodes and the titles you’re waiting for. You can stop it at any time.")
const unconfirmed = () => t("News will come once you’ve confirmed your email address.")
const isChild = () => /** @type {any} */ (session.profile)?.maturity_level === "kids"

/** Pages do without it. @returns {Promise<News>} */
export const newsState = async () => isSent() ? await ask("GET", "/account/news").catch(() => ({})) : {}

/** @param {boolean} wants_news @returns {Promise<News>} */
export const setNews = wants_news => ask("PUT", "/account/news", {wants_news})

export const newsCheckbox = () => isSent() && h("label.check", h("input", {type: "checkbox", name: "wants_news"}),
  h("span", t("Email me about new episodes"), h("span.hint", terms())))

/** For the account's page. @param {News} news */
export function newsSettings(news) {
  const banner = h("div")
  const draw = (/** @type {News} */ {needs_confirmation}) => {
    banner.hidden = !needs_confirmation
    return fill(banner, h(".banner", {role: "status"}, h("p", unconfirmed()), confirmationButton()))
  }
  const choose = orSay(async (/** @type {boolean} */ isWanted) => {
    draw(await setNews(isWanted))
    notice(t("Saved"))
  })
  return [
    choices(t("Email me about new episodes"), [[true, t("On")], [false, t("Off")]], news.wants_news, choose),
    h("p.hint", terms()), draw(news),
  ]
}

/** @param {() => Promise<unknown> | void} then Runs once the viewer has agreed. */
function askForConsent(then) {
  formDialog(t("Get news by email?"), h("p", terms()), t("Yes, email me"), async () => {
    const news = await setNews(true)
    await then()
    notice(news.needs_confirmation ? unconfirmed() : t("We’ll email you."))
  })
}

/** For the end of a series' newest episode. It appears if the viewer could agree, and has not. */
export function consentButton() {
  const button = h("button.button", {hidden: true, onclick: () => askForConsent(() => void (button.hidden = true))},
    icon("bell"), t("Email me when it’s out"))
  if (!isChild()) newsState().then(news => button.hidden = !news.is_offered || news.wants_news)
  return button
}

/** Nothing unless the title is coming, and an email could be sent. @param {{video_id: string, is_available?: boolean}} title */
export async function reminderButton({video_id, is_available}) {
  if (is_available || !isSent()) return null
  const [news, reminders] = await Promise.all([newsState(), askFor("GET", "/reminders").catch(() => null)])
  if (!reminders || !news.is_offered || !news.wants_news && isChild()) return null
  let isSet = news.wants_news === true && reminders.video_ids.includes(video_id)
  const draw = () => fill(button, icon(isSet ? "check" : "bell"), h("span", isSet ? t("Reminder set") : t("Remind me")))
  async function toggle() {
    await askFor(isSet ? "DELETE" : "PUT", path`/reminders/${video_id}`)
    news.wants_news = true
    isSet = !isSet
    draw()
  }
  const button = h("button.button.primary", {onclick: orSay(async () => {
    if (!news.wants_news) return askForConsent(toggle)
    await toggle()
    if (isSet && news.needs_confirmation) notice(unconfirmed())
  })})
  return draw()
}

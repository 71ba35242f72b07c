import {canDownload} from "../offline/queue.js"
import {isTelevision} from "../tv/layout.js"
import {avatar} from "./avatars.js"
import {fill, h, icon, said} from "./dom.js"
import {dialog} from "./forms.js"
import {orSay} from "./problems.js"
import {signOut} from "./session.js"
import {t} from "./texts.js"

/** Without a profile it is the name alone. */
export function drawHeader(profile) {
  const link = (href, picture, label) => h("a", {href, "aria-current": href === location.pathname + location.search && "page"}, icon(picture), label)
  // The server has written the name or the logo.
  const home = document.querySelector("header .brand")
  if (isTelevision) home.tabIndex = -1
  fill(document.querySelector("header"), home,
    profile && [
      profile.maturity_level === "kids" && h("span.badge", t("Kids")),
      h("nav.tabs", {"aria-label": t("Main")},
        link("/", "home", t("Home")), link("/browse?type=series", "television", t("Series")), link("/browse?type=movie", "film", t("Films")),
        link("/my-list", "plus", t("My List")), canDownload && link("/downloads", "download", t("Downloads"))),
      h("a.round", {href: "/browse", "aria-label": t("Search")}, icon("search")),
      h("button.who", {"aria-label": t("Profile and account"), "aria-haspopup": "dialog", onclick: () => menu(profile)}, avatar(profile)),
    ])
}

function menu(profile) {
  dialog("menu", said(profile.name),
    h("a", {href: "/profiles"}, t("Switch profile")),
    h("a", {href: "/history"}, t("History")),
    profile.maturity_level !== "kids" && [h("a", {href: "/account"}, t("Account")),
      !isTelevision && h("a", {href: "/activate"}, t("Sign in a TV")), h("button", {onclick: orSay(signOut)}, t("Sign out"))])
}

import {avatar} from "./avatars.js"
import {fill, h, icon, said} from "./dom.js"
import {dialog} from "./forms.js"
import {orSay} from "./problems.js"
import {signOut} from "./session.js"
import {t} from "./texts.js"

/** Without a profile it is the name alone. */
export function drawHeader(profile) {
  const link = (href, label) => h("a", {href, "aria-current": href === location.pathname + location.search && "page"}, label)
  fill(document.querySelector("header"),
    h("a.brand", {href: "/"}, "Marquee"),
    profile && [
      profile.maturity_level === "kids" && h("span.badge", t("Kids")),
      h("nav", {"aria-label": t("Main")},
        link("/", t("Home")), link("/browse?type=series", t("Series")), link("/browse?type=movie", t("Films")), link("/my-list", t("My List"))),
      h("a.round", {href: "/browse", "aria-label": t("Search")}, icon("search")),
      h("button.who", {"aria-label": t("Profile and account"), "aria-haspopup": "dialog", onclick: () => menu(profile)}, avatar(profile)),
    ])
}

function menu(profile) {
  dialog("menu", said(profile.name),
    h("a", {href: "/profiles"}, t("Switch profile")),
    h("a", {href: "/history"}, t("History")),
    profile.maturity_level !== "kids" && [h("a", {href: "/account"}, t("Account")), h("button", {onclick: orSay(signOut)}, t("Sign out"))])
}

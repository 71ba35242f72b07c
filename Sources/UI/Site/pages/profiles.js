// Who is watching; and, with ?manage, their names, faces, ages and PINs.
import {ask, newKey} from "../frame/api.js"
import {AVATARS, avatar} from "../frame/avatars.js"
import {h, icon, said} from "../frame/dom.js"
import {choices, field, formDialog, passwordField, pinField, select} from "../frame/forms.js"
import {orSay} from "../frame/problems.js"
import {lockAgain, unlock} from "../frame/profile-lock.js"
import {go, reload} from "../frame/router.js"
import {session, signOut, watchAs} from "../frame/session.js"
import {LANGUAGES, language, t} from "../frame/texts.js"
import {numberPad} from "../tv/keyboard.js"
import {isTelevision} from "../tv/layout.js"

const MAX_PROFILES = 5

export async function profiles({query}) {
  const all = (await ask("GET", "/profiles")).profiles.sort((a, b) => a.name.localeCompare(b.name))
  const isManaging = query.has("manage")
  const face = (profile, place) => h("li", h("button.face", {
    autofocus: place === 0, onclick: orSay(() => isManaging ? edit(profile, all) : choose(profile, all, query.get("next") ?? "/")),
    "aria-label": isManaging ? t("Edit {0}", profile.name) : profile.name,
  }, avatar(profile), isManaging && h("span.disc", icon("edit")), h("span.name", said(profile.name)),
  h("span.facts", profile.is_locked && icon("lock"), profile.maturity_level === "kids" && t("Kids"))))
  return h(".faces", h("h1", isManaging ? t("Manage profiles") : t("Who’s watching?")),
    h("ul", all.map(face), all.length < MAX_PROFILES &&
      h("li", h("button.face", {onclick: () => edit(null, all)}, h("span.avatar.empty", icon("plus")), h("span.name", t("Add profile"))))),
    h(".actions", h("a.button", {href: isManaging ? "/profiles" : "/profiles?manage"}, isManaging ? t("Done") : t("Manage profiles")),
      !isManaging && h("button.button", {onclick: orSay(signOut)}, t("Sign out"))))
}

async function choose(profile, all, next) {
  const open = () => {
    watchAs(profile)
    go(next)
  }
  if (profile.is_locked) {
    const pin = pinField({autofocus: true})
    const fields = [pin, isTelevision && numberPad(pin.control), h("p.hint", h("a", {href: "/profiles?manage"}, t("Forgot it? Set another with the account’s password.")))]
    return formDialog(t("Enter the PIN for {0}", profile.name), fields, t("Unlock"), async values => {
      pin.control.value = ""
      await unlock(profile, values.pin)
      open()
    })
  }
  // Whoever has the device now is not to find a locked profile open.
  const locked = all.find(one => one.is_locked)
  if (locked) await lockAgain(locked)
  open()
}

/** `known` is null for a new one. The password is asked for once the account says that it is needed. */
function edit(known, all) {
  let avatar_url = known?.avatar_url ?? AVATARS[known ? 0 : all.length]
  const password = passwordField(t("Account password"), {required: false})
  password.hidden = !known?.is_locked
  const fields = [
    field(t("Name"), "name", {value: known?.name, maxlength: 32, autofocus: true}),
    choices(t("Picture"), AVATARS.map((url, at) => [url, avatar({avatar_url: url}), t("Picture {0}", at + 1)]), avatar_url, url => avatar_url = url),
    h(".pair",
      select(t("May watch"), "maturity_level", [["adult", t("Everything")], ["teen", t("Titles for teens")], ["kids", t("Titles for kids")]], known?.maturity_level),
      select(t("Language"), "language", Object.entries(LANGUAGES), known?.language ?? language)),
    password,
    known && h(".actions",
      h("button.button", {type: "button", onclick: () => lock(known)}, icon("lock"), known.is_locked ? t("Change PIN") : t("Set a PIN")),
      all.length > 1 && !known.is_locked && h("button.button", {type: "button", onclick: () => remove(known, all)}, t("Delete profile"))),
  ]
  formDialog(known ? t("Edit profile") : t("Add profile"), fields, t("Save"), async values => {
    const body = {...values, avatar_url, password: values.password || undefined}
    try {
      await (known ? ask("PUT", `/profiles/${known.profile_id}`, body) : ask("POST", "/profiles", body, {key: newKey()}))
    } catch (problem) {
      if (problem.kind !== "password" || !password.hidden) throw problem
      password.hidden = false
      throw Object.assign(problem, {kind: "adult"})
    }
    changed()
  })
}

function lock(profile) {
  const fields = [
    pinField({autofocus: true, required: !profile.is_locked}),
    h("p.hint", t("A PIN has four to eight digits."), " ", profile.is_locked && t("Leave it empty to remove the PIN.")),
    passwordField(t("Account password")),
  ]
  formDialog(t("PIN for {0}", profile.name), fields, t("Save PIN"), async ({pin, password}) => {
    await ask("PUT", `/profiles/${profile.profile_id}/pin`, {pin: pin || undefined, password})
    changed()
  })
}

/** Where there are children it takes the password. */
function remove(profile, all) {
  const isGuarded = all.some(one => one.is_locked || ["kids", "teen"].includes(one.maturity_level))
  const fields = [h("p", t("Its list, ratings and history go with it, for good.")), isGuarded && passwordField(t("Account password"))]
  formDialog(t("Delete {0}?", profile.name), fields, t("Delete for good"), async values => {
    await ask("DELETE", `/profiles/${profile.profile_id}`, isGuarded ? values : undefined)
    changed()
  }, {isDanger: true})
}

function changed() {
  session.profile = null
  reload()
}

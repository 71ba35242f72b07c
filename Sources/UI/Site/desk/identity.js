// @ts-check
// The service's name, colours, logo and icon, with a preview. Nothing reaches viewers before it is saved.
import {fill, h, pause} from "../frame/dom.js"
import {field, form} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {ask, describe} from "../staff/api.js"
import {column, hint, numberColumn, status, table, textColumn} from "../staff/parts.js"
import {launchPage} from "./launch.js"
import {button, capitalized, fileButton, loaded, query, section} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */
/** @typedef {{url?: string, file?: Blob, isChanged?: boolean}} Picture */

const IMAGE_TYPES = "image/png,image/jpeg,image/webp,image/svg+xml"
const DRAWN_PIXELS = 1280

/** An SVG is drawn here, as an image, in which no script runs. @param {File} file @returns {Promise<Blob>} */
async function pixelsOf(file) {
  const image = new Image()
  image.src = URL.createObjectURL(file)
  await image.decode().finally(() => URL.revokeObjectURL(image.src))
  if (file.type !== "image/svg+xml") return file
  const canvas = document.createElement("canvas")
  const scale = DRAWN_PIXELS / Math.max(image.width, image.height)
  canvas.width = image.width * scale
  canvas.height = image.height * scale
  canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, canvas.height)
  return new Promise((resolve, reject) => canvas.toBlob(blob => blob ? resolve(blob) : reject(new Error("No image."))))
}

/** @param {string} kind @param {string} advice @param {Picture} picture @param {() => void} onChange */
function pictureLine(kind, advice, picture, onChange) {
  /** @param {Blob} [file] */
  function take(file) {
    URL.revokeObjectURL(picture.url ?? "")
    Object.assign(picture, {file, url: file && URL.createObjectURL(file), isChanged: true})
    remove.hidden = !file
    onChange()
  }
  const remove = button("Remove", `the ${kind}`, () => take())
  remove.hidden = !picture.url
  const choose = fileButton("Choose", {accept: IMAGE_TYPES, "aria-label": `Choose the ${kind}`}, ([file]) =>
    pixelsOf(file).then(take, () => notice(`${file.name} cannot be read. Use a PNG, JPEG, WebP or SVG image.`)))
  return h("li", h(".text", h("b", capitalized(kind)), hint(advice)), choose, remove)
}

/** A text field and a picker that follow each other. @param {string} name @param {string} value */
function colourField(name, value) {
  const picker = h("input", {
    type: "color", value, "aria-label": `Pick the ${name}`, oninput: () => text.value = picker.value,
  })
  const text = h("input", {
    name, value, spellcheck: "false",
    oninput: () => /^#?[\da-f]{6}$/i.test(text.value) && (picker.value = `#${text.value.slice(-6)}`),
  })
  return h(".colour", h("label.field", h("span", capitalized(name)), text), picker)
}

/** @param {string} label @param {Json} theme @param {Json} values @param {Record<string, Picture>} pictures */
function sample(label, theme, values, {logo, icon}) {
  const name = values.name ?? "Your service"
  const colours = Object.fromEntries(Object.entries(theme).map(([key, colour]) => [`--${key}`, colour]))
  return h(".sample", {...colours, role: "img", "aria-label": label},
    h(".heading", h("span.brand.own", logo.url ? h("img", {src: logo.url, alt: ""}) : name),
      icon.url ? h("img.app-icon", {src: icon.url, alt: ""}) : h("b.app-icon", [...name.toUpperCase()][0])),
    h(".panel", h("b", values.tagline ?? "Tonight’s showing: whatever you like."),
      hint(`New to ${name}? `, h("span.link", "Create an account")),
      h(".actions", h("span.button.small.primary", "Play"), h("span.button.small", "My List"))))
}

/** @param {Json[]} checks */
const contrast = checks => table("Contrast", [
  textColumn("Contrast", check => [check.subject, check.remedy && h("p.alert", check.remedy)]),
  numberColumn("Ratio", check => `${check.ratio}:1`), numberColumn("Needs", check => `${check.minimum}:1`),
  column("Result", check => check.remedy ? status("Fails", "bad") : status("Passes", "good")),
], checks, "")

/** @param {Json} values */
const themesOf = ({accent, background}) => ask("GET", `/branding/preview?${query({accent, background})}`)

/** @param {Json} values @param {Record<string, Picture>} pictures */
async function save(values, pictures) {
  await ask("PUT", "/branding/identity", values)
  for (const [kind, picture] of Object.entries(pictures)) {
    if (!picture.isChanged) continue
    await ask(picture.file ? "PUT" : "DELETE", `/branding/images/${kind}`, picture.file, {seconds: 150})
    picture.isChanged = false
  }
  notice("Saved. Viewers see it when they next load a page.")
}

async function editor() {
  const {identity, logo_path, icon_path} = await ask("GET", "/branding")
  const pictures = {logo: {url: logo_path}, icon: {url: icon_path}}
  const preview = h(".stack")
  let themes = await themesOf(identity)
  let changes = 0
  /** @returns {Json} */
  const values = () => Object.fromEntries([...new FormData(fields)].filter(([, value]) => String(value).trim()))
  const draw = (problem = "") => fill(preview, h("p.alert", problem),
    h(".samples", sample("The dark theme", themes.dark, values(), pictures),
      sample("The light theme", themes.light, values(), pictures)), contrast(themes.contrast))
  const fields = form([
    field("Name", "name", {value: identity.name, required: false, maxlength: 40}),
    field("Tagline", "tagline", {value: identity.tagline, required: false, maxlength: 100}),
    h(".pair", colourField("accent", themes.dark.gold), colourField("background", themes.dark.ground)),
    h("ul.lines", pictureLine("logo", "Wide, and light enough for your background.", pictures.logo, draw),
      pictureLine("icon", "Square, for browser tabs and home screens.", pictures.icon, draw)),
  ], "Save", () => save(values(), pictures), {describe})
  fields.addEventListener("input", async () => {
    const change = ++changes
    await pause(100)
    if (change !== changes) return
    const answer = await themesOf(values()).catch(error => ({...themes, problem: error.message}))
    if (change !== changes) return
    themes = answer
    draw(answer.problem)
  })
  draw()
  return h(".columns", section("Identity", fields), section("Preview", preview))
}

export const identityScreen = () => launchPage("identity", loaded(editor))

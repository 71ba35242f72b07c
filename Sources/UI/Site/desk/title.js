// @ts-check
// One title: its metadata, its publication, and everything that belongs to it.
import {fill, h} from "../frame/dom.js"
import {dialog, field, select} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {ask, Refusal, unlessMissing} from "../staff/api.js"
import {go} from "../staff/frame.js"
import {column, hint, numberColumn, status, table} from "../staff/parts.js"
import {deleteButton, deletedPanel} from "./deletion.js"
import {Conflict, Draft} from "./draft.js"
import {details, episodes, LABELS, markers, otherLicensors, ratings, translations} from "./fields.js"
import {licences} from "./licences.js"
import {markerReview} from "./markers.js"
import {artwork, Video} from "./media.js"
import {
  button, checkbox, fromLocalTime, livePanel, loaded, localTime, moment, parameter, path, query, section,
  TIME_ZONE, titleBadge, titleLink,
} from "./parts.js"
import {schedule} from "./schedule.js"
import {TitleLayout} from "./title-layout.js"

/** @typedef {import("../staff/api.js").Json} Json */

const MAX_VERSIONS = 10
const MAX_SHOWN_CHARACTERS = 600
/** They mean something else in a route's path. */
const NO_IDS = ["", ".", "..", "changes", "import"]
/** @type {Intl.DateTimeFormatOptions} */
const WITH_SECONDS = {dateStyle: "medium", timeStyle: "medium"}
const PLANS = [["basic", "Basic"], ["standard", "Standard"], ["premium", "Premium"]]

/** @param {AbortSignal} signal */
export function titleScreen(signal) {
  const id = parameter("id")
  const heading = h("h1.clamped", {tabindex: -1, dir: "auto"}, id || "Title")
  const state = h(".actions")
  return h(".page", h(".heading", heading, state), loaded(async () => {
    if (NO_IDS.includes(id.trim())) throw new Refusal(400, `A title cannot have the ID “${id}”.`)
    const deleted = await deletedPanel(id)
    if (deleted) {
      fill(heading, (await ask("GET", path`/api/v1/catalog/${id}`).catch(unlessMissing))?.title ?? id)
      fill(state, h("code.clipped", id))
      return deleted
    }
    const owner = (await ask("GET", path`/api/v1/catalog/${id}/checklist?plan=basic`).catch(unlessMissing))?.video_id
    if (owner && owner !== id && owner !== parameter("series") && !signal.aborted) {
      return go(path`/desk/title?id=${id}&series=${owner}`, {isRedirect: true})
    }
    const draft = new Draft(id)
    await draft.load()
    // Viewers can play an encode that the catalogue does not list, and adding its metadata must not hide it.
    const isPlayable = !draft.version && await ask("GET", path`/api/v1/videos/${id}/encoding`).catch(unlessMissing)
    return new Editor(draft, isPlayable ? "live" : "draft", heading, state, signal).element
  }))
}

class Editor {
  /** Empty unless this is an episode's own page. */
  #seriesID = parameter("series")
  #layout = new TitleLayout()
  #announce = checkbox("Show its name and date before then", "is_announced")
  #badge = h("span")
  #rights = {is_taken_down: false, is_closed: false}
  #publication = h(".stack")
  #saveBar = h(".save-bar", {role: "region", "aria-label": "Unsaved changes"})
  #alert = h("p.alert", {role: "alert"})
  /** @type {(() => void)[]} */
  #refreshes = []
  /** @type {Video | undefined} */
  #video
  /** It outlasts a redraw: without it, Publish would publish at once. */
  #goLive = field(`Go live at (${TIME_ZONE}), or empty for now`, "live_from_ms",
    {type: "datetime-local", required: false})

  /**
   * @param {Draft} draft @param {string} firstState For a title that does not exist yet.
   * @param {HTMLElement} heading @param {HTMLElement} state @param {AbortSignal} signal
   */
  constructor(draft, firstState, heading, state, signal) {
    this.draft = draft
    this.firstState = firstState
    this.heading = heading
    this.state = state
    this.signal = signal
    draft.onChange = () => this.#drawSaveBar()
    this.element = [this.#layout.element, this.#saveBar]
    this.#draw()
  }

  #draw() {
    const {saved, id, version} = this.draft
    const {places} = this.#layout
    this.#layout.arrange(saved.type === "series")
    fill(this.heading, saved.title ?? id)
    this.#drawBadge()
    fill(this.state, this.#badge,
      h("code.clipped", id), this.#seriesID && titleLink(this.#seriesID, "Its series"),
      version && deleteButton(id, saved))
    fill(places.details, details(this.draft, !!this.#seriesID, () => this.#drawLists()))
    this.#drawLists()
    this.#drawPublication()
    this.#drawSaveBar()
    if (!version) fill(places.checks, section("New title", hint("No title has this ID yet. Give it a name, and save it.")))
    else if (!this.#video) this.#drawSide()
    if (saved.type === "series" && !places.schedule.firstChild) {
      const {element, refresh} = schedule(id, this.signal)
      fill(places.schedule, element)
      this.#refreshes.push(refresh)
    }
    this.#video?.follow(saved)
    for (const refresh of this.#refreshes) refresh()
  }

  #drawBadge() {
    const {saved, version} = this.draft
    const state = saved.state === "live" && saved.live_from_ms > Date.now() ? "scheduled" : saved.state
    fill(this.#badge, titleBadge({status: version ? state : "not saved", ...this.#rights}))
  }

  #drawLists() {
    const {draft} = this
    const {places} = this.#layout
    fill(places.episodes, (draft.get("type") === "series" || draft.get("episodes")?.length > 0) && episodes(draft))
    const position = () => this.#video?.preview.milliseconds ?? 0
    fill(places.markers, !this.#seriesID && markers(draft, position))
    fill(places.lists, translations(draft), ratings(draft), otherLicensors(draft))
  }

  #drawSide() {
    const {draft: {id}, signal} = this
    const checks = checklist(id, this.#publication, signal, ({is_taken_down, is_closed}) => {
      if (is_taken_down === this.#rights.is_taken_down && is_closed === this.#rights.is_closed) return
      this.#rights = {is_taken_down, is_closed}
      this.#drawBadge()
    })
    const history = this.#versions()
    const video = this.#video = new Video(id, signal)
    const review = markerReview(id, video, signal)
    this.#refreshes = [checks.refresh, history.refresh, review.refresh]
    const panels = {
      checks: checks.element, video: video.element, tracks: video.tracks.element, review: review.element,
      licences: licences(id, checks.refresh, signal, () => this.draft.saved), artwork: artwork(id, video, signal),
      versions: history.element,
    }
    for (const [name, panel] of Object.entries(panels)) fill(this.#layout.places[name], panel)
  }

  #drawPublication() {
    const {saved} = this.draft
    const start = saved.live_from_ms > Date.now() ? saved.live_from_ms : undefined
    const input = this.#goLive.querySelector("input")
    input.defaultValue = localTime(start)
    const announce = this.#announce.querySelector("input")
    announce.defaultChecked = !!saved.is_announced
    function publication() {
      const time = fromLocalTime(input.value) ?? null
      if (input.validity.badInput) throw new Refusal(400, "The time is incomplete. Complete it, or clear it.")
      if (time !== null && !(time > Date.now())) throw new Refusal(400, "That time is past. Clear it to publish now.")
      return {state: "live", live_from_ms: time, is_announced: (time !== null && announce.checked) || undefined}
    }
    const isLive = saved.state === "live" && !start
    fill(this.#publication, !isLive && [this.#goLive, this.#seriesID && this.#announce], h(".actions",
      !isLive && button(start ? "Reschedule" : "Publish", "", () => this.#save(publication()), {isPrimary: true}),
      start && button("Back to draft", "", () => this.#save({state: "draft", live_from_ms: null})),
      isLive && button("Withdraw", "", () => this.#save({state: "withdrawn"}))))
  }

  #drawSaveBar() {
    const names = Object.keys(this.draft.edits).map(field => LABELS[field] ?? field)
    const discard = () => {
      fill(this.#alert)
      this.draft.discard()
      this.#draw()
    }
    this.#saveBar.hidden = !names.length && !this.#alert.textContent
    if (!this.#saveBar.firstChild) {
      fill(this.#saveBar, h(".text", h("p"), this.#alert), button("Discard", "changes", discard),
        button("Save", "", () => this.#save({}), {isPrimary: true}))
    }
    fill(this.#saveBar.querySelector("p"), names.length ? `Not saved: ${names.join(", ")}` : "")
  }

  /** @param {Json} more */
  async #save(more) {
    fill(this.#alert)
    try {
      await this.draft.save(more, this.firstState)
      notice("Saved.")
      const focused = document.activeElement?.getAttribute("name")
      this.#draw()
      this.#layout.focus(focused ?? "")
    } catch (error) {
      if (error instanceof Conflict) this.#settle(error, more)
      else if (error instanceof Refusal) this.#explain(error)
      else throw error
    }
    this.#drawSaveBar()
  }

  /** @param {Refusal} refusal */
  #explain({pointer, message, status}) {
    const [name, row, part] = pointer.slice(1).split("/")
    const place = [LABELS[name], row && (/^\d+$/.test(row) ? `row ${Number(row) + 1}` : row), part].filter(Boolean)
    const kept = status === 400 ? "" : " Your changes are kept in this browser."
    fill(this.#alert, place.length > 0 && `${place.join(", ")}: `, message, kept)
    this.#layout.focus(pointer.slice(1))
  }

  /** @param {Conflict} conflict @param {Json} more */
  #settle({theirs, mine}, more) {
    const fields = Object.keys(theirs)
    /** @param {Json} values @param {string} field */
    function shown(values, field) {
      const value = field === "live_from_ms" && values[field] ? moment(values[field]) : values[field] ?? "Nothing"
      const text = typeof value === "string" ? value : JSON.stringify(value)
      return h("p.quoted", {dir: "auto"}, text.slice(0, MAX_SHOWN_CHARACTERS))
    }
    const keepMine = () => {
      sheet.close()
      this.draft.overrule(theirs)
      return this.#save(more)
    }
    const keepTheirs = () => {
      sheet.close()
      this.draft.discard(fields)
      return this.#save(fields.some(field => field in more) ? {} : more)
    }
    const sheet = dialog("sheet", "Another editor has changed this title",
      h("p", "Nothing is saved yet. Either choice also saves your other changes."),
      fields.map(field => h(".stack", h("b", LABELS[field] ?? field), hint("Theirs"), shown(theirs, field),
        hint("Yours"), shown(mine, field))),
      h(".actions", button("Keep mine", "", keepMine), button("Keep theirs", "", keepTheirs)))
  }

  #versions() {
    const {draft} = this
    /** It does not publish or withdraw. @param {Json} version */
    const restore = async ({version}) => {
      const old = await ask("GET", path`/api/v1/catalog/${draft.id}?version=${version}`)
      const fields = Object.keys({...draft.saved, ...old})
        .filter(field => !["state", "live_from_ms", "is_announced", "episode_of"].includes(field))
      for (const field of fields) draft.set(field, old[field])
      this.#draw()
      notice(Object.keys(draft.edits).length
        ? "The form shows that version. Save to restore it." : "Its details are the same.")
    }
    return livePanel("Versions", path`/api/v1/catalog/${draft.id}/versions`, 30, ({versions}) => [
      table("All versions", [
        column("Saved", version => new Date(version.at_ms).toLocaleString("en-GB", WITH_SECONDS)),
        column("By", version => h("span.clipped", version.editor.replace(/^staff:/, ""))),
        numberColumn("Action", version => draft.version === `"${version.version}"` ? "Current"
          : button("Load", `version ${version.version}`, () => restore(version))),
      ], versions.slice(0, MAX_VERSIONS), "None in the last 400 days."),
      versions.length > MAX_VERSIONS && hint(`marquee title versions lists all ${versions.length}.`),
    ], this.signal)
  }
}

/**
 * @param {string} id @param {HTMLElement} publication @param {AbortSignal} signal
 * @param {(checklist: Json) => void} onRead
 */
function checklist(id, publication, signal, onRead) {
  const viewer = {country: navigator.language.match(/-([A-Z]{2})\b/)?.[1] ?? "US", plan: "basic"}
  /** @param {Json} changed */
  function choose(changed) {
    Object.assign(viewer, changed)
    if (viewer.country.length !== 1) panel.refresh()
  }
  const controls = h(".pair",
    field("Country", "country", {
      value: viewer.country, maxlength: 2, required: false, placeholder: "Unknown",
      oninput: (/** @type {{target: HTMLInputElement}} */ {target}) => choose({country: target.value.toUpperCase()}),
    }),
    select("Plan", "plan", PLANS, viewer.plan, (/** @type {string} */ plan = "") => choose({plan})))
  /** @param {Json} list */
  const draw = ({is_shown, checks}) => [
    h("p.verdict", is_shown ? "Viewers there can play it." : "Viewers there cannot play it."),
    h("ul.checks", checks.map((/** @type {Json} */ check) => h("li",
      check.name === "subtitles" ? status("Note", "plain")
        : status(check.is_met ? "Met" : "Not met", check.is_met ? "good" : "bad"),
      h("span", check.text, check.at_ms && ` This changes on ${moment(check.at_ms)}.`)))),
  ]
  const route = () => `${path`/api/v1/catalog/${id}/checklist`}?${query(viewer)}`
  const panel = livePanel("Is it shown?", route, 3, list => {
    onRead(list)
    return draw(list)
  }, signal, {controls})
  panel.element.classList.add("checklist")
  panel.element.append(publication)
  return panel
}

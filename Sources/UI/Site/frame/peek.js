// Who rests on a title, with the pointer or the focus, is shown some of its moments.
import {Thumbnails} from "../player/thumbnails.js"
import {isTelevision} from "../tv/layout.js"
import {askFor, path} from "./api.js"
import {h, isCalm, pause, said} from "./dom.js"

const REST_MILLISECONDS = 600, FRAME_MILLISECONDS = 900, MOMENTS = 8
let resting

export function peekAt(link, video) {
  // From a sofa it would hide which card has the focus.
  if (isTelevision) return
  const begin = event => {
    if (event.pointerType === "touch" || event.type === "focus" && !link.matches(":focus-visible")) return
    resting?.abort()
    const {signal} = resting = new AbortController()
    const end = () => signal.aborted || resting.abort()
    for (const type of ["pointerleave", "blur", "click"]) link.addEventListener(type, end, {signal})
    addEventListener("keydown", ({key}) => key === "Escape" && end(), {signal})
    // It is an extra: where there is none, nothing is said.
    peek(link, video, signal).catch(() => {})
  }
  link.addEventListener("pointerenter", begin)
  link.addEventListener("focus", begin)
}

async function peek(link, video, signal) {
  await pause(REST_MILLISECONDS, signal)
  if (signal.aborted) return
  const {webvtt} = await askFor("GET", path`/titles/${video.id}/preview`)
  const thumbnails = new Thumbnails(await (await fetch(webvtt, {signal})).text(), webvtt)
  const picture = h("span.thumbnail"), box = link.firstChild.getBoundingClientRect()
  const width = Math.max(box.width * 1.1, box.height * 1.55)
  const left = Math.min(Math.max(8, box.x + (box.width - width) / 2), document.body.clientWidth - width - 8)
  const made = h(".peek", {"aria-hidden": "true", "--left": `${left}px`, "--top": `${scrollY + box.y + box.height / 2}px`, "--width": `${width}px`},
    picture, h("span.name", said(video.title)))
  try {
    for (let turn = 0; !signal.aborted && link.isConnected; turn++) {
      // From the first half, which gives nothing away.
      await thumbnails.show(picture, thumbnails.seconds * (0.1 + 0.4 * (turn % MOMENTS) / MOMENTS))
      if (!signal.aborted && !made.isConnected) document.querySelector("main").append(made)
      await pause(isCalm() ? 60_000 : FRAME_MILLISECONDS, signal)
    }
  } finally {
    made.remove()
  }
}

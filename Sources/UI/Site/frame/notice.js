// One line at the foot of the page, which goes by itself.

const line = document.getElementById("notice")
let timer, gentleAt = -Infinity

/** What is gentle is said once a minute at most, and never over a film. */
export function notice(text, {isGentle = false} = {}) {
  if (isGentle && (performance.now() - gentleAt < 60_000 || document.body.classList.contains("screen"))) return
  if (isGentle) gentleAt = performance.now()
  line.textContent = text
  line.classList.add("shown")
  clearTimeout(timer)
  timer = setTimeout(() => line.classList.remove("shown"), 6000)
}

/** Hides a notice that is no longer true. @param {string} text */
export function withdrawNotice(text) {
  if (line.textContent === text) line.classList.remove("shown")
}

// Faces that are drawn here. A profile's avatar_url names one; any other address is not fetched.
import {drawing, h} from "./dom.js"

const EYES = "M17 19v3M31 19v3"
const FACES = [
  [35, EYES + "M15 29c4 7 14 7 18 0"], [205, "M13 21c2-4 6-4 8 0M27 21c2-4 6-4 8 0M18 30c3 4 9 4 12 0"],
  [350, "M17 19v3M28 21h6M16 30c5 5 12 4 17-2"], [150, EYES + "M16 28h16c0 10-16 10-16 0"],
  [270, "M10 18h28M12 18c0 9 10 9 10 0M26 18c0 9 10 9 10 0M19 33c4 2 8 1 11-1"], [15, EYES + "M24 28c-4 0-4 7 0 7s4-7 0-7"],
]
export const AVATARS = FACES.map((_, number) => `marquee:avatar/${number}`)

export function avatar({avatar_url}) {
  const [hue, d] = FACES[Math.max(0, AVATARS.indexOf(avatar_url))]
  return h("span.avatar", {"--hue": hue}, drawing(48, {d}))
}

// A title's thumbnails: a WebVTT index whose cues name parts of sprite sheets.

export class Thumbnails {
  #sheets = new Map()

  /** `address` makes a sheet's address good for now. */
  constructor(text, url, address = same => same) {
    const seconds = stamp => stamp.split(":").reduce((sum, part) => sum * 60 + Number(part), 0)
    this.cues = [...text.matchAll(/(\S+) --> (\S+)\n(\S+)#xywh=(\S+)/g)].map(([, start, end, sheet, box]) =>
      ({start: seconds(start), end: seconds(end), sheet: new URL(sheet, url).href, box: box.split(",").map(Number)}))
    this.seconds = this.cues.at(-1).end
    this.address = address
  }

  /** Makes the element's background the one of that second, once its sheet is there. */
  async show(element, seconds) {
    const cue = this.latest = this.cues.findLast(one => one.start <= seconds) ?? this.cues[0]
    if (!this.#sheets.has(cue.sheet)) {
      const image = Object.assign(new Image(), {src: this.address(cue.sheet)})
      this.#sheets.set(cue.sheet, image.decode().then(() => image, error => {
        this.#sheets.delete(cue.sheet)
        throw error
      }))
    }
    const {src, naturalWidth, naturalHeight} = await this.#sheets.get(cue.sheet), [x, y, width, height] = cue.box
    if (cue !== this.latest) return
    element.style.setProperty("--shape", width / height)
    Object.assign(element.style, {
      backgroundImage: `url("${src}")`, backgroundSize: `${100 * naturalWidth / width}% auto`,
      backgroundPosition: `${100 * x / (naturalWidth - width || 1)}% ${100 * y / (naturalHeight - height || 1)}%`,
    })
  }
}

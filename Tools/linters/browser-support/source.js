// @ts-check
// A checked file, with its findings and the comments that exempt some of them.
/// <reference lib="deno.ns" />

const EXEMPTION = /(?:\/\/|\/\*) (compat|polyfill) (\S+(?:, \S+)*): [^\s*]/g

export class Source {
  /** @type {{line: number, name: string, problem: string}[]} */
  findings = []

  /** @param {string} path */
  constructor(path) {
    this.path = path
    this.text = Deno.readTextFileSync(path)
    this.exemptions = this.text.split("\n").flatMap((text, index) =>
      [...text.matchAll(EXEMPTION)].flatMap(([, kind, names]) => {
        const isAlone = /^\s*\/[/*]/.test(text)
        return names.split(", ").map(name => ({kind, name, line: index + (isAlone ? 2 : 1)}))
      }))
  }

  /** @type {import("./support.js").Report} */
  report = (node, name, problem) => {
    if (problem) this.findings.push({line: node.loc.start.line, name, problem})
  }

  get polyfills() {
    return this.exemptions.filter(({kind}) => kind === "polyfill").map(({name}) => name)
  }

  /** @param {string[]} polyfills of all files that are loaded together with this one */
  messages(polyfills) {
    return this.findings
      .filter(({name}) => !polyfills.includes(name))
      .filter(({name, line}) => !this.exemptions.some(one => one.name === name && one.line === line))
      .sort((first, second) => first.line - second.line)
      .map(({line, name, problem}) => `${this.path}:${line}: ${name} ${problem}`)
  }
}

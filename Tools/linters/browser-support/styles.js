// @ts-check
// Checks CSS: syntax, at-rules, media features, selectors, properties, keywords, functions and units.
import {cssTree, data} from "./libraries.js"
import {byName, problemWith, problemWithAll, UNKNOWN} from "./support.js"
/** @import {Report, Syntax} from "./support.js" */

const {properties, selectors, types, "at-rules": atRules} = data.css
const FUNCTIONS = byName([types, properties["custom-property"], properties["grid-template-columns"]])
// The data has no entries of their own for these.
const OLD_FUNCTIONS = ["rgba", "hsla", "cubic-bezier", "steps", "format", "local"]
const OLD_UNITS = "px em rem ex ch vw vh vmin vmax cm mm in pt pc fr s ms deg rad turn dpi dppx".split(" ")
const SVG_PROPERTY = /^(fill|stroke)(-(width|linecap|linejoin|dasharray|dashoffset|opacity|rule))?$/
const KEYWORDS = new Set(JSON.stringify(cssTree.lexer.dump()).toLowerCase().match(/[a-z-][\w-]*/g))
const PREFIXES = ["-webkit-", "-moz-"]

/** A prefixed name is meant for one engine, and the others ignore it. @param {string} name */
const isPrefixed = name => PREFIXES.some(prefix => name.startsWith(prefix))

/** @param {Syntax} node @param {Syntax} block @param {Set<string>} ownNames @param {Report} report */
function checkDeclaration(node, block, ownNames, report) {
  const name = node.property
  if (name.startsWith("--") || isPrefixed(name)) return
  const prefixes = PREFIXES.filter(prefix =>
    block.children.some((/** @type {Syntax} */ other) => other.property === prefix + name))
  const problem = SVG_PROPERTY.test(name) ? "" : problemWith(properties[name], prefixes)
  if (problem) return report(node, name, problem)
  const values = byName([properties[name], types.global_keywords])
  // The grammar cannot judge a value that contains these functions.
  const isOpen = /\b(var|env|min|max|clamp)\(/.test(cssTree.generate(node.value))
  const isMismatch = !isOpen && cssTree.lexer.matchProperty(name, node.value).error
  if (isMismatch) report(node, name, `has a value that ${UNKNOWN}`)
  cssTree.walk(node.value, (/** @type {Syntax} */ part) => {
    if (part.type === "Function" && ["env", "color-mix"].includes(part.name)) return cssTree.walk.skip
    if (part.type !== "Identifier" || part.name.startsWith("-") || ownNames.has(part.name)) return
    const features = values.get(part.name)
    if (features) report(part, part.name, problemWithAll(features))
    else if (isOpen && !name.startsWith("font") && !KEYWORDS.has(part.name.toLowerCase())) report(part, part.name, UNKNOWN)
  })
}

/** @param {Syntax} node @param {Report} report */
function checkPseudo(node, report) {
  if (isPrefixed(node.name)) return
  const name = (node.type === "PseudoClassSelector" ? ":" : "::") + node.name
  report(node, name, problemWith(selectors[node.name]))
  const argument = node.children?.first
  if (argument?.selector) report(node, `${name}(of)`, problemWith(selectors[node.name]?.of_syntax))
  if (node.name === "not" && (argument?.children?.size > 1 || argument?.children?.first.children.size > 1)) {
    report(node, ":not(list)", problemWith(selectors.not.selector_list))
  }
}

/** @param {Syntax} node @param {Report} report */
function checkName(node, report) {
  switch (node.type) {
    case "Atrule":
      return report(node, `@${node.name}`, problemWith(atRules[node.name]))
    case "MediaFeature":
      return report(node, node.name, problemWith(atRules.media[node.name.replace(/^(min|max)-/, "")]))
    case "PseudoClassSelector":
    case "PseudoElementSelector":
      return checkPseudo(node, report)
    case "Dimension":
      return report(node, node.unit, OLD_UNITS.includes(node.unit) ? "" : problemWith(types.length[node.unit]))
    case "Function":
      if (node.children.first?.name === "from") report(node, `${node.name}(from)`, UNKNOWN)
      if (OLD_FUNCTIONS.includes(node.name)) return
      return report(node, `${node.name}()`, problemWithAll(FUNCTIONS.get(node.name) ?? []))
  }
}

/** @param {string} text @param {Report} report */
export function checkStyles(text, report) {
  const onParseError = (/** @type {any} */ error) =>
    report({loc: {start: error}}, "syntax", `is too new or wrong: ${error.message}`)
  const tree = cssTree.parse(text, {positions: true, parseCustomProperty: true, onParseError})
  const animations = cssTree.findAll(tree, (/** @type {Syntax} */ node) => node.name === "keyframes" && node.prelude)
  const ownNames = new Set(animations.map((/** @type {Syntax} */ node) => cssTree.generate(node.prelude)))
  cssTree.walk(tree, /** @this {Syntax} @param {Syntax} node */ function (node) {
    if (node.type === "AtrulePrelude" && this.atrule.name === "supports") return cssTree.walk.skip
    if (["Rule", "Atrule"].includes(node.type) && this.rule) report(node, "nesting", UNKNOWN)
    if (node.type !== "Declaration") checkName(node, report)
    else if (this.rule) checkDeclaration(node, this.block, ownNames, report)
    else report(node, node.property, problemWith(atRules[this.atrule?.name]?.[node.property]))
  })
}

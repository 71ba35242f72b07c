// @ts-check
// Checks JavaScript syntax. The parser refuses what is newer than ES2022, and these are the gaps up to there.
import {data, walk} from "./libraries.js"
import {problemWith, UNKNOWN} from "./support.js"
/** @import {Report, Syntax} from "./support.js" */

export const NEWEST_EDITION = 2022
const {builtins, classes, operators} = data.javascript

/** @param {Syntax} node @param {string} pattern @param {string} flags @param {Report} report */
function checkPattern(node, pattern, flags, report) {
  if (/\(\?<[=!]/.test(pattern.replace(/\\./g, "_"))) {
    report(node, "lookbehind", problemWith(builtins.RegExp.lookbehind_assertion))
  }
  for (const flag of flags.replace(/[gimsuy]/g, "")) {
    report(node, `/${flag}`, flag === "d" ? problemWith(builtins.RegExp.hasIndices) : UNKNOWN)
  }
}

/** @param {Syntax} tree @param {Report} report */
export function checkSyntax(tree, report) {
  walk.fullAncestor(tree, (/** @type {Syntax} */ node, /** @type {Syntax[]} */ ancestors) => {
    if ((node.type === "AwaitExpression" || node.await) && !ancestors.some(outer => outer.params)) {
      report(node, "top-level-await", problemWith(operators.await.top_level))
    }
    if (node.type === "StaticBlock") report(node, "static-block", problemWith(classes.static_initialization_blocks))
    if (node.left?.type === "PrivateIdentifier") {
      report(node, "private-in", problemWith(classes.private_class_fields_in))
    }
    for (const {imported, exported} of node.specifiers ?? []) {
      if ((imported ?? exported)?.type === "Literal") report(node, "quoted-export", UNKNOWN)
    }
    if (node.regex) checkPattern(node, node.regex.pattern, node.regex.flags, report)
    if (node.callee?.name === "RegExp") {
      checkPattern(node, String(node.arguments[0]?.value), node.arguments[1]?.value ?? "", report)
    }
  })
}

// @ts-check
// Checks the viewer's app, from its entry points on. ../browser_support.py runs it.
/// <reference lib="deno.ns" />
import {dirname, join} from "node:path"
import {APICheck, ownMembers} from "./apis.js"
import {acorn, walk} from "./libraries.js"
import {Source} from "./source.js"
import {checkStyles} from "./styles.js"
import {checkSyntax, NEWEST_EDITION} from "./syntax.js"
/** @import {Syntax} from "./support.js" */

/** @type {Record<string, object>} */
const ENTRY_POINTS = {
  "app.js": {sourceType: "module", ecmaVersion: NEWEST_EDITION},
  // Chromium 87 and Firefox 115 have no module service workers.
  "service-worker.js": {sourceType: "script", ecmaVersion: NEWEST_EDITION},
  // It tells still older browsers that they are too old.
  "support.js": {sourceType: "script", ecmaVersion: 5},
}
const STAFF_FOLDERS = ["console", "desk", "staff"]

/** @param {Source} source @param {object} options @returns {Syntax} */
function parse(source, options) {
  try {
    return acorn.parse(source.text, {...options, locations: true})
  } catch (/** @type {any} */ error) {
    source.report({loc: {start: error.loc}}, "syntax", `is too new or wrong: ${error.message}`)
    return acorn.parse("", options)
  }
}

/** Checks a script and all that it imports. @param {string} entry @param {object} options */
function checkProgram(entry, options) {
  const paths = new Set([entry])
  const scripts = []
  for (const path of paths) {
    const source = new Source(path)
    const tree = parse(source, options)
    scripts.push({source, tree})
    walk.full(tree, (/** @type {Syntax} */ node) => {
      for (const target of node.callee?.name === "importScripts" ? node.arguments : [node.source].filter(Boolean)) {
        if (target.value?.startsWith(".")) paths.add(join(dirname(path), target.value))
        else source.report(node, "import", "cannot be followed: use a literal relative path")
      }
    })
  }
  const own = ownMembers(scripts.map(({tree}) => tree))
  const polyfills = scripts.flatMap(({source}) => source.polyfills)
  return scripts.flatMap(({source, tree}) => {
    checkSyntax(tree, source.report)
    new APICheck(tree, own, source.report).run()
    return source.messages(polyfills)
  })
}

/** @param {string} folder @returns {string[]} */
function checkFolder(folder) {
  return [...Deno.readDirSync(folder)].flatMap(({name, isDirectory}) => {
    const path = join(folder, name)
    if (isDirectory) return STAFF_FOLDERS.includes(path) ? [] : checkFolder(path)
    if (path in ENTRY_POINTS) return checkProgram(path, ENTRY_POINTS[path])
    if (!name.endsWith(".css")) return []
    const source = new Source(path)
    checkStyles(source.text, source.report)
    return source.messages([])
  })
}

Deno.chdir(Deno.args[0])
const messages = new Set(checkFolder("."))
for (const message of messages) console.log(message)
if (messages.size) {
  console.log('lint: avoid these in the viewer\'s app, or detect each and add the comment "compat NAME: reason"')
  Deno.exit(1)
}

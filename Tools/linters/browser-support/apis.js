// @ts-check
// Checks the globals, members, options and selectors that scripts use. A member of a global is looked up exactly.
// Other receivers have no known type, so their members are judged by name.
import {data, findGlobals, walk} from "./libraries.js"
import {checkStyles} from "./styles.js"
import {byName, problemWith, problemWithAll, UNKNOWN} from "./support.js"
/** @import {Feature, Report, Syntax} from "./support.js" */

const {api, javascript: {builtins}} = data
const MEMBERS = byName([api, builtins])
const SCOPE = [
  builtins, api, api.Window, api.EventTarget, api.ServiceWorkerGlobalScope, api.WorkerGlobalScope,
  {Image: api.HTMLImageElement, Audio: api.HTMLAudioElement, Option: api.HTMLOptionElement},
]
/** The interfaces of the globals that are instances. @type {Map<string, Feature[]>} */
const INSTANCES = new Map(Object.entries({
  window: SCOPE,
  self: SCOPE,
  globalThis: SCOPE,
  document: [api.Document, api.Node, api.EventTarget],
  navigator: [api.Navigator],
  location: [api.Location],
  history: [api.History],
  screen: [api.Screen],
  crypto: [api.Crypto],
  performance: [api.Performance],
  caches: [api.CacheStorage],
}))
// Fields of dictionaries, and constants, which the data leaves out. It also denies `read` to the stream readers that
// it grants to Safari.
const OLD_MEMBERS = /^(prototype|read|done|quota|usage|timeZone|powerEfficient|[A-Z_-]+)$/
const ITERATOR_SOURCES = ["keys", "values", "entries", "matchAll"]
const ITERATOR_HELPERS = ["map", "filter", "find", "some", "every", "reduce", "flatMap", "forEach", "take", "drop"]
const SELECTOR_METHODS = ["querySelector", "querySelectorAll", "closest", "matches"]

/** The name of a member or a key; undefined if it is computed. @param {Syntax} node @returns {string | undefined} */
function nameOf(node) {
  const key = node?.property ?? node?.key
  if (typeof key?.value === "string") return key.value
  return key?.type === "Identifier" && !node.computed ? key.name : undefined
}

/** @param {Feature[]} owners @param {string} name @returns {Feature[]} */
function lookUp(owners, name) {
  const keys = [name, `${name}_static`, name.replace(/^on(.*)/, "$1_event")]
  return owners.flatMap(owner => keys.filter(key => Object.hasOwn(owner, key)).map(key => owner[key]))
}

/** The members that the app defines, and those of them that are written as functions. @param {Syntax[]} trees */
export function ownMembers(trees) {
  const own = {names: new Set(), methods: new Set()}
  const add = (/** @type {string | undefined} */ name, /** @type {Syntax} */ value) => {
    own.names.add(name)
    if (value?.params) own.methods.add(name)
  }
  for (const tree of trees) {
    walk.full(tree, (/** @type {Syntax} */ node) => {
      if (node.key) add(nameOf(node), node.value)
      if (node.type === "AssignmentExpression" && node.left.object?.type === "ThisExpression") {
        add(nameOf(node.left), node.right)
      }
      if (node.type === "ExportNamedDeclaration" && node.declaration) {
        for (const one of node.declaration.declarations ?? [node.declaration]) add(one.id.name, one.init ?? one)
      }
    })
  }
  return own
}

export class APICheck {
  /** @param {Syntax} tree @param {ReturnType<typeof ownMembers>} own @param {Report} report */
  constructor(tree, own, report) {
    this.tree = tree
    this.own = own
    this.report = report
    /** @type {Set<Syntax>} */
    this.globals = new Set(findGlobals(tree).flatMap((/** @type {any} */ found) => found.nodes))
  }

  run() {
    for (const node of this.globals) {
      if (node.name) this.report(node, node.name, problemWithAll(lookUp(SCOPE, node.name)))
    }
    walk.fullAncestor(this.tree, (/** @type {Syntax} */ node, /** @type {Syntax[]} */ ancestors) => {
      const parent = ancestors.at(-2)
      if (node.type === "MemberExpression") this.checkMember(node, node.object, parent.callee === node)
      if (node.type === "ObjectPattern" && parent.init) {
        for (const property of node.properties) this.checkMember(property, parent.init, false)
      }
      if (node.callee) this.checkArguments(node)
    })
  }

  /** `URL` for both `URL` and `window.URL`. @param {Syntax} node @returns {string} */
  globalName(node) {
    if (this.globals.has(node)) return node.name ?? ""
    return node?.object && INSTANCES.get(this.globalName(node.object)) === SCOPE ? nameOf(node) ?? "" : ""
  }

  /** @param {Syntax} node @param {Syntax} receiver @param {boolean} isCalled */
  checkMember(node, receiver, isCalled) {
    const name = nameOf(node)
    if (!name || OLD_MEMBERS.test(name)) return
    const place = node.property ?? node
    const global = this.globalName(receiver)
    const owners = INSTANCES.get(global) ?? (/^[A-Z]/.test(global) ? lookUp(SCOPE, global) : [])
    // Events bubble, so the data lists their handlers with other interfaces.
    if (owners.length && !/^on[a-z]+$/.test(name)) {
      const inherited = /\dArray$/.test(global) ? [builtins.TypedArray] : []
      const problem = problemWithAll(lookUp([...owners, ...inherited], name))
      return this.report(place, owners === SCOPE ? name : `${global}.${name}`, problem)
    }
    const isIterator = ITERATOR_SOURCES.includes(nameOf(receiver.callee) ?? "") && !this.globalName(receiver.callee.object)
    if (isIterator && ITERATOR_HELPERS.includes(name)) return this.report(place, `Iterator.${name}`, UNKNOWN)
    if (nameOf(receiver) === "dataset") return
    const property = name.replace(/[A-Z]/g, letter => `-${letter.toLowerCase()}`)
    const problem = nameOf(receiver) === "style" && !this.own.names.has(name)
      ? problemWithAll([api.CSSStyleDeclaration[name], data.css.properties[property]])
      : this.problemByName(name, isCalled)
    this.report(place, name, problem)
  }

  /** @param {string} name @param {boolean} isCalled */
  problemByName(name, isCalled) {
    const features = MEMBERS.get(name) ?? []
    // A field named `at` must not excuse Array's method.
    const isCommon = lookUp([builtins.Array, builtins.String, api.Element, api.HTMLElement], name).length > 0
    if ((isCalled && isCommon ? this.own.methods : this.own.names).has(name)) return ""
    const mayBeJSON = !isCalled && !isCommon && name === name.toLowerCase()
    return mayBeJSON ? "" : problemWithAll(features)
  }

  /** @param {Syntax} call */
  checkArguments(call) {
    const name = nameOf(call.callee) ?? this.globalName(call.callee)
    const features = MEMBERS.get(name) ?? []
    for (const option of call.arguments.flatMap((/** @type {Syntax} */ argument) => argument.properties ?? [])) {
      const key = nameOf(option)
      const known = byName(features)
      const feature = known.get(`options_${key}_parameter`) ?? known.get(`init_${key}_parameter`)
      if (feature) this.report(option, `${name}.${key}`, problemWithAll(feature))
    }
    if (call.type === "NewExpression" && this.globalName(call.callee) && !problemWith(api[name]) && api[name][name]) {
      this.report(call, name, problemWith(api[name][name]))
    }
    const text = call.arguments[0]?.value
    if (typeof text !== "string") return
    /** @type {Report} */
    const report = (_, found, problem) => this.report(call.arguments[0], found, problem)
    if (SELECTOR_METHODS.includes(name)) checkStyles(`${text} {}`, report)
    if (name === "matchMedia") checkStyles(`@media ${text} {}`, report)
  }
}

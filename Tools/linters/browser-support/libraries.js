// @ts-check
// Debian's packages, which Tools/setup unpacks.
/// <reference lib="deno.ns" />
import {createRequire} from "node:module"

const require = createRequire(new URL("../../../.tools/web-parsers/", import.meta.url))

export const acorn = require("acorn")
export const walk = require("acorn-walk")
export const findGlobals = require("acorn-globals")
export const cssTree = require("css-tree/dist/csstree.esm")
export const data = require("@mdn/browser-compat-data")

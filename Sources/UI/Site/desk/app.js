// @ts-check
// The desk. The public listener serves the editors' screens, and the admin listener those of support and
// operators.
import {h} from "../frame/dom.js"
import {may, session} from "../staff/api.js"
import {start} from "../staff/frame.js"
import {collectionsScreen} from "./collections.js"
import {customerImportScreen} from "./customer-import.js"
import {customersScreen} from "./customers.js"
import {differencesScreen} from "./differences.js"
import {encodeScreen} from "./encode.js"
import {experimentsScreen} from "./experiments.js"
import {identityScreen} from "./identity.js"
import {importScreen} from "./import.js"
import {inboxScreen} from "./inbox.js"
import {languagesScreen} from "./languages.js"
import {launchScreen} from "./launch.js"
import {legalScreen} from "./legal.js"
import {missedSearchesScreen} from "./missed-searches.js"
import {plansScreen} from "./plans.js"
import {promotionsScreen} from "./promotions.js"
import {reportsScreen} from "./reports.js"
import {storefrontScreen} from "./storefront.js"
import {supportScreen} from "./support.js"
import {takeRatesScreen} from "./take-rates.js"
import {titleScreen} from "./title.js"
import {titlesScreen} from "./titles.js"
import {translationsScreen} from "./translations.js"
import {uploadScreen} from "./upload.js"

const isSupport = document.querySelector("meta[name=listener]")?.getAttribute("content") === "admin"

const EDITORS = [
  {path: "/desk", name: "Inbox", show: inboxScreen},
  {path: "/desk/titles", name: "Titles", show: titlesScreen},
  {path: "/desk/collections", name: "Collections", show: collectionsScreen},
  {path: "/desk/take-rates", name: "Take rates", show: takeRatesScreen},
  {path: "/desk/searches", name: "Searches", show: missedSearchesScreen},
  {path: "/desk/translations", name: "Translations", show: translationsScreen},
  {path: "/desk/upload", name: "Upload", show: uploadScreen},
  {path: "/desk/import", name: "Import", show: importScreen},
  {path: "/desk/title", name: "Title", show: titleScreen, under: "/desk/titles"},
  {path: "/desk/encode", name: "Encode", show: encodeScreen, under: "/desk"},
]

const BUSINESS = [
  {path: "/desk", name: "Support", show: supportScreen},
  {path: "/desk/differences", name: "Differences", show: differencesScreen},
  {path: "/desk/launch", name: "Launch", show: launchScreen, roles: ["operations"]},
  {path: "/desk/identity", name: "Identity", show: identityScreen, roles: ["operations"], under: "/desk/launch"},
  {path: "/desk/legal", name: "Legal pages", show: legalScreen, roles: ["operations"], under: "/desk/launch"},
  {path: "/desk/languages", name: "Languages", show: languagesScreen, roles: ["operations"], under: "/desk/launch"},
  {path: "/desk/plans", name: "Plans", show: plansScreen, roles: ["operations"]},
  {path: "/desk/promotions", name: "Promotions", show: promotionsScreen, roles: ["support", "operations"]},
  {path: "/desk/storefront", name: "Storefront", show: storefrontScreen, roles: ["operations"]},
  {path: "/desk/customers", name: "Customers", show: customersScreen, roles: ["support", "operations"]},
  {
    path: "/desk/customer-import", name: "Import customers", show: customerImportScreen, roles: ["operations"],
    under: "/desk/customers",
  },
  {path: "/desk/reports", name: "Reports", show: reportsScreen, roles: ["operations"]},
  {path: "/desk/experiments", name: "Experiments", show: experimentsScreen, roles: ["operations"]},
]

const [role, users] = isSupport ? ["support", "support"] : ["content", "editors"]
const places = (isSupport ? BUSINESS : EDITORS).map(place => ({roles: [role], ...place}))

function refusal() {
  if (places.some(place => place.roles.some(may))) return undefined
  const elsewhere = isSupport ? "Editors use /desk on the viewers’ address, port 8080 by default."
    : "Support and operators use /desk on the admin listener, port 10000 by default."
  return [h("h1", `This desk is for ${users}`),
    h("p", `${session.name} does not have the role ${role}. An operator can add it with marquee staff add.`),
    h("p", elsewhere)]
}

// A file that is dropped beside its target would replace the page, and end any upload.
for (const type of ["dragover", "drop"]) {
  addEventListener(type, event => {
    if (event instanceof DragEvent && event.dataTransfer?.types.includes("Files")) event.preventDefault()
  })
}

start({name: "Desk", refusal, places})

// For tests in a browser.
export {session}

// The list of pages. A page is a function from its address to its elements; `needs` says who may see it.
// The server reads its routes from these lines too (Tools/embed-site).
import "./frame/polyfills.js"
import {start, startArticle} from "./frame/router.js"
import {keepInSync} from "./offline/sync.js"
import {account} from "./pages/account.js"
import {browse} from "./pages/browse.js"
import {cancelByEmail} from "./pages/cancel.js"
import {activate} from "./pages/device-code.js"
import {confirmAddress, forgotten, newPassword, signIn, signUp} from "./pages/door.js"
import {downloads} from "./pages/downloads.js"
import {confirmNewEmail, keepEmail} from "./pages/email-change.js"
import {home} from "./pages/home.js"
import {myList, viewingHistory} from "./pages/lists.js"
import {membership} from "./pages/membership.js"
import {profiles} from "./pages/profiles.js"
import {title} from "./pages/title.js"
import {watch} from "./pages/watch.js"

export * from "./exports.js"

const PAGES = {
  "/": {show: home, needs: "profile", skeleton: "rows"},
  "/sign-in": {show: signIn},
  "/sign-up": {show: signUp},
  "/forgotten": {show: forgotten},
  "/password": {show: newPassword},
  "/address": {show: confirmAddress},
  "/new-email": {show: confirmNewEmail},
  "/keep-email": {show: keepEmail},
  "/cancel": {show: cancelByEmail},
  "/activate": {show: activate, needs: "account"},
  "/profiles": {show: profiles, needs: "account"},
  "/browse": {show: browse, needs: "profile", skeleton: "grid"},
  "/title/": {show: title, needs: "profile", skeleton: "rows"},
  "/watch/": {show: watch, needs: "profile", isScreen: true, worksOffline: true},
  "/downloads": {show: downloads, needs: "profile", worksOffline: true},
  "/my-list": {show: myList, needs: "profile", skeleton: "grid"},
  "/history": {show: viewingHistory, needs: "profile", skeleton: "grid"},
  "/membership": {show: membership, needs: "profile"},
  "/account": {show: account, needs: "profile", skeleton: "grid"},
}

// support.js has already told a browser that is too old.
const {unsupported, kind} = document.documentElement.dataset
if (kind === "article") startArticle()
else if (unsupported === undefined) start(PAGES).then(keepInSync)

// The list of pages. A page is a function from its address to its elements; `needs` says who may see it.
// The server reads its routes from these lines too (Pages/SiteFiles.swift).
import {start} from "./frame/router.js"
import {account} from "./pages/account.js"
import {browse} from "./pages/browse.js"
import {confirmAddress, forgotten, newPassword, signIn, signUp} from "./pages/door.js"
import {home} from "./pages/home.js"
import {myList, viewingHistory} from "./pages/lists.js"
import {membership} from "./pages/membership.js"
import {profiles} from "./pages/profiles.js"
import {title} from "./pages/title.js"
import {watch} from "./pages/watch.js"

start({
  "/": {show: home, needs: "profile", skeleton: "rows"},
  "/sign-in": {show: signIn},
  "/sign-up": {show: signUp},
  "/forgotten": {show: forgotten},
  "/password": {show: newPassword},
  "/address": {show: confirmAddress},
  "/profiles": {show: profiles, needs: "account"},
  "/browse": {show: browse, needs: "profile", skeleton: "grid"},
  "/title/": {show: title, needs: "profile", skeleton: "rows"},
  "/watch/": {show: watch, needs: "profile", isScreen: true},
  "/my-list": {show: myList, needs: "profile", skeleton: "grid"},
  "/history": {show: viewingHistory, needs: "profile", skeleton: "grid"},
  "/membership": {show: membership, needs: "profile"},
  "/account": {show: account, needs: "profile", skeleton: "grid"},
})

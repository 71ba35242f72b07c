// @ts-check
// The modules that can be reached from outside the app's bundle: by storefront/visit.js, and by tests in a browser.
import * as api from "./frame/api.js"
import * as problems from "./frame/problems.js"
import * as router from "./frame/router.js"
import * as session from "./frame/session.js"
import * as texts from "./frame/texts.js"
import * as appCache from "./offline/app-cache.js"
import * as abr from "./player/abr.js"
import * as keys from "./player/keys.js"
import * as menus from "./player/menus.js"
import * as nativeEngine from "./player/native-engine.js"
import * as subtitles from "./player/subtitles.js"
import * as tracks from "./player/tracks.js"
import * as trailer from "./player/trailer.js"

export {abr, api, appCache, keys, menus, nativeEngine, problems, router, session, subtitles, texts, tracks, trailer}

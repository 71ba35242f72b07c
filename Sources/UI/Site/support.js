// @ts-check
// Says so if the app cannot start. This is a classic script in ES5, which every browser can parse.
// deno-lint-ignore-file no-var
(function () {
  var RELOAD_MILLISECONDS = 5000

  /** @param {string} english @param {string} german */
  function say(english, german) {
    var message = document.createElement("p")
    message.className = "state"
    message.textContent = /^de/.test(navigator.language) ? german : english
    document.getElementsByTagName("main")[0].appendChild(message)
  }

  // `inset` came with Chromium 87, and dialogs with Safari 15.4.
  var firefox = /Firefox\/(\d+)/.exec(navigator.userAgent)
  var hasFeatures = "inset" in document.documentElement.style && "HTMLDialogElement" in window
  if (!hasFeatures || (firefox && Number(firefox[1]) < 115)) {
    document.documentElement.setAttribute("data-unsupported", "")
    say("This browser is too old for Marquee. Use Chrome 87, Safari 15.4, Firefox 115 or a later version.",
      "Dieser Browser ist zu alt für Marquee. Nutze Chrome 87, Safari 15.4, Firefox 115 oder eine neuere Version.")
    return
  }

  // A television has no reload button.
  addEventListener("error", function (event) {
    if (!(event.target instanceof HTMLScriptElement) || event.target.id !== "app") return
    say("Marquee didn’t load. Trying again…", "Marquee wurde nicht geladen. Wir versuchen es noch einmal …")
    setTimeout(function () { location.reload() }, RELOAD_MILLISECONDS)
  }, true)
})()

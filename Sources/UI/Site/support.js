// @ts-check
// Says so if the app cannot start. This is a classic script in ES5, which every browser can parse.
// deno-lint-ignore-file no-var
(function () {
  var RELOAD_MILLISECONDS = 5000

  /** @param {string} attribute The one of this script that has the translated text. */
  function say(attribute) {
    var script = document.getElementById("support")
    document.documentElement.classList.remove("returning")
    var message = document.createElement("p")
    message.className = "state"
    message.textContent = script && script.getAttribute(attribute)
    document.getElementsByTagName("main")[0].appendChild(message)
  }

  // `inset` came with Chromium 87, and dialogs with Safari 15.4.
  var firefox = /Firefox\/(\d+)/.exec(navigator.userAgent)
  var hasFeatures = "inset" in document.documentElement.style && "HTMLDialogElement" in window
  if (!hasFeatures || (firefox && Number(firefox[1]) < 115)) {
    document.documentElement.setAttribute("data-unsupported", "")
    say("data-too-old")
    return
  }

  // A television has no reload button.
  addEventListener("error", function (event) {
    if (!(event.target instanceof HTMLScriptElement) || event.target.id !== "app") return
    say("data-not-loaded")
    setTimeout(function () { location.reload() }, RELOAD_MILLISECONDS)
  }, true)
})()

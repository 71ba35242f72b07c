// A page that plays what its address names behind `#`: the HLS manifest of a title, by the browser's own player. It
// knows no title by itself, so that who may watch what stays with the manifest request.

import Media
import Web

enum PlayerPage {
  static var route: Route {
    Route(
      .get, MediaPath.player, access: .open, operation: "player",
      summary: "Returns a page that plays the HLS manifest whose path follows # in the page's URL.",
      answers: [(200, "The page.")], result: .html
    ) { _ in WebResponse(200, contentType: "text/html; charset=utf-8", bytes: [UInt8](text.utf8)) }
  }

  private static let text = """
    <!doctype html>
    <html lang="en">
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width">
    <title>Player</title>
    <style>
      body { margin: 0; background: #000; color: #ccc; font: 16px sans-serif }
      video { display: block; width: 100vw; height: 100vh }
      p { position: absolute; margin: 2em }
    </style>
    <p id="problem"></p>
    <video controls autoplay playsinline></video>
    <script>
      const path = decodeURIComponent(location.hash.slice(1))
      const video = document.querySelector("video")
      const say = text => { document.getElementById("problem").textContent = text }
      video.onerror = () => say("This browser could not play the HLS stream. Open it in VLC or ffplay: " + video.src)
      if (path.startsWith("/media/")) video.src = path
      else say("Add the manifest's path to this page's URL: " + location.pathname + "#/media/...")
    </script>

    """
}

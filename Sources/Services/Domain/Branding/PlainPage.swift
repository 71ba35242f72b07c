// A page without scripts, for a viewer who has followed a link.

import Base
import Web

extension Brand {
  /// A part of a plain page. Both texts are plain.
  public static func section(_ heading: String, _ text: String) -> String {
    "<h1>\(heading.escapedForMarkup)</h1><p>\(text.escapedForMarkup)</p>"
  }

  /// - Parameter content: HTML.
  public func plainPage(_ content: String, _ t: Translator, status: Int = 200) -> WebResponse {
    var response = WebResponse(
      brandedPage: """
        <!doctype html><html \(t.htmlAttributes)><meta name=viewport content="width=device-width,initial-scale=1">
        <title>\(identity.name.escapedForMarkup)</title>
        <style>main{max-width:42rem;margin:3rem auto;padding:0 1.5rem;font:15px/1.55 system-ui,sans-serif}
        label{display:block;margin:.4rem 0}
        button{padding:.7rem 1.4rem;border:0;border-radius:8px;font:inherit;font-weight:600;cursor:pointer;
        background:\(identity.palette.accent.hex);color:\(identity.palette.onAccent.hex)}</style>
        <main>\(identity.letterhead)\(content)</main>
        """)
    response.head.status = status
    return response
  }
}

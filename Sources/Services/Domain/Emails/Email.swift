// What an email says, and its two forms: plain text, and HTML in the operator's colours.

import Base
import Branding

/// All of its texts are plain, and already translated.
public struct Email {
  public struct Link {
    let label: String
    let url: String

    public init(_ label: String, url: String) {
      self.label = label
      self.url = url
    }
  }

  let subject: String
  let body: String
  public var link: Link?
  /// What the text form has in place of the link's button. Without a link, the HTML has it too.
  public var instructions: String?
  public var footer: String?
  public var footerLink: Link?

  public init(subject: String, body: String) {
    self.subject = subject
    self.body = body
  }

  var text: String {
    [body, instructions, footer, footerLink.map { "\($0.label): \($0.url)" }].compactMap(\.self).joined(
      separator: "\n\n") + "\n"
  }

  /// Tables and inline styles, which is what mail clients agree on.
  func html(_ identity: Identity, site: String, _ translator: Translator) -> String {
    let palette = identity.palette
    var mark = identity.name.escapedForMarkup
    if let path = identity.logoPath, !site.isEmpty {
      let style = "max-width:100%;object-fit:contain;vertical-align:middle"
      mark = #"<img src="\#((site + path).escapedForMarkup)" alt="\#(mark)" height="40" style="\#(style)">"#
    }
    let button = link.map {
      """
      <p style="margin:24px 0"><a href="\($0.url.escapedForMarkup)"
      style="display:inline-block;padding:12px 24px;border-radius:8px;font-weight:bold;text-decoration:none;
      background:\(palette.accent.hex);color:\(palette.onAccent.hex)">\($0.label.escapedForMarkup)</a></p>
      """
    }
    let smallLink = footerLink.map {
      #"<p><a href="\#($0.url.escapedForMarkup)" style="color:inherit">\#($0.label.escapedForMarkup)</a></p>"#
    }
    return """
      <!doctype html>
      <html lang="\(translator.language.escapedForMarkup)"><head><meta charset="utf-8">
      <meta name="viewport" content="width=device-width"><title>\(subject.escapedForMarkup)</title></head>
      <body style="margin:0;padding:16px;background:#f2f2f4">
      <table role="presentation" dir="\(translator.isRightToLeft ? "rtl" : "ltr")" align="center" width="100%"
      cellspacing="0" style="max-width:560px;font:16px/1.5 Helvetica,Arial,sans-serif;word-break:break-word">
      <tr><td style="padding:20px 28px;border-radius:12px 12px 0 0;font-size:22px;font-weight:bold;
      background:\(palette.background.hex);color:\(palette.text.hex)">\(mark)</td></tr>
      <tr><td style="padding:28px 28px 12px;border-radius:0 0 12px 12px;background:#ffffff;color:#1c1c20">
      <h1 style="margin:0;font-size:22px;line-height:1.3">\(subject.escapedForMarkup)</h1>
      \(Self.paragraphs(body))
      \(button ?? Self.paragraphs(instructions))
      <div style="font-size:14px;color:#5c5c66">\(Self.paragraphs(footer))\(smallLink ?? "")</div>
      </td></tr></table></body></html>
      """
  }

  private static func paragraphs(_ text: String?) -> String {
    (text ?? "").split(separator: "\n").map { "<p>\(String($0).escapedForMarkup)</p>" }.joined(separator: "\n")
  }
}

// A page that is readable without JavaScript. `Pages` puts the header, the footer and the styles around it.

import Base

public struct PublicPage: Sendable {
  /// Plain text, without the service's name.
  public let title: String
  /// HTML, in which `{assets}` is the folder of the web app's files.
  public let head: String
  /// HTML for the `main` element.
  public let body: String
  public let language: String
  public let status: Int

  public init(title: String, head: String, body: String, language: String, status: Int = 200) {
    self.title = title
    self.head = head
    self.body = body
    self.language = language
    self.status = status
  }
}

public enum HTML {
  /// As `escapedForMarkup`, and safe in a text that has placeholders.
  public static func escape(_ text: String) -> String {
    text.escapedForMarkup.unicodeScalars.split(separator: "{", omittingEmptySubsequences: false).map { String($0) }
      .joined(separator: "&#123;")
  }
}

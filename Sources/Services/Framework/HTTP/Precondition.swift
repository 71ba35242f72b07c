// Conditional requests (RFC 9110 section 13): whether a representation is the one that the client means, or has.
// There are no dates of change here, so If-Modified-Since and If-Unmodified-Since say nothing (sections 13.1.3 and 4).

/// What a request's conditions come to.
public enum Precondition: Equatable, Sendable {
  /// Answer as if there were none.
  case holds
  /// The client has it: 304.
  case notModified
  /// It means another: 412.
  case failed

  /// - Parameter tag: the representation's strong entity tag with its quotes; nil where there is none.
  public init(_ head: RequestHead, tag: String?) {
    let wanted = Self.tags(head, "if-match")
    let known = Self.tags(head, "if-none-match")
    if !wanted.isEmpty, tag == nil || !wanted.contains(where: { $0 == "*" || $0 == tag }) {
      self = .failed
    } else if let tag, known.contains(where: { $0 == "*" || $0 == tag || $0 == "W/" + tag }) {
      self = head.method == .get || head.method == .head ? .notModified : .failed
    } else {
      self = .holds
    }
  }

  /// The members of a field's list, over all its lines.
  private static func tags(_ head: RequestHead, _ name: String) -> [String] {
    head.values(of: name).flatMap { $0.split(separator: ",") }.map { text in
      String(text.drop { $0 == " " || $0 == "\t" }.prefix { $0 != " " && $0 != "\t" })
    }
  }
}

// What a client says of its request besides the request itself.

import Base
import HTTP
import Sessions

/// The trace that a request is part of (W3C Trace Context).
struct TraceParent: Equatable {
  /// 32 hexadecimal digits.
  var id: String
  /// Whether its maker writes this one down.
  var isSampled: Bool
  /// The header without any other text that a client has added; nil if a part of it is malformed.
  var text: String?

  /// Nil where there is none that can be read.
  init?(_ head: RequestHead) {
    guard let text = head.value(of: "traceparent") else { return nil }
    let parts = text.split(separator: "-", omittingEmptySubsequences: false)
    guard parts.count >= 4, parts[0] != "ff", let trace = Hex.decode(parts[1]), trace.count == 16,
      trace.contains(where: { $0 > 0 })
    else { return nil }
    id = Hex.encode(trace)
    isSampled = (Hex.decode(parts[3])?.first ?? 0) & 1 == 1
    let known = parts.prefix(4)
    if known.map({ Hex.decode($0)?.count ?? 0 }) == [1, 16, 8, 1] { self.text = known.joined(separator: "-") }
  }
}

extension RequestHead {
  /// How long the client waits for its answer: `Prefer: wait=5` (RFC 7240, section 4.3).
  var preferredWaitSeconds: Int? {
    let preferences = values(of: "prefer").flatMap { $0.split(separator: ",") }
    for preference in preferences {
      let parts = preference.filter { $0 != " " }.split(separator: "=")
      if parts.count == 2, parts[0].lowercased() == "wait", let seconds = Int(parts[1]), seconds > 0 { return seconds }
    }
    return nil
  }
}

extension ServedLevel {
  /// An item with a date as its parameter (RFC 9651): `strong`, `quorum`, `one; as-of=@1766404800`.
  var text: String {
    switch self {
    case .strong: "strong"
    case .quorum: "quorum"
    case .one(let seconds): seconds.map { "one; as-of=@\($0)" } ?? "one"
    }
  }
}

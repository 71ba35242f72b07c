// Content negotiation by Accept-Encoding (RFC 9110 section 12.5.3).

extension RequestHead {
  /// Whether the client lists gzip, or else `*`, with a weight above zero.
  public var acceptsGzip: Bool {
    let values = values(of: "accept-encoding")
    // What browsers send.
    if values.first?.utf8.starts(with: "gzip,".utf8) == true { return true }
    let codings = values.flatMap { $0.split(separator: ",") }.map { member in
      member.lowercased().filter { !$0.isWhitespace }.split(separator: ";")
    }
    let match = codings.first { $0.first == "gzip" } ?? codings.first { $0.first == "*" }
    guard let match else { return false }
    guard let weight = match.first(where: { $0.hasPrefix("q=") }) else { return true }
    return (Double(weight.dropFirst(2)) ?? 0) > 0
  }
}

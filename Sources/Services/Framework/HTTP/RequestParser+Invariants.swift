// What holds of the HTTP parser between two pieces.

import Base

extension RequestParser {
  public func checkInvariants() throws(BrokenInvariant) {
    let isInOrder = 0 <= start && start <= searched && searched <= buffer.count
    try mustHold(isInOrder, "taken \(start), searched \(searched) of \(buffer.count) bytes in \(state)")
    switch state {
    case .requestLine, .fixedBody, .chunkSize, .chunkDataEnd, .end: break
    case .fields(let parser): try parser.checkInvariants()
    case .chunkData(let remaining):
      let isWithin = remaining > 0 && bodyBytes <= maxBodyBytes && remaining <= maxBodyBytes - bodyBytes
      try mustHold(isWithin, "\(remaining) bytes behind \(bodyBytes), over \(maxBodyBytes)")
    case .trailers(let bytesTaken):
      // The last line's end is not counted before it is taken.
      try mustHold(bytesTaken <= limits.maxTrailerBytes + 2, "\(bytesTaken) bytes of trailers")
    case .refused: try mustHold(buffer.isEmpty, "\(buffer.count) bytes are kept behind a refusal")
    }
  }
}

extension HeadParser {
  func checkInvariants() throws(BrokenInvariant) {
    guard let head else { throw BrokenInvariant("header fields before a request line") }
    let isWithin = bytesTaken <= limits.maxHeaderBytes && head.fields.count <= limits.maxHeaderCount
    try mustHold(isWithin, "\(head.fields.count) fields of \(bytesTaken) bytes")
  }
}

import Base
import Data
import Testing

@testable import Metadata

@Suite struct SchemaOutcomeTests {
  static let outcomes: [SchemaOutcome] = [
    .changed, .unchanged, .undecided, .noLeader(nil), .noLeader(UUID(high: 1, low: 2)), .overloaded(waiting: 1024),
    .failed("no"),
    .conflict(SchemaConflict(.tableExists)),
    .conflict(SchemaConflict(.newNameExists, column: "a", other: "b")),
  ]

  @Test(arguments: outcomes)
  func reachesWhoAskedAsItWas(outcome: SchemaOutcome) throws {
    var writer = ByteWriter()
    outcome.encode(to: &writer)
    let bytes = writer.take()
    func decode(_ bytes: [UInt8]) throws(DecodeError) -> SchemaOutcome {
      try bytes.withReader { (reader: inout ByteReader) throws(DecodeError) in try SchemaOutcome(from: &reader) }
    }
    #expect(try decode(bytes) == outcome)
    for length in 0..<bytes.count {
      #expect(throws: DecodeError.self) { try decode(Array(bytes[..<length])) }
    }
  }
}

// Where a list goes on, as clients hand it back. It is no secret and grants nothing: its checksum only tells one that
// was cut off, or belongs to another list.

import Base
import Codec
import Crypto

/// The cursors of one list.
public struct Cursors {
  public static let field = RouteField("cursor", .string, isRequired: false, "The next_cursor of the previous page.")
  public static let refusal = Problem(
    400, "cursor", "Invalid cursor",
    "Use the next_cursor of the previous page with the same query, or start again without a cursor.", pointer: "/cursor"
  )
  private static let maxOffset = 100_000

  private let list: String

  /// - Parameter list: names it, with all that decides what is in it.
  public init(of list: String) { self.list = list }

  /// The member `next_cursor`, for JSON that is already written; none without a place.
  public func next(_ place: String?) -> [JSON.Member] {
    cursor(at: place).map { [JSON.Member("next_cursor", .string($0))] } ?? []
  }

  public func cursor(at place: String?) -> String? {
    guard let bytes = place.map({ Array($0.utf8) }) else { return nil }
    return Base64URL.encode(checksum(bytes[...]) + bytes)
  }

  /// The place that a query's `cursor` was made of; nil where it has none.
  public func place(_ query: RequestValue) throws(Problem) -> String? {
    guard let text = try query.optional("cursor")?.text(maxBytes: 1024) else { return nil }
    guard let bytes = Base64URL.decode(text.utf8), bytes.starts(with: checksum(bytes.dropFirst(4))) else {
      throw Self.refusal
    }
    return String(decoding: bytes.dropFirst(4), as: UTF8.self)
  }

  /// The same where places are numbers of items; 0 without a cursor.
  public func offset(_ query: RequestValue) throws(Problem) -> Int {
    guard let offset = Int(try place(query) ?? "0"), (0...Self.maxOffset).contains(offset) else { throw Self.refusal }
    return offset
  }

  private func checksum(_ place: ArraySlice<UInt8>) -> [UInt8] {
    var writer = ByteWriter()
    writer.uint32(CRC32.checksum(Array(list.utf8) + place))
    return writer.take()
  }
}

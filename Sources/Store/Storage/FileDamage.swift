// Something that is wrong with one of a store's files, and what it costs to go on without it.

public struct FileDamage: Equatable, Sendable, CustomStringConvertible {
  /// What mending it takes away.
  public enum Loss: Equatable, Sendable {
    /// Nothing that was synced.
    case nothing
    /// The last writes, from one on that was not synced.
    case lastWrites
    /// What lies between two keys, both included.
    case keys(first: [UInt8], last: [UInt8])
    /// Anything; and what was overwritten may be back.
    case unknown
  }

  public var path: String
  /// The rest of a sentence that begins with the path.
  public var what: String
  /// Where it begins, and how many bytes cannot be kept.
  public var offset: UInt64
  public var bytes: UInt64
  public var loss: Loss

  /// False for what any crash may leave, and the store mends when it is opened.
  public var needsSalvage: Bool { loss != .nothing || path.hasSuffix("/CURRENT") }

  public var description: String { "\(path) \(what)" + (offset > 0 ? ", at byte \(offset)" : "") }
}

// How a command fails.

/// A command that could not do its work: one sentence, and an exit status.
public struct CommandFailure: Error, CustomStringConvertible {
  public var message: String
  public var status: Int32 = 1
  /// Where a node has refused: the last part of its problem's type.
  public var problem: String?

  public init(_ message: String, status: Int32 = 1, problem: String? = nil) {
    self.message = message
    self.status = status
    self.problem = problem
  }

  public var description: String { message }
}

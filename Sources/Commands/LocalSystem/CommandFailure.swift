// How a command fails.

/// A command that could not do its work: one sentence, and an exit status.
public struct CommandFailure: Error, CustomStringConvertible {
  public var message: String
  public var status: Int32 = 1
  /// Where a node has refused: the last part of its problem's type.
  public var problem: String?
  /// How long that node asked the client to wait.
  public var retryAfter: Duration?

  public init(_ message: String, status: Int32 = 1, problem: String? = nil, retryAfter: Duration? = nil) {
    self.message = message
    self.status = status
    self.problem = problem
    self.retryAfter = retryAfter
  }

  public var description: String { message }
}

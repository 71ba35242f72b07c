// The one place that writes to standard output and standard error. Control characters in titles, file names and other
// data are escaped here, so no caller has to.

import Glibc
import LocalSystem
import Synchronization
import Text

/// Text that is safe for a terminal. Only a string literal can hold an escape sequence; what it interpolates is data.
public struct TerminalText: ExpressibleByStringInterpolation {
  public struct StringInterpolation: StringInterpolationProtocol {
    fileprivate var safe = ""

    public init(literalCapacity: Int, interpolationCount: Int) {}
    public mutating func appendLiteral(_ literal: StaticString) { safe += literal.description }
    public mutating func appendInterpolation(_ value: some Any) { safe += String(describing: value).escapingControls }
  }

  let safe: String

  init(_ data: String) { safe = data.escapingControls }
  public init(stringLiteral literal: StaticString) { safe = literal.description }
  public init(stringInterpolation: StringInterpolation) { safe = stringInterpolation.safe }
}

public enum Console {
  private static let outputError = Atomic<Int32>(0)

  /// Why some of standard output was lost. A reader that has gone away, such as `head`, is no failure.
  public static var outputFailure: String? {
    let number = outputError.load(ordering: .relaxed)
    return number == 0 || number == EPIPE ? nil : Files.reason(number)
  }

  /// Keeps the next file or socket from taking the place of a closed standard stream. Writing to it still fails.
  public static func reserveDescriptors() {
    for descriptor in STDIN_FILENO...STDERR_FILENO where fcntl(descriptor, F_GETFD) < 0 {
      _ = unsafe open("/dev/null", O_RDONLY)
    }
  }

  /// Whether standard output is a terminal: progress is redrawn there, and printed line by line elsewhere.
  public static var isTerminal: Bool { isatty(STDOUT_FILENO) == 1 }
  public static var isErrorTerminal: Bool { isatty(STDERR_FILENO) == 1 }

  /// Writes at once, without waiting for a line end.
  public static func out(_ text: TerminalText) { put(text, to: STDOUT_FILENO) }
  public static func error(_ text: TerminalText) { put(text, to: STDERR_FILENO) }

  public static func line(_ data: String) { out(data + "\n") }

  /// One line on standard error.
  public static func complain(_ message: String) { error("marquee: \(message)\n") }

  // A literal must go to the functions above, although its default type is `String`.
  @_disfavoredOverload public static func out(_ data: String) { out(TerminalText(data)) }
  @_disfavoredOverload public static func error(_ data: String) { error(TerminalText(data)) }

  /// Sends to standard error what `body` writes to standard output.
  public static func divertingOutput<Value>(_ body: () throws -> Value) rethrows -> Value {
    let output = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)
    dup2(STDERR_FILENO, STDOUT_FILENO)
    defer {
      dup2(output, STDOUT_FILENO)
      close(output)
    }
    return try body()
  }

  /// The first line of standard input, without its end; not shown where it is typed. Nil where it is too long.
  static func secretLine(prompt: String, maxBytes: Int) -> [UInt8]? {
    var before = termios()
    let isTyped = unsafe tcgetattr(STDIN_FILENO, &before) == 0
    if isTyped {
      error(prompt)
      var silent = before
      silent.c_lflag &= ~tcflag_t(ECHO)
      unsafe tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent)
    }
    defer {
      if isTyped {
        unsafe tcsetattr(STDIN_FILENO, TCSAFLUSH, &before)
        error("\n")
      }
    }
    var line: [UInt8] = []
    var byte: UInt8 = 0
    while unsafe read(STDIN_FILENO, &byte, 1) == 1, byte != 0x0A {
      line.append(byte)
      if line.count > maxBytes { return nil }
    }
    if line.last == 0x0D { line.removeLast() }
    return line
  }

  private static func put(_ text: TerminalText, to descriptor: Int32) {
    guard let number = Files.writeAll(text.safe, to: descriptor), descriptor == STDOUT_FILENO else { return }
    outputError.store(number, ordering: .relaxed)
  }
}

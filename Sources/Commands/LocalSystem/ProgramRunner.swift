// Runs other programs (pip, openssl) for a command that must clean up after itself. SIGINT, SIGTERM and SIGHUP kill
// the running program and become an error, so the command's `defer` blocks run.

import Base
import World

public final class ProgramRunner {
  public struct Outcome {
    public var status: ProcessStatus
    /// Standard output and standard error, up to `maxOutputBytes`.
    public var lines: [String]

    public func mentions(_ text: String) -> Bool { lines.contains { $0.contains(text) } }

    /// The last line that has text, made safe for a terminal; else the exit status.
    public var lastLine: String {
      guard let line = lines.last(where: { !$0.allSatisfy(\.isWhitespace) }) else { return "\(status)" }
      return String(decoding: line.utf8.prefix(300).map { (0x20..<0x7F).contains($0) ? $0 : 0x3F }, as: UTF8.self)
    }
  }

  private static let maxOutputBytes = 1 << 20

  private let world: World
  private var child: (any ChildProcess)?
  private var isInterrupted = false

  private init(world: World) { self.world = world }

  public static func with(_ body: @escaping (ProgramRunner) async throws -> Void) throws {
    var current: ProgramRunner?
    let interrupt = {
      current?.isInterrupted = true
      current?.child?.kill()
    }
    try RealLoop.run(onSignal: interrupt) { world in
      let runner = ProgramRunner(world: world)
      current = runner
      try await body(runner)
    }
  }

  /// - Parameter remedy: what to say if the program is missing.
  public func run(_ command: ProcessCommand, ifMissing remedy: String) async throws -> Outcome {
    var lines: [String] = []
    var bytes = 0
    let result: Result<ProcessStatus, ProcessFailure> = await suspend { resume in
      do throws(ProcessFailure) {
        child = try world.processes.spawn(command) { _, line in
          bytes += line.utf8.count + 1
          if bytes <= Self.maxOutputBytes { lines.append(line) }
        } exited: {
          resume(.success($0))
        }
      } catch {
        resume(.failure(error))
      }
    }
    child = nil
    if isInterrupted { throw CommandFailure("interrupted. Nothing was changed.") }
    if case .failure(.notExecutable) = result { throw CommandFailure(remedy) }
    return Outcome(status: try result.get(), lines: lines)
  }
}

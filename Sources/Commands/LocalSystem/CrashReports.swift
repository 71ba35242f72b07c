// The reports that crashes leave in a node's data directory, or in an edge's cache directory. `CCrash` writes them.

import Base
import CCrash
import Glibc

public struct CrashReports {
  /// The event of a report's first line, and that of the others.
  public static let crashEvent = "crashed"
  public static let stackEvent = "stack"
  private static let prefix = "crash-"
  private static let suffix = ".log"
  private static let maxReports = 10

  private let folder: String

  public init(in folder: String) { self.folder = folder }

  /// From now on, a crash of this process is reported on standard error.
  public static func install() { unsafe crash_install(Release.version, Release.commit) }

  /// Has a crash of this process saved here too, and deletes the oldest reports.
  public func saveHere(asJSON: Bool) {
    for path in paths.dropLast(Self.maxReports) { Files.remove(path) }
    unsafe crash_save_reports("\(folder)/\(Self.prefix)", asJSON)
  }

  /// The oldest comes first.
  public var paths: [String] { times.map { "\(folder)/\(Self.name(at: $0))" } }

  /// Since 1970; 0 if there is no report. It comes from the file's name, because a full disk leaves the file empty.
  /// - Parameter now: a later report was dated by a wrong clock, and must not hide the others.
  public func lastSeconds(upTo now: Int64) -> Int64 { Int64(times.last { $0 <= now } ?? 0) }

  private var times: [UInt32] {
    Files.names(in: folder).compactMap { name in
      UInt32(name.dropFirst(Self.prefix.count).dropLast(Self.suffix.count)).flatMap {
        Self.name(at: $0) == name && Files.type(of: "\(folder)/\(name)") == S_IFREG ? $0 : nil
      }
    }.sorted()
  }

  private static func name(at seconds: UInt32) -> String { "\(prefix)\(seconds)\(suffix)" }
}

// A backup target without files, for services that restore only rows.

import Web
import World

public final class NoFiles: FileArchive {
  public init() {}
  public func includes(_ name: String) -> Bool { false }
  public func keep(_ name: String) -> Bool { false }
  public func add(_ name: String, from file: any DiskFile) { preconditionFailure("\(name) was added") }
  public func warn(_ text: String) { preconditionFailure(text) }
  public func get(_ name: String, to path: String) -> Bool { false }
}

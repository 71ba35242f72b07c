// A source that stays where it is, instead of being uploaded. No single node has it, so its job outlasts any node.

struct StoredSource: Hashable, Sendable {
  enum Location: Hashable, Sendable {
    /// An object's key in the media bucket.
    case bucket(String)
    /// An absolute path below a folder that all nodes have mounted.
    case folder(String)
    /// The title's own published video.
    case published
  }

  var location: Location
  /// When the job was created: the object's ETag, or the file's size and modification time. Old jobs lack it.
  var version: String?

  var key: String? { if case .bucket(let key) = location { key } else { nil } }
  var path: String? { if case .folder(let path) = location { path } else { nil } }
}

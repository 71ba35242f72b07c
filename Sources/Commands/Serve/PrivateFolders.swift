// The folders that systemd's PrivateTmp= gives a service, and deletes when the service stops.

import LocalSystem

struct PrivateFolders: Sendable {
  private struct Mount {
    var point: Substring
    var isPrivate: Bool
  }

  private let mounts: [Mount]

  /// - Parameter mountInfo: the text of /proc/PID/mountinfo, whose fields 4 and 5 are a mount's source and target.
  init(mountInfo: String) {
    mounts = mountInfo.split(separator: "\n").map { $0.split(separator: " ") }.filter { $0.count > 4 }.map {
      Mount(point: $0[4], isPrivate: $0[3].contains("/systemd-private-"))
    }
  }

  var isEmpty: Bool { !mounts.contains(where: \.isPrivate) }

  /// The private folder that has this absolute path, which need not exist. Blocks while it resolves symbolic links.
  func folder(containing path: String) -> String? {
    let resolved = Self.resolved(path) + "/"
    // A later mount covers an earlier one.
    guard let mount = mounts.last(where: { resolved.hasPrefix($0.point + "/") }), mount.isPrivate else { return nil }
    return String(mount.point)
  }

  private static func resolved(_ path: String) -> String {
    if let real = Files.resolved(path) { return real }
    guard let slash = path.lastIndex(of: "/"), slash != path.startIndex else { return path }
    return resolved(String(path[..<slash])) + path[slash...]
  }
}

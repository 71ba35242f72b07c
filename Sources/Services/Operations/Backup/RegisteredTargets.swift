// Looks after the targets that get this cluster's erasures, other than that of continuous backup. A clone inherits
// their list from its original.

import Archive
import Base
import Web

/// Loop-bound.
struct RegisteredTargets {
  let context: BackupContext

  /// A registered target may also be another name for that of continuous backup.
  private func isFromOriginal(_ object: LogObject) -> Bool {
    object.hostID == context.host.hostID && object.namedHistory != nil && context.histories?.hasShipped(object) != true
  }

  /// Those that belong to another cluster, such as the one that this cluster was restored from.
  func unadopted() async throws -> [TargetAddress] {
    let addresses = try await context.erasures.recipients().compactMap { try? TargetAddress($0) }
    let owners = try await context.world.spawner.map(addresses, atOnce: BackupTarget.maxRequests) { address in
      (try? await context.open(address, for: .addingErasures).cluster) ?? context.clusterID
    }
    return zip(addresses, owners).filter { $1 != context.clusterID }.map(\.0)
  }

  /// Forgets them all if the original turns out to write to one. Otherwise it claims those of an earlier release.
  func review() async throws {
    let addresses = try await context.erasures.targets(maxAge: ErasureOutbox.maxPollAge)
      .compactMap { try? TargetAddress($0) }.filter {
        $0 != context.histories?.address
      }
    var unclaimed: [TargetAddress] = []
    for address in addresses {
      guard let target = try? await context.open(address, for: .addingErasures), target.cluster == context.clusterID,
        let shipped = try? await target.lastLogObjects(since: max(context.startSeconds + 1, context.recentSeconds))
      else { continue }
      if shipped.contains(where: isFromOriginal) {
        context.host.log.warning(
          "this cluster is a clone, and forgets its original's backup targets", ["seen_in": "\(address)"])
        // The evidence goes last.
        for inherited in addresses.filter({ $0 != address }) + [address] {
          try await context.erasures.unregister(inherited)
        }
        return
      }
      if target.secretCheck == nil { unclaimed.append(address) }
    }
    for address in unclaimed {
      try? await context.open(address).claim(secretCheck: context.secretCheck, converts: false)
    }
  }
}

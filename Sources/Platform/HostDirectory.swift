// The cluster's members, as the services that handle media ask for them.

import Base
import Encoding
import Media
import Web

final class HostDirectory: EncodingDirectory {
  private let host: any ServiceHost

  init(_ host: any ServiceHost) { self.host = host }

  var replicationFactor: Int { host.replicationFactor }
  var isRestoring: Bool { host.isRestoring }
  var isClockWrong: Bool { host.liveAddress(of: host.hostID) == nil }

  func members() -> [MediaNode] {
    host.members.map {
      MediaNode(
        hostID: $0.hostID.description, httpAddress: $0.httpAddress, isLive: $0.takesWork, isLeaving: $0.isLeaving,
        datacenter: $0.datacenter, rack: $0.rack)
    }
  }

  func liveAddress(ofNode hostID: String) -> String? { UUID(hostID).flatMap(host.liveAddress) }
  func origin(at address: String) -> String? { host.mediaOrigin(at: address) }
  func isFirstLiveReplica(ofPartition partitionKey: [UInt8]) -> Bool { host.owns(partitionKey) }
}

// Where drivers reach each member, and where nodes fetch its media. Members announce both with their vitals.

import Base
import Gossip
import Ring
import World

/// Loop-bound.
final class MemberEndpoints {
  private let listen: Configuration.Listen
  private let localHostID: UUID
  private let wire: any Wire
  private var announced: [UUID: Vitals.Endpoints] = [:]

  init(listen: Configuration.Listen, localHostID: UUID, wire: any Wire) {
    self.listen = listen
    self.localHostID = localHostID
    self.wire = wire
  }

  var local: Vitals.Endpoints {
    let address = wire.addresses(of: listen.driverAddress ?? listen.address).first ?? ""
    return Vitals.Endpoints(driverAddress: address == listen.address ? "" : address, mediaPort: listen.media?.port ?? 0)
  }

  /// - Returns: whether drivers must be told of a new address.
  func take(_ endpoints: Vitals.Endpoints, from hostID: UUID) -> Bool {
    (announced.updateValue(endpoints, forKey: hostID)?.driverAddress ?? "") != endpoints.driverAddress
  }

  func forget(_ hostID: UUID) { announced[hostID] = nil }

  /// The native protocol has no place for a host name.
  func ipAddress(of member: Member) -> String {
    wire.addresses(of: member.address).first ?? announced[member.hostID]?.driverAddress ?? ""
  }

  func driverAddress(of member: Member) -> String {
    let address = (member.hostID == localHostID ? local : announced[member.hostID])?.driverAddress ?? ""
    return address.isEmpty ? ipAddress(of: member) : address
  }

  /// Until a member has said otherwise it is taken to be set up like this node, so that nothing is sent unencrypted.
  func mediaOrigin(of member: Member) -> String {
    let port = announced[member.hostID]?.mediaPort ?? listen.media?.port ?? 0
    return port == 0
      ? "http://\(Endpoint(member.address, member.httpPort))" : "https://\(Endpoint(member.address, port))"
  }
}

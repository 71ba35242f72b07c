import Base
import Testing
import World

@testable import Node

@Suite struct SecurityReviewTests {
  private func states(_ change: (inout Configuration) -> Void) -> [SecurityReview.State] {
    let listen = Configuration.Listen(
      address: "10.0.0.1", cqlPort: 9042, httpPort: 8080, internodePort: 7000, adminPort: 10000)
    var configuration = Configuration(
      clusterName: "film", dataDirectory: "/d", mediaDirectory: "/m", listen: listen, seeds: [])
    change(&configuration)
    let review = SecurityReview(configuration, services: [])
    #expect(SecurityReview(review.json) == review)
    #expect(review.findings.allSatisfy { ($0.state == .good) == $0.remedy.isEmpty })
    return review.findings.map(\.state)
  }

  @Test func eachDoorIsJudgedByWhatItAsksFor() {
    let tls = WireSecurity.tls(TLSSettings(certificateFile: "c", privateKeyFile: "k", authorityFile: "a"))
    #expect(states { _ in } == [.open, .look, .open, .look])
    #expect(states { $0.listen.cql.host = "127.0.0.1" } == [.good, .look, .open, .look])
    #expect(states { $0.authentication = .password } == [.look, .look, .open, .look])
    #expect(states { $0.clientSecurity = tls } == [.good, .look, .open, .look])
    #expect(states { $0.adminSecurity = tls } == [.open, .look, .open, .good])
    #expect(states { ($0.adminSecurity, $0.internodeSecurity) = (tls, tls) } == [.open, .look, .look, .good, .open])
    #expect(states { $0.clusterSecret = [1] } == [.open, .look, .look, .look])
    #expect(states { $0.internodeSecurity = tls } == [.open, .look, .look, .look])
    #expect(
      states { ($0.clientSecurity, $0.internodeSecurity) = (tls, tls) } == [.good, .look, .look, .look, .open])
  }
}

// What a configuration opens to other machines.

import Node
import Platform
import Testing
import Web
import World

@testable import Configure

private let tls = "client_encryption_options: {certificate: a.pem, private_key: a.key}\n"
private let nodeTLS = "server_encryption_options: {internode_encryption: all, certificate: b, private_key: b, ca: c}\n"

private func file(_ listen: String, _ more: String = "") throws -> ConfigurationFile {
  let text = "cluster_name: film\ndata_directory: data\ncluster_secret_file: secret\nlisten: {\(listen)}\n\(more)"
  return try ConfigurationReader.read(Array(text.utf8), path: "node.yaml")
}

private func node(_ listen: String, _ more: String = "") throws -> Configuration {
  try file(listen, more).resolved(folder: "/etc", secret: [])
}

@Suite struct ExposureTests {
  @Test(arguments: [
    "address: 10.0.0.1", "address: node1.example.org", "address: 127.0.0.1, http_address: 0.0.0.0",
    "address: 127.0.0.1, admin_address: '::'", "address: 127.0.0.1, internode_address: 10.0.0.1",
    "address: 127.0.0.1, public_url: 'https://tv.example.org'",
    "address: 127.0.0.1, public_url: 'http://localhost.example.org:8080'",
  ])
  func anExposedNodeWithholdsPlansAndCQL(listen: String) throws {
    #expect(try node(listen).services.withholdsPlans)
    #expect(try node(listen).listen.cql == Endpoint("127.0.0.1", 9042))
    for billing in ["free: true", "provider: test"] {
      #expect(try !node(listen, "billing: {\(billing)}\n").services.withholdsPlans)
    }
  }

  @Test(arguments: [
    "address: 127.0.0.2", "address: '::1'", "address: localhost",
    "address: 127.0.0.1, public_url: 'https://localhost:9443'", "address: 127.0.0.1, public_url: 'http://[::1]'",
  ])
  func loopbackStaysOpen(listen: String) throws {
    let node = try node(listen + ", https_port: 8443", tls)
    #expect(!node.services[Exposure.self].isExposed && !node.services.withholdsPlans)
    #expect(node.listen.cql.host == node.listen.address && node.listen.http.port == 8080)
  }

  @Test(arguments: [
    "allow_unauthenticated_cql: true\n", "authenticator: PasswordAuthenticator\ncredentials_file: users\n",
    "client_encryption_options: {enabled: true, certificate: a, private_key: a, ca: c, require_client_auth: true}\n",
  ])
  func aKeyOpensCQL(keys: String) throws {
    #expect(try node("address: 10.0.0.1", keys).listen.cql == Endpoint("10.0.0.1", 9042))
    #expect(try file("address: 127.0.0.1, cql_address: 0.0.0.0", keys).isExposed)
  }

  @Test(arguments: [
    "", "client_encryption_options: {enabled: true, certificate: a, private_key: a}\n",
    "client_encryption_options: {ca: c, require_client_auth: true}\n",
  ])
  func anAddressAloneDoesNotOpenCQL(keys: String) throws {
    let listen = try node("address: 127.0.0.3, cql_address: 0.0.0.0", keys).listen
    #expect(listen.cql == Endpoint("127.0.0.3", 9042) && listen.closedCQL == Endpoint("0.0.0.0", 9042))
  }

  @Test func aMachinesNodesGetALoopbackAddressEach() throws {
    let machine = try file("address: 10.0.0.1", "host_addresses: [10.0.0.1, 10.0.0.11]\n")
    let nodes = try machine.hostAddresses.map { try machine.ofNode(at: $0).resolved(folder: "/etc", secret: []) }
    #expect(nodes.map(\.listen.cql.host) == ["127.0.0.1", "127.0.0.2"])
  }

  @Test func plainHTTPClosesBesideHTTPSUnlessItIsNeeded() throws {
    func port(_ listen: String, _ more: String = "") throws -> UInt16 {
      try node("address: 10.0.0.1, https_port: 8443, media_port: 7001" + listen, tls + nodeTLS + more).listen.http.port
    }
    #expect(try port("") == 0)
    #expect(try port(", http_port: auto, public_url: 'https://tv.example.org'") == 0)
    #expect(try port(", http_port: 8080") == 8080)
    #expect(try port(", public_url: 'http://tv.example.org'") == 8080)
    #expect(try port("", "cdn: {provider: varnish}\n") == 8080)
    #expect(try node("address: 10.0.0.1").listen.http.port == 8080)
    #expect(try file("address: 10.0.0.1, https_port: 8443", tls).plainHTTPProblem?.contains("http_port: 8080") == true)
    #expect(try file("address: 10.0.0.1, https_port: 8443, http_port: 8080", tls).plainHTTPProblem == nil)
  }
}

// The configuration file: what it takes, what it refuses, and in which words.

import Encoding
import Node
import Testing
import Web
import World

@testable import CLI
@testable import Configure
@testable import LocalSystem
@testable import Serve

private func read(_ text: String) throws(ConfigurationFailure) -> ConfigurationFile {
  try ConfigurationReader.read(Array(text.utf8), path: "node.yaml")
}

/// The problems of a file that must not be taken, as `line: message`.
private func problems(_ text: String) -> [String] {
  do throws(ConfigurationFailure) {
    _ = try read(text)
    return []
  } catch {
    return error.problems.map { "\($0.line): \($0.message)" }
  }
}

/// What an address that others reach wants.
private let secret = "cluster_secret_file: secret\n"
private let openCQL = "allow_unauthenticated_cql: true\n"
private let least = "cluster_name: film\ndata_directory: data\nlisten:\n  address: 127.0.0.1\n"

@Suite struct ConfigurationTests {
  @Test(arguments: [("yes", 1), ("On", 1), ("TRUE", 1), ("no", 0), ("OFF", 0), ("false", 0)])
  func aFlagTakesYAMLsUsualWords(word: String, missingKeys: Int) {
    #expect(problems(least + "client_encryption_options: {enabled: \(word), certificate: a}\n").count == missingKeys)
  }

  @Test func theLeastFileHasTheDefaults() throws {
    let configuration = try read(least).resolved(folder: "/etc/marquee", secret: [1])
    #expect(configuration.clusterName == "film")
    #expect(configuration.dataDirectory == "/etc/marquee/data")
    #expect(configuration.mediaDirectory == "/etc/marquee/data/media")
    #expect(configuration.listen.cql == Endpoint("127.0.0.1", 9042))
    #expect(configuration.listen.admin == Endpoint("127.0.0.1", 10000))
    #expect(configuration.seeds == [Endpoint("127.0.0.1", 7000)])
    #expect(configuration.tokenCount == 16)
    #expect(configuration.durability == .group)
    #expect(configuration.storeOptions.database.writeBufferBytes == 32 << 20)
  }

  @Test func everyKeyIsWrittenAndReadBack() throws {
    var file = ConfigurationFile()
    file.values.clusterName = "a \"film\": \\ 1"
    file.values.dataDirectory = "/var/lib/marquee"
    file.address = "127.0.0.9"
    file.ports.cql = 19042
    file.seeds = ["127.0.0.9", "[::1]:7001"]
    file.hostAddresses = ["127.0.0.9", "::1"]
    file.ownAddresses = (cql: "0.0.0.0", http: "::", internode: "10.0.0.9", admin: "127.0.0.9")
    file.adminNames = ["node1.example"]
    file.mediaDirectory = "null"
    file.tokenSecretFile = "-secret"
    file.clusterSecretFile = "~"
    file.trustsWhoeverReachesInternode = true
    file.adminEncryption.authority = "ca.pem"
    file.logLevel = "warning"
    file.logFormat = "json"
    file.values.durability = .group
    file.values.tokenCount = 256
    file.values.memory.rowCacheBytes = 0
    file.values.services[EncodingSettings.self].threads = 3
    #expect(try read(file.rendered(heading: ["One", "", "two"])) == file)
  }

  @Test(arguments: [("", "10.0.0.1"), ("seeds: [10.0.0.9]\n", "10.0.0.9")])
  func aMachinesNodesHaveOneSeed(seeds: String, expected: String) throws {
    let file = try read(least + seeds + "host_addresses: [10.0.0.1, 10.0.0.2]\n" + secret)
    for address in file.hostAddresses {
      #expect(try file.ofNode(at: address).resolved(folder: "/etc", secret: []).seeds.map(\.host) == [expected])
    }
  }

  /// A machine's nodes share a file, and nothing else.
  @Test func oneNodeOfAMachineHasItsAddress() throws {
    let file = try read(least + "host_addresses: [10.0.0.1, 10.0.0.2]\nmedia_directory: /films\n" + secret + openCQL)
    let node = try file.ofNode(at: "10.0.0.2").resolved(folder: "/etc", secret: [])
    #expect(node.listen.cql == Endpoint("10.0.0.2", 9042))
    #expect(node.dataDirectory == "/etc/data/10.0.0.2" && node.mediaDirectory == "/films/10.0.0.2")
    #expect(throws: CommandFailure.self) { try file.ofNode(at: nil) }
    #expect(throws: CommandFailure.self) { try file.ofNode(at: "10.0.0.3") }
    #expect(try read(least).ofNode(at: nil) == read(least))
  }

  @Test func valuesAreTaken() throws {
    let text =
      least + "  cql_port: 19042\nseeds: [127.0.0.2, '127.0.0.3:7001']\ndurability: group\nnum_tokens: 4\n"
      + "memory:\n  block_cache_mib: 32\nmedia_directory: /srv/media\ntoken_secret_file: ~\n"
    let configuration = try read(text).resolved(folder: ".", secret: [])
    #expect(configuration.listen.cql.port == 19042)
    #expect(configuration.seeds == [Endpoint("127.0.0.2", 7000), Endpoint("127.0.0.3", 7001)])
    #expect(configuration.durability == .group)
    #expect(configuration.tokenCount == 4)
    #expect(configuration.memory.blockCacheBytes == 32 << 20)
    #expect(configuration.mediaDirectory == "/srv/media")
  }

  @Test func securityIsTaken() throws {
    let plain = try read(least).resolved(folder: "/etc", secret: [])
    #expect(plain.clientSecurity == .plain && plain.internodeSecurity == .plain && plain.authentication == .allowAll)
    let text =
      least + "authenticator: PasswordAuthenticator\ncredentials_file: users\n"
      + "client_encryption_options: {enabled: true, certificate: /a.pem, private_key: a.key, ca: ca.pem}\n"
      + "server_encryption_options: {internode_encryption: all, certificate: b.pem, private_key: b.key, ca: n.pem,"
      + " require_endpoint_verification: true}\n"
    let configuration = try read(text).resolved(folder: "/etc", secret: [])
    #expect(configuration.authentication == .password)
    #expect(configuration.credentialsFile == "/etc/users")
    // Without require_client_auth nobody is asked for a certificate.
    #expect(
      configuration.clientSecurity == .tls(TLSSettings(certificateFile: "/a.pem", privateKeyFile: "/etc/a.key")))
    #expect(
      configuration.internodeSecurity
        == .tls(
          TLSSettings(
            certificateFile: "/etc/b.pem", privateKeyFile: "/etc/b.key", authorityFile: "/etc/n.pem", checksHost: true))
    )
  }

  /// What is added to the least file, and what is said about it.
  static let refused: [(added: String, problem: String)] = [
    ("nun_tokens: 3\n", "5: unknown key nun_tokens (did you mean num_tokens?)"),
    ("cql_port: 3\n", "5: unknown key cql_port (did you mean listen.cql_port?)"),
    ("compaction_throughput: 3\n", "5: unknown key compaction_throughput"),
    ("limits:\n  fame_mib: 3\n", "6: unknown key limits.fame_mib (did you mean limits.frame_mib?)"),
    ("num_tokens: many\n", "5: num_tokens must be a whole number, not \"many\""),
    ("num_tokens: '3.5'\n", "5: num_tokens must be a whole number, not \"3.5\""),
    ("num_tokens: [3]\n", "5: num_tokens must be a whole number"),
    ("num_tokens: 0\n", "5: num_tokens must be from 1 to 256, not 0"),
    ("  cql_port: 70000\n", "5: listen.cql_port must be from 1 to 65535, not 70000"),
    ("durability: always\n", "5: durability must be one of periodic, group"),
    ("seeds: 127.0.0.1\n", "5: seeds must be a list, such as [127.0.0.1, 127.0.0.2]"),
    ("  admin_names: [a, []]\n", "5: listen.admin_names must be a list, such as [node1.example]"),
    (
      "seeds:\n  - 127.0.0.1\n  - []\n",
      "7: seeds must list IP addresses or host names, such as 127.0.0.1 or 127.0.0.1:7000"
    ),
    ("memory: 3\n", "5: memory is a section; put its keys on indented lines below it"),
    ("rack: {a: b}\n", "5: rack must be a string"),
    ("data_directory: other\n", "5: data_directory is already set on line 2"),
    ("rack: “a”\n", "5: YAML does not take “ as a quote; put the value in straight ones"),
    ("rack: &a b\n", "5: anchors (&) are not supported"),
    ("rack: *a\n", "5: aliases (*) are not supported"),
    ("rack: !!str a\n", "5: tags (!) are not supported"),
    ("---\nrack: a\n", "5: only one YAML document is allowed"),
    ("rack: [[[[[[[[[[1]]]]]]]]]]\n", "5: nested deeper than 8"),
    ("authenticator: Kerberos\n", "5: authenticator must be one of AllowAllAuthenticator, PasswordAuthenticator"),
    (
      "authenticator: PasswordAuthenticator\n",
      "5: credentials_file is required when authenticator is PasswordAuthenticator"
    ),
    ("client_encryption_options:\n  enabled: maybe\n", "6: client_encryption_options.enabled must be true or false"),
    (
      "client_encryption_options: {enabled: true, certificate: a}\n",
      "5: client_encryption_options.private_key is required when enabled is true"
    ),
    ("client_encryption_options: {optional: true}\n", "5: client_encryption_options.optional must be false"),
    (
      "client_encryption_options: {enabled: true, certificate: a, private_key: b, require_client_auth: true}\n",
      "5: client_encryption_options.ca is required when require_client_auth is true"
    ),
    (
      "server_encryption_options: {internode_encryption: dc}\n",
      "5: server_encryption_options.internode_encryption must be one of none, all"
    ),
    (
      "server_encryption_options: {internode_encryption: all, certificate: a, private_key: b}\n",
      "5: server_encryption_options.ca is required when internode_encryption is all"
    ),
  ]

  @Test(arguments: refused) func isRefused(_ row: (added: String, problem: String)) {
    #expect(problems(least + row.added) == [row.problem])
  }

  /// Drivers and the other nodes are told this address: it must be one that they can reach.
  @Test(arguments: ["0.0.0.0", "::", "0:0::0", "node1..example", "127.0.0.1:9042", "127.0.0"])
  func anAddressThatNobodyCanReachIsRefused(address: String) {
    let found = problems("cluster_name: film\ndata_directory: data\nlisten:\n  address: '\(address)'\n")
    #expect(found.count == 1 && found.allSatisfy { $0.hasPrefix("4: listen.address must be ") })
    let isEverywhere = address.allSatisfy { "0:.".contains($0) }
    #expect(found.allSatisfy { $0.contains("cql_address") } == isEverywhere)
    for key in ["seeds", "host_addresses"] where !address.contains("9042") {
      #expect(problems(least + "\(key): ['\(address)']\n").first?.hasPrefix("5: \(key) must list IP addresses") == true)
    }
  }

  /// Others are told the node's address, wherever its ports listen.
  @Test func aPortHasAnAddressOfItsOwn() throws {
    let file = try read(least + "  cql_address: 0.0.0.0\n  http_address: '::'\n  admin_address: 127.0.0.8\n" + openCQL)
    let configuration = try file.resolved(folder: "/etc", secret: [])
    #expect(configuration.listen.address == "127.0.0.1")
    #expect(configuration.listen.cql == Endpoint("0.0.0.0", 9042))
    #expect(configuration.listen.http == Endpoint("::", 8080))
    #expect(configuration.listen.internode == Endpoint("127.0.0.1", 7000))
    #expect(configuration.listen.admin == Endpoint("127.0.0.8", 10000))
    #expect(configuration.seeds == [Endpoint("127.0.0.1", 7000)])
    #expect(
      problems(least + "  admin_address: a/b\n") == [
        "5: listen.admin_address must be an IP address or a host name, not a/b"
      ])
    let several = try read(least + "  cql_address: 0.0.0.0\nhost_addresses: [10.0.0.1]\n" + secret)
    #expect(throws: CommandFailure.self) { try several.ofNode(at: "10.0.0.1") }
  }

  /// Where the internode port is open, nodes know a secret, or have certificates, or somebody says that he means it.
  @Test func anOpenInternodePortIsGuarded() throws {
    let open = "  internode_address: 10.0.0.1\n"
    #expect(problems(least + open).count == 1)
    #expect(problems(least + open).first?.hasPrefix("3: any client that reaches 10.0.0.1 could join") == true)
    #expect(problems(least + "host_addresses: [127.0.0.1, 10.0.0.2]\n").first?.contains("reaches 10.0.0.2") == true)
    for guardian in [secret, "trust_whoever_reaches_the_internode_port: true\n"] {
      #expect(problems(least + open + guardian).isEmpty)
    }
    #expect(problems(least + "host_addresses: [127.0.0.1, 127.0.0.2]\n").isEmpty)
  }

  @Test func repairAndTombstoneKeysAreRead() throws {
    let keys = """
      recovery: {auto_repair_enabled: false, repair_interval_seconds: 10}
      limits: {tombstone_warn_threshold: 5, tombstone_failure_threshold: 7}

      """
    let values = try read(least + keys).values
    #expect(!values.recovery.autoRepairEnabled && values.recovery.repairIntervalSeconds == 10)
    #expect(values.limits.tombstoneWarnThreshold == 5 && values.limits.tombstoneFailureThreshold == 7)
    #expect(problems(least + "recovery: {repair_interval_seconds: 9}\n").count == 1)
  }

  @Test func missingKeysAreNamed() {
    #expect(
      problems("listen:\n  cql_port: 1\n") == [
        "1: the key listen.address is missing", "1: the key cluster_name is missing",
        "1: the key data_directory is missing",
      ])
    #expect(problems("cluster_name: a\ndata_directory: b\n") == ["1: the key listen.address is missing"])
    #expect(
      problems("cluster_name: ''\ndata_directory: b\nlisten: {address: '::1'}\n") == ["1: cluster_name is empty"])
  }

  @Test func filesAreReadAsEditorsSaveThem() throws {
    let text = "# für Zoë\n" + least + "rack: Cinéma\n"
    let windows = text.replacing("\n", with: "\r\n")
    let utf16 = windows.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    let latin1 = windows.unicodeScalars.map { UInt8($0.value) }
    for bytes in [[0xEF, 0xBB, 0xBF] + windows.utf8, [0xFF, 0xFE] + utf16, latin1] {
      #expect(try ConfigurationReader.read(bytes, path: "node.yaml") == read(text))
    }
    #expect(try read(least + "memory:\n  # block_cache_mib: 32\n") == read(least))
    #expect(try read(least + "canary: True\n") == read(least + "canary: true\n"))
    #expect(
      problems(least + "memory:\n\trow_cache_mib: 1\n") == ["6: YAML does not allow tabs here; indent with spaces"])
    #expect(problems("```yaml\n" + least) == ["1: remove the Markdown code fence (```)"])
    #expect(problems("rack:\u{A0}a\n" + least) == ["1: a no-break space follows the colon; type a normal one"])
    #expect(try read(least + "num_tokens: '3'\ncanary: 'true'\n") == read(least + "num_tokens: 3\ncanary: true\n"))
    #expect(problems(least + "rack: a\u{1B}\n") == ["5: control characters are not allowed"])
  }

  @Test func oversizeFilesAreRefusedAtTheLimit() {
    // The brackets are never closed: a reader that went on to the end would complain of that.
    #expect(problems("a: " + String(repeating: "[", count: 100_000)) == ["1: nested deeper than 8"])
    let keys = (0..<6000).map { "k\($0): 1\n" }
    #expect(problems(keys.joined()) == ["4999: more than the limit of 10000 keys and values"])
    #expect(problems(least + keys.prefix(1000).joined()).last == "55: further problems are not listed")
    #expect(problems("a: &a [x, x]\nb: &b [*a, *a]\nc: [*b, *b]\n") == ["2: aliases (*) are not supported"])
    #expect(problems((0..<10_001).map { "%TAG !t\($0)! x\n" }.joined()).first?.contains("directives") == true)
  }

  @Test func whatIsNoYAMLIsRefused() {
    #expect(problems("").count == 1)
    #expect(problems("# only a comment\n").count == 1)
    #expect(problems("just words") == ["1: expected keys with values, such as `cluster_name: marquee`"])
    #expect(problems("a: b\n c: [d\n").first?.hasPrefix("2: ") == true)
    #expect(problems("a: \u{0}\n").count == 1)
    #expect(problems("a: \"\\uD800\"\n").count == 1)
    for cut in 0..<least.utf8.count { _ = problems(String(decoding: least.utf8.prefix(cut), as: UTF8.self)) }
  }

  @Test func theTopologiesAreWhatIsWritten() throws {
    let folder = "Cluster/topologies"
    #expect(try Files.text("\(folder)/one-node.yaml") == ConfigurationFile.sample)
    #expect(try Files.text("\(folder)/node-2-of-three.yaml") == ClusterLayout.text(node: 2, of: .init(nodes: 3)))
  }

  /// All nodes have the same seeds in the same order, or a second cluster might begin.
  @Test func aNodeThatIsAddedHasItsPeersDatacenterAndSeeds() throws {
    let two = try #require(ClusterLayout.Datacenters("dc1:2,dc2:2"))
    func configuration(_ text: String) throws -> Configuration {
      var file = try read(text)
      file.tokenSecretFile = ""
      return try file.resolved(folder: "/c", secret: [])
    }
    let peer = try configuration(ClusterLayout.text(node: 3, of: two))
    let added = try configuration(ClusterLayout.text(node: 5, of: .init(nodes: 5), beside: peer))
    #expect(added.listen.cql.host == "127.0.0.5" && added.datacenter == "dc2")
    #expect(added.seeds == peer.seeds && peer.seeds.count == 3)
  }

  @Test func theDistanceOfWordsIsLevenshteins() {
    #expect(distance("kitten", "sitting") == 3)
    #expect(distance("", "abc") == 3)
    #expect(distance("abc", "abc") == 0)
  }
}

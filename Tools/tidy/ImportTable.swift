// The import table of the house, held apart from Package.swift on purpose: two people must agree before an arrow
// is added. `Check+Imports.swift` holds every `import` and Package.swift's own table against it.

/// What one room (a target of the package) may import besides itself.
struct RoomRule {
  var name: String
  /// The folder its files stand in, from the top of the tree.
  var folder: String
  var imports: [String]
  /// Modules of the system or the toolchain that it may see; the rest of the house knows only the standard library.
  var system: [String] = []
  /// A module map or a C shim has no Swift files and needs no Tests folder; the seams are tested through the Loop, and
  /// their doubles for tests through the tests that use them.
  var needsTests = true

  /// Mirrors its own.
  var testsFolder: String {
    "Tests/" + (folder.hasPrefix("Sources/") ? folder.dropFirst("Sources/".count) : folder[...])
  }

  init(_ name: String, _ imports: [String] = [], system: [String] = [], folder: String? = nil, needsTests: Bool = true)
  {
    self.name = name
    self.folder = folder ?? "Sources/\(name)"
    self.imports = imports
    self.system = system
    self.needsTests = needsTests
  }
}

/// Rooms that stand together in a folder of Sources.
func floor(_ folder: String, _ rooms: [RoomRule]) -> [RoomRule] {
  rooms.map { room in
    var room = room
    if room.folder == "Sources/\(room.name)" { room.folder = "Sources/\(folder)/\(room.name)" }
    return room
  }
}

/// The libraries of Debian behind module maps: they import nothing of ours.
let libraryRooms = [
  "CLevelDB", "CZ", "CXXHash", "COpenSSL", "CLZ4", "CSnappy", "CZstd", "CUV", "CCurl", "CCountries", "CYAML", "CZones",
  "CExpat", "CPDF", "CSite", "CCommit", "CUchardet", "CCSV", "CZip", "CISOCodes", "CICU",
]

/// Bottom to top, as in Package.swift.
let importTable: [RoomRule] =
  floor(
    "Ground",
    [
      RoomRule("Base", system: ["Synchronization"]),
      RoomRule("World", ["Base"], system: ["Synchronization"], needsTests: false),
      RoomRule("TestWorld", ["Base", "World"], folder: "Tests/TestWorld", needsTests: false),
      RoomRule("Crypto", ["Base", "COpenSSL"], system: ["Synchronization"]),
      RoomRule("Codec", ["Base", "CZ", "CXXHash", "CLZ4", "CSnappy", "CZstd"]),
      RoomRule("XML", ["CExpat"]),
      RoomRule("Text", ["CUchardet"]),
      RoomRule("Records", ["Base", "Text", "CCSV", "CExpat", "CZip"], system: ["Glibc"]),
      RoomRule("ICU", ["CICU"]),
      RoomRule("Loop", ["Base", "World", "CUV", "CCurl", "COpenSSL"], system: ["Glibc", "Synchronization"]),
    ])
  + floor(
    "Store",
    [
      RoomRule("Ring", ["Base"]),
      RoomRule("Data", ["Base", "CZones", "Ring"]),
      RoomRule("Storage", ["Base", "World", "Codec", "Data", "CLevelDB"]),
      RoomRule("Gossip", ["Base", "Ring"]),
      RoomRule("Raft", ["Base"]),
      RoomRule("Paxos", ["Base", "Data", "Ring"]),
      RoomRule("CQL", ["Base", "Data"], system: ["Glibc"]),
      RoomRule("Peers", ["Base", "World", "Codec", "Crypto"]),
      RoomRule("Frames", ["Base", "Codec", "Data"]),
      RoomRule("Coordinator", ["Base", "World", "Codec", "Data", "Ring", "Paxos", "Peers"]),
      RoomRule("Replica", ["Base", "World", "Codec", "Data", "Ring", "Paxos", "Storage", "Peers", "Coordinator"]),
      RoomRule("Metadata", ["Base", "Data", "Ring"]),
      RoomRule(
        "Repair",
        ["Base", "World", "Codec", "Data", "Ring", "Storage", "Gossip", "Peers", "Coordinator", "Replica", "Metadata"]),
      RoomRule("Access", ["Base", "World", "Crypto"]),
      RoomRule(
        "Query", ["Base", "World", "Crypto", "Data", "Ring", "CQL", "Access", "Peers", "Coordinator", "Metadata"]),
      RoomRule(
        "Membership", ["Base", "World", "Data", "Ring", "Storage", "Gossip", "Raft", "Metadata", "Peers"]),
      RoomRule(
        "TestStore",
        ["Base", "World", "CQL", "Data", "Ring", "Access", "Coordinator", "Metadata", "Query", "TestWorld"],
        folder: "Tests/TestStore", needsTests: false),
      RoomRule("CQLServer", ["Base", "World", "Data", "Ring", "Frames", "Access", "Coordinator", "Query"]),
      RoomRule("Client", ["Base", "World", "Data", "Frames"]),
      RoomRule("Migration", ["Base", "World", "Data", "Ring", "Frames", "Client"]),
    ])
  + floor(
    "Services",
    [
      RoomRule("HTTP", ["Base"]),
      RoomRule("Web", ["Base", "World", "Codec", "Crypto", "HTTP", "Query"]),
      RoomRule(
        "TestWeb", ["Base", "World", "Crypto", "Data", "Ring", "HTTP", "Access", "Query", "Web", "TestWorld"],
        folder: "Tests/TestWeb", needsTests: false),
      RoomRule("Titles", ["Base", "World", "HTTP", "Query", "Web"]),
      RoomRule("Media", ["Base", "World", "Crypto"], system: ["Glibc"]),
      RoomRule("KeyServer", ["Base", "World", "Crypto", "XML", "Media"]),
      RoomRule("Subtitles", ["Text"]),
      RoomRule("Hull", [], system: ["Glibc"]),
      RoomRule("Report", ["Base", "Crypto", "Media"], system: ["Glibc"]),
      RoomRule("MediaStore", ["Base", "World", "Codec", "Crypto", "HTTP", "Media"]),
      RoomRule("Accounts", ["Base", "World", "Crypto", "ICU", "Access", "Query", "Web"]),
      RoomRule("Licensing", ["Base", "CCountries", "World", "Query", "Titles", "Web"]),
      RoomRule("Playback", ["Base", "World", "Query", "Media", "Titles", "Web"]),
      RoomRule(
        "Encoding",
        [
          "Base", "World", "Query", "Media", "MediaStore", "Titles", "Web", "Crypto", "Shots", "Hull", "Report",
          "KeyServer", "Subtitles",
        ]),
      RoomRule("Delivery", ["Base", "World", "Media", "MediaStore", "KeyServer", "Web", "Crypto", "HTTP"]),
      RoomRule("Artwork", ["Base", "Crypto", "HTTP", "Query", "Media", "Web"]),
      RoomRule("Canary", ["Base", "World", "Crypto", "HTTP", "Query", "Web"]),
      RoomRule("Ledger", ["Base", "Data", "Web"]),
      RoomRule("Payments", ["Base", "World", "Crypto", "HTTP", "Query", "Ledger", "Web"]),
      RoomRule("Receipts", ["Base", "World", "CPDF", "Ledger", "Web"]),
      RoomRule("Billing", ["Base", "World", "Crypto", "HTTP", "Query", "Ledger", "Payments", "Receipts", "Web"]),
      RoomRule("Search", ["ICU"], system: ["Glibc", "Synchronization"]),
      RoomRule("MediaLibrary", ["Base", "CISOCodes", "Crypto", "Text", "XML", "Media", "Web"], system: ["Glibc"]),
      RoomRule("Shots"),
      RoomRule("ABR", [], system: ["Glibc"]),
      RoomRule("Pages", ["Base", "CSite", "CZ", "HTTP", "Web"]),
      RoomRule("Recommend", ["Base", "Codec"], system: ["Glibc"]),
      RoomRule("Catalog", ["Base", "World", "HTTP", "Access", "Query", "Search", "Titles", "Web"]),
      RoomRule("CatalogFiles", ["Base", "Records", "Data", "Titles", "Web", "Catalog"]),
      RoomRule("Lists", ["Base", "World", "Query", "Titles", "Web"]),
      RoomRule("Events", ["Base", "World", "Codec", "Crypto", "Query", "Titles", "Web"], system: ["Glibc"]),
      RoomRule("Training", ["Base", "World", "Query", "Recommend", "Titles", "Web"]),
      RoomRule("Home", ["Base", "World", "Codec", "Query", "Recommend", "Titles", "Web"]),
      RoomRule("HTTPServer", ["Base", "World", "HTTP", "Web"]),
    ])
  + [
    RoomRule("ServicesSchema", folder: "Cluster/schema", needsTests: false),
    RoomRule(
      "TestCompany", ["Base", "HTTP", "Query", "ServicesSchema", "Titles", "Web", "TestStore", "TestWeb", "TestWorld"],
      folder: "Tests/TestCompany", needsTests: false),
    RoomRule(
      "Node",
      [
        "Base", "World", "Crypto", "Data", "Ring", "Paxos", "Storage", "Frames", "HTTP", "Peers", "Gossip",
        "Replica", "Coordinator", "Metadata", "Membership", "Query", "Media", "MediaStore", "Accounts", "Licensing",
        "Playback", "Repair",
        "Encoding", "Catalog", "Delivery", "Web", "CQLServer", "HTTPServer", "Access", "ServicesSchema",
        "Titles", "Lists", "Events", "Training", "Home", "Artwork", "Canary", "KeyServer", "Pages", "Billing",
        "Payments",
      ]),
    RoomRule("Sizing", ["Base"], folder: "Cluster/costs"),
    RoomRule("Checkers", ["Base"], folder: "Cluster/Checkers"),
    RoomRule(
      "Workloads", ["Base", "World", "Crypto", "Data", "Ring", "Frames", "Client", "Checkers", "ServicesSchema"],
      folder: "Cluster/Workloads"),
    RoomRule(
      "Simulator",
      [
        "Base", "World", "Data", "Ring", "Storage", "Query", "Coordinator", "Node", "Codec", "Media",
        "Encoding", "Shots", "Crypto", "Checkers", "Workloads", "Repair", "TestWorld",
      ],
      folder: "Cluster/Simulator"),
    RoomRule(
      "marquee",
      [
        "Base", "World", "Loop", "Data", "Storage", "Crypto", "Media", "MediaStore", "Licensing", "Encoding", "Search",
        "Recommend", "Shots", "ABR",
        "Node", "Simulator", "Workloads", "CYAML", "KeyServer", "Access", "Frames", "Migration", "Sizing",
        "Billing", "Payments", "Ledger", "Checkers", "Client", "Ring", "CCommit", "Text", "Records", "CatalogFiles",
        "MediaLibrary",
      ], system: ["Glibc", "Synchronization"]),
    RoomRule("tidy", system: ["Foundation"], folder: "Tools/tidy"),
  ]

/// Module names that are the toolchain's or the system's, so that an unknown name is told from a forbidden one.
let systemModules: Set<String> = [
  "Swift", "Glibc", "Foundation", "FoundationEssentials", "Dispatch", "Synchronization", "Testing", "XCTest",
  "_Concurrency", "_StringProcessing", "RegexBuilder", "Observation", "Distributed", "Cxx", "CxxStdlib",
]

// swift-tools-version: 6.2
// The house's floor plan: what each target may see. `Tools/tidy` holds the same table against the
// imports of every file; Sources/README.md says what each room is for.
import PackageDescription

/// `MARQUEE_INVARIANTS=1` lets an optimised build check its cores as debug builds do
/// (`Sources/Ground/Base/Core.swift`).
let invariants: [SwiftSetting] = Context.environment["MARQUEE_INVARIANTS"] == "1" ? [.define("INVARIANTS")] : []
/// One compiler run for each module does much less work in all than one for each batch of files.
let wholeModule = SwiftSetting.unsafeFlags(
  ["-whole-module-optimization", "-num-threads", "1"], .when(configuration: .debug))
let settings: [SwiftSetting] =
  invariants + [
    wholeModule,
    .strictMemorySafety(),
    .treatAllWarnings(as: .error),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
    .enableExperimentalFeature("Lifetimes"),
  ]
/// Modules whose own speed does not count: they print, check, or wait for ffmpeg, the disk or a payment provider. The
/// optimiser takes most of a release build's time, so these are compiled without it.
let coldModules: Set = [
  "marquee", "tidy", "Encoding", "Report", "Receipts", "KeyServer", "Sizing", "Checkers", "Workloads",
  "Canary", "Ledger", "Payments", "Billing",
]
func settings(of module: String) -> [SwiftSetting] {
  guard coldModules.contains(module) else { return settings }
  return settings + [.unsafeFlags(["-Onone", "-assert-config", "Release"], .when(configuration: .release))]
}
let testSettings: [SwiftSetting] = [
  wholeModule,
  .treatAllWarnings(as: .error),
  .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
]

/// A target and what it may import; `tests` are what its tests import besides it.
struct Room {
  var name: String
  var imports: [String] = []
  var path: String?
  var tests: [String]? = []
  /// Files of the folder that are not Swift's.
  var exclude: [String] = []
  /// Files whose bytes stand in the binary.
  var embedded: [String] = []

  /// Its tests' folder mirrors its own.
  var testPath: String { "Tests/" + (path ?? name).replacing("Sources/", with: "") }
}

/// Rooms that stand together in a folder of Sources.
func floor(_ folder: String, _ rooms: [Room]) -> [Room] {
  rooms.map { room in
    var room = room
    room.path = room.path ?? "Sources/\(folder)/\(room.name)"
    return room
  }
}

/// Bottom to top.
let rooms: [Room] =
  floor(
    "Ground",
    [
      Room(name: "Base"),
      Room(name: "World", imports: ["Base"], tests: nil),
      // What tests of several rooms and the simulator share; nothing of Sources imports it.
      Room(name: "TestWorld", imports: ["Base", "World"], path: "Tests/TestWorld", tests: nil),
      Room(name: "Crypto", imports: ["Base", "COpenSSL"]),
      Room(name: "Codec", imports: ["Base", "CZ", "CXXHash", "CLZ4", "CSnappy", "CZstd"]),
      Room(name: "XML", imports: ["CExpat"]),
      Room(name: "Text", imports: ["CUchardet"]),
      Room(name: "Records", imports: ["Base", "Text", "CCSV", "CExpat", "CZip"]),
      Room(name: "ICU", imports: ["CICU"]),
      Room(name: "Loop", imports: ["Base", "World", "CUV", "CCurl", "COpenSSL"]),
    ])
  + floor(
    "Store",
    [
      Room(name: "Ring", imports: ["Base"]),
      Room(name: "Data", imports: ["Base", "CZones", "Ring"]),
      Room(name: "Storage", imports: ["Base", "World", "Codec", "Data", "CLevelDB"], tests: ["TestWorld"]),
      Room(name: "Gossip", imports: ["Base", "Ring"], tests: ["TestWorld"]),
      Room(name: "Raft", imports: ["Base"], tests: ["TestWorld"]),
      Room(name: "Paxos", imports: ["Base", "Data", "Ring"]),
      Room(name: "CQL", imports: ["Base", "Data"]),
      Room(name: "Peers", imports: ["Base", "World", "Codec", "Crypto"], tests: ["TestWorld"]),
      Room(name: "Frames", imports: ["Base", "Codec", "Data"]),
      Room(
        name: "Coordinator", imports: ["Base", "World", "Codec", "Data", "Ring", "Paxos", "Peers"], tests: ["TestWorld"]
      ),
      Room(
        name: "Replica",
        imports: ["Base", "World", "Codec", "Data", "Ring", "Paxos", "Storage", "Peers", "Coordinator"],
        tests: ["TestWorld"]),
      Room(name: "Metadata", imports: ["Base", "Data", "Ring"]),
      Room(
        name: "Repair",
        imports: [
          "Base", "World", "Codec", "Data", "Ring", "Storage", "Gossip", "Peers", "Coordinator", "Replica", "Metadata",
        ], tests: ["TestWorld"]),
      Room(name: "Access", imports: ["Base", "World", "Crypto"], tests: ["TestWorld"]),
      Room(
        name: "Query",
        imports: ["Base", "World", "Crypto", "Data", "Ring", "CQL", "Access", "Peers", "Coordinator", "Metadata"],
        tests: ["Storage", "TestWorld", "TestStore"]),
      Room(
        name: "TestStore",
        imports: ["Base", "World", "CQL", "Data", "Ring", "Access", "Coordinator", "Metadata", "Query", "TestWorld"],
        path: "Tests/TestStore", tests: nil),
      Room(
        name: "Membership",
        imports: ["Base", "World", "Data", "Ring", "Storage", "Gossip", "Raft", "Metadata", "Peers"],
        tests: ["TestWorld"]),
      Room(
        name: "CQLServer",
        imports: ["Base", "World", "Data", "Ring", "Frames", "Access", "Coordinator", "Query"],
        tests: ["Metadata", "TestWorld"]),
      Room(name: "Client", imports: ["Base", "World", "Data", "Frames"], tests: ["TestWorld"]),
      Room(name: "Migration", imports: ["Base", "World", "Data", "Ring", "Frames", "Client"]),
    ])
  + floor(
    "Services",
    [
      Room(name: "HTTP", imports: ["Base"], tests: ["TestWorld"]),
      Room(
        name: "Web", imports: ["Base", "World", "Codec", "Crypto", "HTTP", "Query"],
        tests: ["ServicesSchema", "TestStore", "TestWeb", "TestWorld"]),
      Room(
        name: "TestWeb",
        imports: ["Base", "World", "Crypto", "Data", "Ring", "HTTP", "Access", "Query", "Web", "TestWorld"],
        path: "Tests/TestWeb", tests: nil),
      Room(name: "Titles", imports: ["Base", "World", "HTTP", "Query", "Web"]),
      Room(name: "Media", imports: ["Base", "World", "Crypto"], tests: ["TestWorld"]),
      Room(name: "KeyServer", imports: ["Base", "World", "Crypto", "XML", "Media"]),
      Room(name: "Subtitles", imports: ["Text"]),
      Room(name: "Hull", tests: ["Base"]),
      Room(name: "Report", imports: ["Base", "Crypto", "Media"]),
      Room(name: "MediaStore", imports: ["Base", "World", "Codec", "Crypto", "HTTP", "Media"], tests: ["TestWorld"]),
      Room(
        name: "Accounts", imports: ["Base", "World", "Crypto", "ICU", "Access", "Query", "Web"],
        tests: ["ServicesSchema", "TestStore", "TestWeb", "TestWorld"]),
      Room(
        name: "Licensing", imports: ["Base", "CCountries", "World", "Query", "Titles", "Web"],
        tests: ["ServicesSchema", "TestStore", "TestWeb", "TestWorld"]),
      Room(
        name: "Playback", imports: ["Base", "World", "Query", "Media", "Titles", "Web"],
        tests: ["Data", "TestCompany", "TestStore", "TestWeb", "TestWorld"]),
      Room(
        name: "Encoding",
        imports: [
          "Base", "World", "Query", "Media", "MediaStore", "Titles", "Web", "Crypto", "Shots", "Hull", "Report",
          "KeyServer", "Subtitles",
        ],
        tests: ["ServicesSchema", "TestStore", "TestWeb", "TestWorld"]),
      Room(
        name: "Delivery", imports: ["Base", "World", "Media", "MediaStore", "KeyServer", "Web", "Crypto", "HTTP"],
        tests: ["TestWeb", "TestWorld"]),
      Room(
        name: "Artwork", imports: ["Base", "Crypto", "HTTP", "Query", "Media", "Web"],
        tests: ["World", "ServicesSchema", "TestStore", "TestWeb", "TestWorld"]),
      Room(
        name: "Canary", imports: ["Base", "World", "Crypto", "HTTP", "Query", "Web"],
        tests: ["ServicesSchema", "TestStore", "TestWeb", "TestWorld"]),
      Room(name: "Ledger", imports: ["Base", "Data", "Web"], tests: ["ServicesSchema"]),
      Room(
        name: "Payments", imports: ["Base", "World", "Crypto", "HTTP", "Query", "Ledger", "Web"], tests: ["TestWorld"]),
      Room(name: "Receipts", imports: ["Base", "World", "CPDF", "Ledger", "Web"], tests: ["CZ", "TestWorld"]),
      Room(
        name: "Billing",
        imports: ["Base", "World", "Crypto", "HTTP", "Query", "Ledger", "Payments", "Receipts", "Web"],
        tests: ["Access", "Checkers", "ServicesSchema", "TestStore", "TestWeb", "TestWorld"]),
      Room(name: "Search", imports: ["ICU"], tests: ["Base"]),
      Room(
        name: "MediaLibrary", imports: ["Base", "CISOCodes", "Crypto", "Text", "XML", "Media", "Web"],
        tests: ["Encoding"]),
      Room(name: "Shots"),
      Room(name: "ABR"),
      Room(name: "Pages", imports: ["Base", "CSite", "CZ", "HTTP", "Web"]),
      Room(name: "Recommend", imports: ["Base", "Codec"]),
      Room(
        name: "Catalog", imports: ["Base", "World", "HTTP", "Access", "Query", "Search", "Titles", "Web"],
        tests: ["ServicesSchema", "TestStore", "TestWeb", "TestWorld"]),
      Room(name: "CatalogFiles", imports: ["Base", "Records", "Data", "Titles", "Web", "Catalog"]),
      Room(
        name: "Lists", imports: ["Base", "World", "Query", "Titles", "Web"],
        tests: ["TestCompany", "TestStore", "TestWeb", "TestWorld"]),
      Room(
        name: "Events", imports: ["Base", "World", "Codec", "Crypto", "Query", "Titles", "Web"],
        tests: ["TestCompany", "TestStore", "TestWeb", "TestWorld"]),
      Room(
        name: "Training", imports: ["Base", "World", "Query", "Recommend", "Titles", "Web"],
        tests: ["TestCompany", "TestStore", "TestWeb", "TestWorld"]),
      Room(
        name: "Home", imports: ["Base", "World", "Codec", "Query", "Recommend", "Titles", "Web"],
        tests: ["Access", "TestCompany", "TestStore", "TestWeb", "TestWorld"]),
      Room(name: "HTTPServer", imports: ["Base", "World", "HTTP", "Web"], tests: ["Crypto", "TestWorld"]),
    ])
  + [
    Room(
      name: "ServicesSchema", path: "Cluster/schema", tests: nil,
      embedded: ["marquee.cql", "strong.cql", "prices.json"]),
    Room(
      name: "TestCompany",
      imports: ["Base", "HTTP", "Query", "ServicesSchema", "Titles", "Web", "TestStore", "TestWeb", "TestWorld"],
      path: "Tests/TestCompany", tests: nil),
    Room(
      name: "Node",
      imports: [
        "Base", "World", "Crypto", "Data", "Ring", "Paxos", "Storage", "Frames", "HTTP", "Peers", "Replica",
        "Coordinator", "Gossip", "Metadata", "Membership", "Query", "Media", "MediaStore", "Accounts", "Licensing",
        "Playback", "Repair",
        "Encoding", "Catalog", "Delivery", "Web", "CQLServer", "HTTPServer", "Access", "ServicesSchema",
        "Titles", "Lists", "Events", "Training", "Home", "Artwork", "Canary", "KeyServer", "Pages", "Billing",
        "Payments",
      ], path: "Sources/Node", tests: ["TestWeb", "TestWorld"]),
    Room(name: "Sizing", imports: ["Base"], path: "Cluster/costs", embedded: ["costs.json"]),
    Room(name: "Checkers", imports: ["Base"], path: "Cluster/Checkers"),
    Room(
      name: "Workloads",
      imports: ["Base", "World", "Crypto", "Data", "Ring", "Frames", "Client", "Checkers", "ServicesSchema"],
      path: "Cluster/Workloads",
      exclude: [
        "bench.py", "cluster.py", "conditional.py", "counts.py", "demo.py", "films.ndjson", "latte.py", "filling.py",
        "increments.py", "library.py", "importing.py",
        "pairs.py", "rounds.py", "search.py", "search_peers.py", "search_phrases.py", "shots.py", "camera_moves.py",
        "steady_inserts.py", "http_load.py", "services.py", "encodes.py", "viewers.py",
        "browser.py", "pages.py", "billing.py", "rebuilding.py", "strict_load.py", "showcase.py",
        "bars.py", "bulk_data.py", "dropping.py", "repair.py", "soak.py", "soak_plot.py", "catalog_scale.py",
      ]),
    Room(
      name: "Simulator",
      imports: [
        "Base", "World", "Data", "Ring", "Storage", "Query", "Coordinator", "Node", "Codec", "Media",
        "Encoding", "Shots", "Crypto", "Checkers", "Workloads", "Repair", "TestWorld",
      ],
      path: "Cluster/Simulator", tests: ["Client"], exclude: ["seeds.txt"]),
  ]

/// What the executable imports.
let marqueeImports = [
  "Base", "World", "Loop", "Data", "Storage", "Crypto", "Media", "MediaStore", "Licensing", "Encoding", "Search",
  "Recommend", "Shots", "ABR",
  "Node", "Simulator", "Workloads", "CYAML", "KeyServer", "Access", "Frames", "Migration", "Sizing",
  "Billing", "Payments", "Ledger", "Checkers", "Client", "Ring", "CCommit", "Text", "Records", "CatalogFiles",
  "MediaLibrary",
]

/// Named here because SwiftPM warns about the flags that pkg-config gives for Pango.
let pangoHeaders =
  ["pango-1.0", "cairo", "harfbuzz", "glib-2.0"].map { "/usr/include/\($0)" }
  + ["x86_64", "aarch64"].map { "/usr/lib/\($0)-linux-gnu/glib-2.0/include" }

/// Module maps over Debian's libraries; CLevelDB and CUV carry a small shim each.
let libraries: [Target] = [
  .systemLibrary(
    name: "COpenSSL", path: "Sources/Libraries/COpenSSL", pkgConfig: "libssl", providers: [.apt(["libssl-dev"])]),
  .systemLibrary(name: "CZ", path: "Sources/Libraries/CZ", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),
  .systemLibrary(
    name: "CXXHash", path: "Sources/Libraries/CXXHash", pkgConfig: "libxxhash", providers: [.apt(["libxxhash-dev"])]),
  .systemLibrary(name: "CLZ4", path: "Sources/Libraries/CLZ4", pkgConfig: "liblz4", providers: [.apt(["liblz4-dev"])]),
  .systemLibrary(name: "CSnappy", path: "Sources/Libraries/CSnappy", providers: [.apt(["libsnappy-dev"])]),
  .systemLibrary(
    name: "CZstd", path: "Sources/Libraries/CZstd", pkgConfig: "libzstd", providers: [.apt(["libzstd-dev"])]),
  .systemLibrary(
    name: "CExpat", path: "Sources/Libraries/CExpat", pkgConfig: "expat", providers: [.apt(["libexpat1-dev"])]),
  .systemLibrary(name: "CUchardet", path: "Sources/Libraries/CUchardet", providers: [.apt(["libuchardet-dev"])]),
  .systemLibrary(name: "CCSV", path: "Sources/Libraries/CCSV", providers: [.apt(["libcsv-dev"])]),
  .systemLibrary(name: "CZip", path: "Sources/Libraries/CZip", providers: [.apt(["libzip-dev"])]),
  .systemLibrary(name: "CICU", path: "Sources/Libraries/CICU", providers: [.apt(["libicu-dev"])]),
  .target(
    name: "CPDF", path: "Sources/Libraries/CPDF", cSettings: [.unsafeFlags(pangoHeaders.flatMap { ["-isystem", $0] })],
    linkerSettings: ["pangocairo-1.0", "pango-1.0", "cairo", "fontconfig", "gobject-2.0", "glib-2.0"].map {
      .linkedLibrary($0)
    }),
  .target(name: "CSite", path: "Sources/Libraries/CSite", cSettings: [.unsafeFlags(["-std=c23"])]),
  .target(name: "CCommit", path: "Sources/Libraries/CCommit"),
  .target(name: "CISOCodes", path: "Sources/Libraries/CISOCodes"),
  .target(name: "CZones", path: "Sources/Libraries/CZones"),
  .target(name: "CUV", path: "Sources/Libraries/CUV", linkerSettings: [.linkedLibrary("uv")]),
  .target(
    name: "CCountries", path: "Sources/Libraries/CCountries",
    linkerSettings: [.linkedLibrary("maxminddb"), .linkedLibrary("GeoIP")]),
  .target(name: "CCurl", path: "Sources/Libraries/CCurl", linkerSettings: [.linkedLibrary("curl")]),
  .target(
    name: "CLevelDB", path: "Sources/Libraries/CLevelDB", cxxSettings: [.unsafeFlags(["-std=c++17"])],
    linkerSettings: [.linkedLibrary("leveldb"), .linkedLibrary("stdc++")]),
  .systemLibrary(
    name: "CYAML", path: "Sources/Libraries/CYAML", pkgConfig: "yaml-0.1", providers: [.apt(["libyaml-dev"])]),
]

/// `MARQUEE_ONLY=Storage,CQL` narrows the package to those rooms, what they need, and their tests.
let only = Context.environment["MARQUEE_ONLY"].map { Set($0.split(separator: ",").map(String.init)) }

func needed(by names: Set<String>) -> Set<String> {
  var all = names
  var open = Array(names)
  while let name = open.popLast() {
    let imports = name == "marquee" ? marqueeImports : rooms.first { $0.name == name }?.imports ?? []
    for next in imports where all.insert(next).inserted {
      open.append(next)
    }
  }
  return all
}

let wanted = only.map { names in
  needed(by: names.union(rooms.filter { names.contains($0.name) }.flatMap { $0.tests ?? [] }))
}
func isWanted(_ name: String) -> Bool { wanted?.contains(name) ?? true }
func isTested(_ name: String) -> Bool { only?.contains(name) ?? true }

var targets: [Target] = libraries.filter { isWanted($0.name) }
for room in rooms where isWanted(room.name) {
  targets.append(
    .target(
      name: room.name, dependencies: room.imports.map { .byName(name: $0) },
      path: room.path, exclude: room.exclude, resources: room.embedded.map { .embedInCode($0) },
      swiftSettings: settings(of: room.name)))
  if let extra = room.tests, isTested(room.name) {
    targets.append(
      .testTarget(
        name: "\(room.name)Tests",
        dependencies: ([room.name] + room.imports + extra).map { .byName(name: $0) },
        path: room.testPath, swiftSettings: testSettings))
  }
}
for (name, path, imports) in [("marquee", "Sources/marquee", marqueeImports), ("tidy", "Tools/tidy", [])]
where isTested(name) {
  let dependencies = imports.map { Target.Dependency.byName(name: $0) }
  targets.append(
    .executableTarget(
      name: name, dependencies: dependencies, path: path, swiftSettings: settings(of: name),
      // Fewer microseconds and bytes than the C library's allocator (Cluster/docs/design.md, "Dependencies").
      linkerSettings: name == "marquee" ? [.linkedLibrary("jemalloc")] : []))
  targets.append(
    .testTarget(
      name: "\(name)Tests", dependencies: [.byName(name: name)] + dependencies,
      path: path.hasPrefix("Sources/") ? "Tests/\(name)" : "Tests/\(path)",
      swiftSettings: testSettings))
}

let package = Package(name: "marquee", targets: targets, swiftLanguageModes: [.v6], cxxLanguageStandard: .cxx17)

// BREACH: of all declared routes, none that can carry a secret is compressed.

import Billing
import Media
import Platform
import TestCompany
import TestWeb
import TestWorld
import Testing
import World

@testable import Web

@Suite struct CompressedRoutesTests {
  /// The words in the names of fields that may be, or may contain, a credential.
  private static let suspectWords: Set<Substring> = [
    "token", "tokens", "secret", "key", "keys", "password", "pass", "code", "codes", "lease", "url", "urls", "uri",
    "link", "manifest", "manifests", "signature", "csrf", "email",
  ]
  /// An edge's own origin.
  private static let harmlessFields: Set = ["edges.url", "delivery.url"]

  private let host: TestHost
  private let routes: [Route]
  private let listed: Set<String>
  private let compressed: [Route]

  init() throws {
    let loop = TestLoop()
    host = TestHost(loop, store: TableStore())
    host.settings[BillingSettings.self].provider = .test
    let tools = MediaTools(ffmpegPath: "/t/ffmpeg", ffprobePath: "/t/ffprobe")
    try host.load(Platform.modules(Platform.Outside(simulated: loop.world, tools: tools)))
    routes = host.services.flatMap(\.routes)
    var options = DispatcherOptions()
    options.compressedOperations = []
    for listener in [RouteListener.api, .admin] {
      for service in host.services { service.configure(&options, for: listener) }
    }
    listed = options.compressedOperations
    compressed = routes.filter(ResponseCompressor(operations: listed, workers: loop.world.workers).applies)
  }

  private func suspects(in kind: RouteField.Kind) -> [String] {
    switch kind {
    case .string, .integer, .number, .boolean, .oneOf: []
    case .map(let inner), .array(let inner), .nullable(let inner): suspects(in: inner)
    case .object(let fields, _) where fields.isEmpty: ["any field"]
    case .object(let fields, _):
      fields.map(\.name).filter { !Self.suspectWords.isDisjoint(with: $0.split(separator: "_")) }
        + fields.flatMap { suspects(in: $0.kind) }
    }
  }

  private func suspects(of route: Route) -> [String] {
    let fields = if case .json(let schema) = route.result { suspects(in: .object(schema.fields)) } else { [String]() }
    let parameters = route.segments.compactMap(\.parameter).filter { Self.suspectWords.contains($0[...]) }
    return (fields + parameters).map { "\(route.operation).\($0)" }
  }

  @Test func noCompressedRouteDeclaresASecret() {
    #expect(Set(compressed.flatMap(suspects(of:))) == Self.harmlessFields)
  }

  @Test(arguments: [
    "signIn", "browserSignIn", "playbackManifest", "playbackHeartbeat", "encoding", "titlePreview", "trailer",
    "publicTrailer", "deviceCode", "personalData", "exportCustomers", "billing", "billingDocuments", "receipt",
    "cancellationPage", "testPaymentPage", "steering", "media", "catalogTitle",
  ])
  func theseAreNeverCompressed(operation: String) {
    #expect(routes.contains { $0.operation == operation })
    #expect(!compressed.contains { $0.operation == operation })
  }

  @Test func everyListedOperationIsAGetRoute() {
    #expect(listed.symmetricDifference(compressed.map(\.operation)) == [])
    #expect(listed.isSuperset(of: ["home", "searchTitles", "title", "page_home", "page_title"]))
  }
}

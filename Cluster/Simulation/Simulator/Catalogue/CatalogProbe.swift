// One look at the cluster: the model at that time, and the comparison of answers with it.

import Base
import Checkers

struct CatalogProbe {
  /// As the storefront decides: a teenager who may be anywhere, and may buy any plan.
  private static let visitors = ["basic", "premium"].map { CatalogModel.Viewer(age: 13, country: nil, plan: $0) }

  let client: CatalogClient
  let model: CatalogModel
  let now: Int64

  func expect(_ isRight: Bool, _ problem: @autoclosure () -> String) throws {
    if !isRight { throw OperatorFailure(problem()) }
  }

  func expect(_ answer: CatalogClient.Answer, _ what: String, isGranted: Bool) throws {
    try expect(answer.isSuccess == isGranted, "\(what) is \(isGranted ? "refused: \(answer.text)" : "wrongly granted")")
  }

  /// Every answer is searched for the names and the files of all titles.
  func checkForLeaks(in answer: CatalogClient.Answer, of operation: String, to viewers: [CatalogModel.Viewer]) throws {
    let words = Set(
      answer.text.utf8.split { $0 < UInt8(ascii: "0") && $0 != UInt8(ascii: "-") || $0 == UInt8(ascii: "<") }.map(
        Array.init))
    for id in SimulatedEditor.all {
      if let file = model[id].encode, id != SimulatedEditor.trailer, words.contains(Array(file.utf8)) {
        try expect(viewers.contains { model.plays($0, id, at: now) }, "\(operation) gives away \(described(id))")
      }
      if words.contains(Array(id.uppercased().utf8)) {
        try expect(viewers.contains { model.sees($0, id, at: now) }, "\(operation) gives away \(described(id))")
      }
    }
  }

  func described(_ id: String) -> String {
    let item = model[id]
    let traits = [
      (item.liveFrom ?? 0) > now ? "scheduled" : item.state, item.minimumAges["US"] == nil ? nil : "rated by country",
      item.isDeleted ? "deleted" : nil, item.isTakenDown ? "taken down" : nil, item.windows.isEmpty ? nil : "licensed",
      item.isClosed ? "closed" : nil,
    ]
    return "\(id) (\(traits.compactMap(\.self).joined(separator: ", ")))"
  }

  /// The routes that need no account.
  func visit(_ id: String) throws {
    let title = model.series(of: id) ?? id
    for operation in ["page_home", "page_title", "page_watch", "sitemap"] {
      let page = try client.call(operation, [title])
      try checkForLeaks(in: page, of: operation, to: Self.visitors)
      let isPublic = Self.visitors.contains { model.sees($0, title, at: now) }
      if operation == "page_title", isPublic {
        try expect(page.text.contains(SimulatedEditor.name(of: title)), "the storefront lacks \(described(title))")
      } else if operation == "sitemap", !isPublic {
        try expect(!page.text.contains(title), "the sitemap has \(described(title))")
      }
    }
    try expect(
      client.call("publicTrailer", [id]), "the public trailer of \(described(id))",
      isGranted: Self.visitors.contains { hasTrailer(id, for: $0) })
    for (operation, id) in [("poster", id), ("artwork", title), ("versionedArtwork", title)] {
      let image = try client.call(operation, [id, "poster", "1"])
      for shown in image.isSuccess ? [id, image.text] : [] {
        try expect(!model.isSecret(shown, at: now), "\(operation) gives away \(described(shown))")
      }
      if Self.visitors.contains(where: { model.admits($0, id, at: now) }) {
        try expect(image, "the image of \(described(id))", isGranted: true)
      }
    }
  }

  func hasTrailer(_ id: String, for viewer: CatalogModel.Viewer) -> Bool {
    SimulatedEditor.titles.contains(id) && model.plays(viewer, trailer: SimulatedEditor.trailer, of: id, at: now)
  }
}

// Editors that upload clips and have them encoded while nodes die: each accepted job ends, and what is published can be
// played: the manifest names a live node, and every file that its playlists name stands there.

import Base
import Checkers
import World

final class EncodeWorkload: Workload {
  static let name = "encodes"
  static let oneRunIn = 8

  private unowned let runner: WorkloadRunner
  private var history = JobHistory()
  /// The titles of accepted jobs.
  private var videos: [String: String] = [:]
  private var uploads = 0
  private static let maxUploads = 5
  private static let editor = (name: "editor", scopes: ["content"])
  /// Between two looks at a job, and how many there are.
  private static let lookPause = Duration.seconds(5)
  private static let maxLooks = 120

  init(_ runner: WorkloadRunner) { self.runner = runner }

  /// The services' rows are ordered by their nodes' clocks: an hour's jump hides an hour of them.
  var bearsClockJumps: Bool { false }

  var figures: [(name: String, count: Int)] {
    [
      (Self.name, videos.count), ("published", history.count { $0 == .published }),
      ("failed", history.count { if case .failed = $0 { true } else { false } }),
    ]
  }

  func setUp(_ client: WorkloadClient) async -> Bool { await client.makeServices(accounts: 0) }

  func step(_ client: WorkloadClient) async {
    guard uploads < Self.maxUploads, runner.random.oneIn(4) else { return await look(client) }
    uploads += 1
    let video = "clip-\(uploads)"
    let node = client.anyNode
    let upload = runner.world.entropy.uuid()
    let clip = runner.options.clips[runner.random.below(runner.options.clips.count)]
    let sent = await client.ask(
      .put, "/api/v1/uploads/\(upload)", bytes: clip, as: Self.editor.name, scopes: Self.editor.scopes,
      node: node)
    guard let sent, sent.isSuccess else { return }
    let body = JSON.object(["video_id": .string(video), "upload_id": .string("\(upload)"), "title": .string(video)])
    let made = await client.ask(
      .post, "/api/v1/encodes", body, as: Self.editor.name, scopes: Self.editor.scopes, node: node)
    guard let made, made.isSuccess, let id = made.json["job_id"]?.string else { return }
    runner.counters.acknowledgedWrites += 1
    history.accepted(id, made.span)
    videos[id] = video
  }

  /// Somebody looks how far a job is; before all is healed nothing is promised of that.
  private func look(_ client: WorkloadClient) async {
    guard !history.ids.isEmpty else { return }
    let id = history.ids[runner.random.below(history.ids.count)]
    let answer = await client.ask(
      .get, "/api/v1/encodes/\(id)", as: Self.editor.name, scopes: Self.editor.scopes, node: client.anyNode)
    if answer?.isSuccess ?? false { runner.counters.reads += 1 }
  }

  // MARK: The end

  func check(_ client: WorkloadClient) async {
    for id in history.ids {
      let end = await end(of: id, client)
      var manifests: [JSON?] = []
      for node in runner.options.nodes.indices {
        let answer = await client.manifest(videos[id] ?? "", Account(0), isDemanded: true, node: node)
        manifests.append(answer.flatMap { $0.isSuccess ? $0.json : nil })
      }
      history.ended(id, end, titles: manifests.map { $0 != nil })
      if end == .published, let manifest = manifests.lazy.compactMap(\.self).first {
        await checkFiles(manifest, client)
      }
    }
    for problem in history.problems() { runner.fail(problem) }
  }

  /// How a job ended, as soon as it has for some node; published where any says so.
  private func end(of id: String, _ client: WorkloadClient) async -> JobHistory.End {
    for _ in 0..<Self.maxLooks {
      var ends: [JobHistory.End] = []
      for node in runner.options.nodes.indices { ends.append(await end(of: id, at: node, client)) }
      if ends.contains(.published) { return .published }
      if let failed = ends.first(where: { $0 != .open && $0 != .gone }) { return failed }
      if !ends.contains(.open) { return .gone }
      try? await runner.world.spawner.sleep(Self.lookPause)
    }
    return .open
  }

  private func end(of id: String, at node: Int, _ client: WorkloadClient) async -> JobHistory.End {
    let answer = await client.demand(
      .get, "/api/v1/encodes/\(id)", as: Self.editor.name, scopes: Self.editor.scopes, node: node)
    return switch (answer?.status, answer?.json["state"]?.string) {
    case (404, _): .gone
    case (_, "published"): .published
    case (_, "failed"): .failed(reason: answer?.json["reason"]?.string ?? "")
    default: .open
    }
  }

  /// Each file that the manifest leads to stands where it says.
  private func checkFiles(_ manifest: JSON, _ client: WorkloadClient) async {
    var urls = ["dash", "hls"].map { manifest["manifests"]?[$0]?.string ?? "" }
    if let thumbnails = manifest["trick_play"]?["webvtt"]?.string { urls.append(thumbnails) }
    for url in urls {
      guard let text = await file(url) else { continue }
      let pass = url.split(separator: "/", omittingEmptySubsequences: false).dropLast(2).joined(separator: "/")
      for address in Self.addresses(in: text) { _ = await file("\(pass)/\(address)") }
    }
  }

  private func file(_ url: String) async -> String? {
    let response = try? await runner.world.fetch.send(FetchRequest(.get, url))
    guard let response, response.isSuccess, response.bodyBytes > 0 else {
      runner.fail("a published title's file is not there: \(url), \(response?.status ?? 0)")
      return nil
    }
    return String(decoding: response.body, as: UTF8.self)
  }

  /// Those of other files begin with ../
  private static func addresses(in text: String) -> [Substring] {
    let words = text.split { !($0.isLetter || $0.isNumber || "./-_".contains($0)) }
    return Set(words.filter { $0.hasPrefix("../") }.map { $0.dropFirst(3) }).sorted()
  }

  func suffered(_ damage: Damage, at time: Int64) { history.suffered(damage, at: time) }
}

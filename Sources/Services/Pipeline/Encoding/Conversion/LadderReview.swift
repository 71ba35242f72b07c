// Tells `marquee doctor` which titles have no `avc1` ladder. They are scanned only when it asks, and one scan runs
// at a time. A scan that takes too long continues in the background, for the next request.

import Base
import Sessions
import Web
import World

/// Loop-bound.
final class LadderReview {
  private struct Tally {
    var count = 0
    var examples: [String] = []
  }

  private static let maxExamples = 10
  private static let maxWait = Duration.seconds(2)

  private let context: EncodingContext
  private var running: Tally?
  private var finished: Tally?

  init(_ context: EncodingContext) { self.context = context }

  func refresh() async {
    let world = context.world
    if running == nil {
      running = Tally()
      world.spawner.spawn { await self.scan() }
    }
    let deadline = world.clock.now + Self.maxWait
    while running != nil, world.clock.now < deadline {
      do { try await world.spawner.sleep(.milliseconds(10)) } catch { return }
    }
  }

  private func scan() async {
    defer { running = nil }
    var tally = Tally()
    var last: String?
    repeat {
      // Other findings report a store that does not answer.
      guard let page = try? await LadderScan(context: context).page(after: last) else { return }
      tally.count += page.videoIDs.count
      tally.examples = Array((tally.examples + page.videoIDs).sorted().prefix(Self.maxExamples))
      running = tally
      last = page.nextAfter
    } while last != nil
    finished = tally
  }

  var findings: [ServiceFinding] {
    guard let tally = finished ?? running, tally.count > 0 else { return [] }
    let others = tally.count - tally.examples.count
    var text = tally.count == 1 ? "1 title has" : "\(tally.count) titles have"
    text += " no avc1 ladder, and may not play on every device: \(tally.examples.joined(separator: ", "))"
    if others > 0 { text += " and \(others) more" }
    if running != nil { text += " (a new count is still running)" }
    var remedy = "run marquee convert --all, which needs no masters"
    if others > 0 { remedy += "; with --dry-run it lists them all" }
    return [ServiceFinding("video", text, remedy: remedy)]
  }
}

// Tells `marquee doctor` which titles should be rewritten. They are scanned only when it asks, and one scan of a kind
// runs at a time. A scan that takes too long continues in the background, for the next request.

import Base
import Sessions
import Web
import World

/// Loop-bound.
final class TitleReview {
  private struct Tally {
    var count = 0
    var examples: [String] = []
  }

  private static let maxExamples = 10
  private static let maxWait = Duration.seconds(2)

  private let titles: TitleScan
  private let subject: String
  private let fault: String
  private let command: String
  private var running: Tally?
  private var finished: Tally?

  /// - Parameter fault: follows "2 titles have".
  init(_ titles: TitleScan, subject: String, fault: String, command: String) {
    self.titles = titles
    self.subject = subject
    self.fault = fault
    self.command = command
  }

  static func refresh(_ reviews: [TitleReview], in world: World) async {
    for review in reviews where review.running == nil {
      review.running = Tally()
      world.spawner.spawn { await review.scan() }
    }
    let deadline = world.clock.now + maxWait
    while reviews.contains(where: { $0.running != nil }), world.clock.now < deadline {
      do { try await world.spawner.sleep(.milliseconds(10)) } catch { return }
    }
  }

  private func scan() async {
    defer { running = nil }
    var tally = Tally()
    var last: String?
    repeat {
      // Other findings report a store that does not answer.
      guard let page = try? await titles.page(after: last) else { return }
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
    text += " \(fault): \(tally.examples.joined(separator: ", "))"
    if others > 0 { text += " and \(others) more" }
    if running != nil { text += " (a new count is still running)" }
    var remedy = "run \(command), which needs no masters"
    if others > 0 { remedy += "; with --dry-run it lists them all" }
    return [ServiceFinding(subject, text, remedy: remedy)]
  }
}

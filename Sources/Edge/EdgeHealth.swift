// What has gone wrong on an edge and what it has moved: its counters, and whether its disk is fit to serve.

import Base
import Web
import World

/// Where an edge fetches from, in the order of preference.
enum Tier: String, CaseIterable {
  case site, region, origin
}

/// Loop-bound.
final class EdgeHealth {
  /// So many disk errors in a row take the edge out of steering for a while.
  private static let maxDiskErrors = 3
  private static let diskRest = Duration.seconds(30)
  private static let maxDiskSilence = Duration.seconds(10)
  private static let hungDisk = "its disk does not answer"

  var missedBytes: [Tier: Int64] = [:]
  var fillBytes: [Tier: Int64] = [:]
  var fetches: [Tier: Int64] = [:]
  var unreachableUpstreams = 0
  var slowUpstreams = 0
  var purgedFiles = 0
  private var wrongAnswers = 0
  private var damagedChunks = 0
  private var diskErrors = 0
  private var diskErrorsInARow = 0
  private var lastDiskError: (text: String, at: Instant)?
  private var diskAskedAt: Instant?
  private var lines = LineBound()
  private let clock: any Clock
  private let log: Logger

  init(clock: any Clock, log: Logger) {
    self.clock = clock
    self.log = log
  }

  private var isDiskHung: Bool { diskAskedAt.map { clock.now - $0 > Self.maxDiskSilence } ?? false }

  var diskTrouble: String? {
    if isDiskHung { return Self.hungDisk }
    guard diskErrorsInARow >= Self.maxDiskErrors, let lastDiskError, clock.now - lastDiskError.at < Self.diskRest
    else { return nil }
    return "its disk fails: \(lastDiskError.text)"
  }

  func checkDiskAnswers() throws { if isDiskHung { throw EdgeFailure(Self.hungDisk) } }

  func diskAsked() { diskAskedAt = diskAskedAt ?? clock.now }

  func diskAnswered() { diskAskedAt = nil }

  func diskWorked() { diskErrorsInARow = 0 }

  func diskFailed(_ failure: DiskFailure) {
    guard failure != .busy else { return }
    diskErrors += 1
    diskErrorsInARow += 1
    lastDiskError = ("\(failure)", clock.now)
    warn("a cache file could not be read or written", ["why": "\(failure)"])
  }

  func foundDamage(in path: String) {
    damagedChunks += 1
    warn("a cached chunk is damaged or incomplete, and was dropped", ["path": path])
  }

  func gotWrongBytes(from origin: String, file: String) {
    wrongAnswers += 1
    warn("an upstream sent wrong bytes", ["upstream": origin, "file": file])
  }

  private func warn(_ event: String, _ facts: KeyValuePairs<String, String>) {
    if lines.pass(clock.now) != nil { log.warning(event, facts) }
  }

  func gauges(with served: ServedCounts) -> [ServiceGauge] {
    func family<Key: RawRepresentable<String> & CaseIterable>(
      _ name: String, _ help: String, by label: String, _ counts: [Key: Int64]
    ) -> [ServiceGauge] {
      Key.allCases.map { ServiceGauge(name, help, Int(counts[$0] ?? 0), label: (label, $0.rawValue)) }
    }
    let sent = "Bytes of files sent."
    let failed = "Upstream requests that failed."
    let families: [[ServiceGauge]] = [
      family("edge_missed_bytes_total", "Bytes fetched because a player asked for them.", by: "source", missedBytes),
      family("edge_fill_bytes_total", "Bytes fetched for the plan.", by: "source", fillBytes),
      family("edge_upstream_fetches_total", "Upstream requests that brought a chunk.", by: "source", fetches),
      family("edge_refused_requests_total", "Players' requests that were refused.", by: "cause", served.refusals),
    ]
    return families.joined() + [
      ServiceGauge("edge_sent_bytes_total", sent, Int(served.playerBytes), label: ("to", "player")),
      ServiceGauge("edge_sent_bytes_total", sent, Int(served.peerBytes), label: ("to", "edge")),
      ServiceGauge("edge_upstream_failures_total", failed, unreachableUpstreams, label: ("cause", "no_answer")),
      ServiceGauge("edge_upstream_failures_total", failed, slowUpstreams, label: ("cause", "slow")),
      ServiceGauge("edge_upstream_failures_total", failed, wrongAnswers, label: ("cause", "wrong_bytes")),
      ServiceGauge("edge_damaged_chunks_total", "Cached chunks that failed their checksums.", damagedChunks),
      ServiceGauge("edge_disk_errors_total", "Failed reads and writes of the cache.", diskErrors),
      ServiceGauge("edge_purged_files_total", "Files removed with a taken-down or replaced title.", purgedFiles),
      ServiceGauge("edge_grace_requests_total", "Expired passes honoured during an outage.", served.graceRequests),
      ServiceGauge("edge_cmcd_requests_total", "Requests with Common Media Client Data.", served.clientDataRequests),
      ServiceGauge("edge_cmcd_starved_requests_total", "Those that reported an empty buffer.", served.starvedRequests),
    ]
  }
}

// The shell around `RepairRound`: it carries out one round, paces it, and tells the replicas what it has established.

import Base
import Data
import Peers
import Storage
import World

/// Loop-bound.
final class RepairDriver {
  typealias Outcome = Result<RepairRound.Success, RepairRound.Failure>

  private static let maxPause = Duration.milliseconds(50)
  private static let overloadPause = Duration.milliseconds(100)
  private static let commitTries = 10

  private let context: RepairContext
  private let replica: RepairReplica
  private(set) var round: RepairRound
  /// It rests so many times as long as it works.
  private let restFactor: Int
  private var resumed: Instant
  private var completion: (Outcome) -> Void = { _ in }

  init(_ round: RepairRound, restFactor: Int, replica: RepairReplica, context: RepairContext) {
    self.round = round
    self.restFactor = restFactor
    self.replica = replica
    self.context = context
    resumed = context.world.clock.now
  }

  /// - Parameter completion: called once, later.
  func start(completion: @escaping (Outcome) -> Void) {
    self.completion = completion
    step { $0.start(into: &$1) }
  }

  private func step(_ event: (inout RepairRound, inout [RepairRound.Directive]) -> Void) {
    var directives: [RepairRound.Directive] = []
    event(&round, &directives)
    for directive in directives {
      switch directive {
      case .ask(let host, let request):
        replica.ask(request, of: host) { [self] answer in step { $0.answered(by: host, answer, into: &$1) } }
      case .pause(let isOverloaded):
        let rest = min((context.world.clock.now - resumed) * restFactor, Self.maxPause)
        context.world.timers.schedule(after: isOverloaded ? Self.overloadPause : rest) { [self] in
          resumed = context.world.clock.now
          step { [now = context.nowSeconds] in $0.resume(nowSeconds: now, into: &$1) }
        }
      case .end(let outcome):
        let completion = completion
        self.completion = { _ in }
        completion(outcome)
      }
    }
  }

  /// Sets the range's marks on all replicas, after a complete round.
  ///
  /// A read that began before the round ended may have seen a row on one replica without its tombstone. So if
  /// tombstones are to go, this waits until such reads have timed out, and has the replicas refuse their read repairs.
  /// - Parameter completion: called once, later, with a replica that could not be told.
  func commit(_ success: RepairRound.Success, completion: @escaping (RepairRound.Failure?) -> Void) {
    let configuration = context.configuration
    var request = RepairCommit(target: round.target, mark: RepairMark())
    request.target.range = success.range
    request.mark.repairedSeconds = round.target.startSeconds
    request.mark.purgeBefore = success.writesFrom - configuration.skewSeconds
    request.mark.writesFrom = success.writesFrom
    var delay = Duration.zero
    if success.hasPurgeable {
      request.mark.copiesFrom = context.nowSeconds + 1 + configuration.skewSeconds
      delay = configuration.requestTimeout + .seconds(configuration.skewSeconds + 1)
    }
    context.world.timers.schedule(after: delay) { [self, request] in
      var left = round.replicas.count
      var failure: RepairRound.Failure?
      for host in round.replicas {
        tell(host, request, triesLeft: Self.commitTries) { reason in
          if let reason { failure = RepairRound.Failure(host: host, reason: reason) }
          left -= 1
          if left == 0 { completion(failure) }
        }
      }
    }
  }

  /// A replica that is not told keeps its tombstones, which is safe.
  private func tell(_ host: UUID, _ request: RepairCommit, triesLeft: Int, done: @escaping (PeerFailure?) -> Void) {
    replica.commit.ask(request, of: host) { [self] answer in
      guard case .failure(let reason) = answer else { return done(nil) }
      guard triesLeft > 1, reason == .overloaded || reason == .unreachable else { return done(reason) }
      context.world.timers.schedule(after: .milliseconds(500)) { [self] in
        tell(host, request, triesLeft: triesLeft - 1, done: done)
      }
    }
  }
}

// A kind of row is tried on part of the profiles, and withheld from the others. Which a profile is among follows from
// its id, the same on every node. Compared is how many of those who were shown their page went on to play something.

import Base
import Codec
import Sessions
import Web
import World

struct Experiment {
  var name: String
  /// Drawn for it, so that no two divide the profiles alike.
  var seed: Int64
  var kind: Row.Kind
  /// The share of the profiles that has the row.
  var percent: Int64

  func digest(_ profileID: UUID) -> Int64 { Int64(XXH3.hash(profileID.bytes, seed: UInt64(bitPattern: seed)) >> 1) }
  func shows(to digest: Int64) -> Bool { digest % 100 < percent }
}

/// Loop-bound.
public final class Experiments {
  private static let maxRunning = 8
  /// Those with the smallest digests are a sample of all.
  private static let maxCompared = 200_000

  private let follower: TableFollower<[Experiment]>
  private let session: AvailableSession
  private let world: World

  init(session: AvailableSession, world: World) {
    self.session = session
    self.world = world
    follower = TableFollower(clock: world.clock)
  }

  var running: [Experiment] { follower.last ?? [] }

  func read(maxAge: Duration = .zero) async throws { try await follower.refresh(sharedAge: maxAge, stored) }

  private func stored(sharedAge: Duration) async throws -> [Experiment]? {
    let session = session.sharing(maxAge: sharedAge)
    let rows = try await session.execute("SELECT * FROM marquee.experiments WHERE scope = 'all' LIMIT 100")
    return try rows.compactMap { row in
      guard let kind = Row.Kind(rawValue: try row.optional("row_kind") ?? "") else { return nil }
      return Experiment(
        name: try row.required("name"), seed: try row.optional("seed") ?? 0, kind: kind,
        percent: try row.optional("percent") ?? 100
      )
    }
  }

  func withheld(from profileID: UUID) -> [Row.Kind] {
    running.filter { !$0.shows(to: $0.digest(profileID)) }.map(\.kind)
  }

  /// The first time stands: the later a write, the smaller its timestamp.
  func noteShown(to profileID: UUID) async throws {
    let now = world.clock.wallMilliseconds
    try await write(
      "UPDATE marquee.experiment_profiles SET shown_at = ?", [.timestamp(now)], profileID, at: 1 << 48 - now)
  }

  func notePlay(by profileID: UUID) async throws {
    try await write(
      "UPDATE marquee.experiment_profiles SET played_at = ?", [.timestamp(world.clock.wallMilliseconds)], profileID)
  }

  func forget(_ profileID: UUID) async throws {
    try await read()
    try await write("DELETE FROM marquee.experiment_profiles", [], profileID, at: Person.endMicroseconds(world.clock))
  }

  private func write(_ head: String, _ values: [CQLValue], _ profileID: UUID, at timestamp: Int64? = nil) async throws {
    let statements = running.map {
      SimpleStatement(head + " WHERE seed = ? AND digest = ?", values + [.int($0.seed), .int($0.digest(profileID))])
    }
    _ = try await session.execute(statements, timestampMicroseconds: timestamp)
  }

  // MARK: Operators

  private func named(by request: WebRequest) async throws -> Experiment {
    try await read()
    guard let found = running.first(where: { $0.name == request.parameters["name"] }) else {
      throw Problem.notFound("No experiment with this name is running.")
    }
    return found
  }

  private func begin(_ request: WebRequest, _ body: ExperimentRequest) async throws {
    let name = try request.parameter("name").identifier(maxBytes: 64)
    let kind = body.row
    let percent = Int64(body.percent)
    try await read()
    if let other = running.first(where: { $0.name == name || $0.kind.rawValue == kind }) {
      if (other.name, other.kind.rawValue, other.percent) == (name, kind, percent) { return }
      throw Problem(409, "experiment", "Another experiment has this name or this row", "Stop \(other.name) first.")
    }
    guard running.count < Self.maxRunning else {
      throw Problem(
        409, "experiment", "Too many experiments are running", "The limit is \(Self.maxRunning). Stop one first.")
    }
    _ = try await session.execute(
      "INSERT INTO marquee.experiments (scope, name, seed, row_kind, percent) VALUES ('all', ?, ?, ?, ?)",
      [.text(name), .int(Int64(bitPattern: world.entropy.next())), .text(kind), .int(percent)])
    try await read()
  }

  private func end(_ experiment: Experiment) async throws {
    let profiles = SimpleStatement("DELETE FROM marquee.experiment_profiles WHERE seed = ?", [.int(experiment.seed)])
    _ = try await session.execute([profiles], timestampMicroseconds: Person.endMicroseconds(world.clock))
    _ = try await session.execute(
      "DELETE FROM marquee.experiments WHERE scope = 'all' AND name = ?", [.text(experiment.name)])
    try await read()
  }

  private func compare(_ experiment: Experiment) async throws -> ExperimentResult {
    var with = ExperimentResult.Arm()
    var without = ExperimentResult.Arm()
    try await session.scan(
      "SELECT digest, shown_at, played_at FROM marquee.experiment_profiles WHERE seed = ? LIMIT \(Self.maxCompared)",
      [.int(experiment.seed)], pageRows: 500, spawner: world.spawner
    ) { rows in
      for row in rows {
        guard let shownAt: Int64 = try row.optional("shown_at") else { continue }
        let hasPlayed = try row.optional("played_at") ?? .min >= shownAt
        if experiment.shows(to: try row.required("digest")) { with.add(hasPlayed) } else { without.add(hasPlayed) }
      }
      return true
    }
    return ExperimentResult(
      name: experiment.name, settings: .init(row: experiment.kind.rawValue, percent: Int(experiment.percent)),
      with: with, without: without, difference: with.share - without.share,
      margin: 1.96 * (with.variance + without.variance).squareRoot())
  }

  var routes: [Route] {
    [
      Self.list.route { _, _ in
        try await self.read()
        var compared: [ExperimentResult] = []
        for experiment in self.running { compared.append(try await self.compare(experiment)) }
        return APIList(compared)
      },
      Self.start.perform(begin),
      Self.stop.perform { request, _ in try await self.end(self.named(by: request)) },
    ]
  }
}

extension Experiments {
  public static let list = Operation<NoContent, APIList<ExperimentResult>>(
    .get, "/experiments", access: .operations, listener: .admin, name: "experiments",
    summary: "Lists the running experiments, with how many profiles played a title with and without the row.",
    command: ["experiment", "list"],
    answers: [(200, "The experiments, each with the difference in play rate and its 95% margin of error.")])
  public static let start = Operation<ExperimentRequest, NoContent>(
    .put, "/experiments/{name}", access: .operations, listener: .admin, name: "startExperiment",
    summary: "Starts an experiment that shows a row type to only a percentage of profiles.",
    command: ["experiment", "start"],
    answers: [
      (204, "The experiment is running."), (409, "Another experiment has this name or row, or too many are running."),
    ])
  public static let stop = Operation<NoContent, NoContent>(
    .delete, "/experiments/{name}", access: .operations, listener: .admin, name: "stopExperiment",
    summary: "Stops an experiment, shows the row to all profiles again and deletes the results.",
    command: ["experiment", "stop"], answers: [(204, "The experiment was stopped.")])

  static let tables = [
    ServiceTable(
      "marquee.experiments",
      "Home rows that only some profiles are shown.",
      """
      (scope TEXT, name TEXT, seed BIGINT, row_kind TEXT, percent INT, PRIMARY KEY ((scope), name))
      """),
    ServiceTable(
      "marquee.experiment_profiles",
      "By a digest of each profile: whether it saw its home page, and whether it played something.",
      """
      (seed BIGINT, digest BIGINT, shown_at TIMESTAMP, played_at TIMESTAMP, PRIMARY KEY ((seed), digest)) WITH
      default_time_to_live = 7776000
      """),
  ]
}

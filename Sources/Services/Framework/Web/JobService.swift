// Shows operators all work of a node in one list, and lets them pause background jobs.

/// Loop-bound.
public final class JobService: Service {
  public static var tables: [ServiceTable] { [JobPauses.table] }

  private let host: any ServiceHost

  public init(host: any ServiceHost) { self.host = host }

  private var paused: [String] { host.jobRunner.pausableNames.filter(host.jobRunner.pauses.lastKnown.contains) }

  public var gauges: [ServiceGauge] {
    [ServiceGauge("background_jobs_paused", "Background jobs that operators have paused.", paused.count)]
  }

  public var findings: [ServiceFinding] {
    paused.map { ServiceFinding("jobs", "\($0) is paused", remedy: "run marquee work resume \($0)") }
  }

  /// What cannot be read does not hide the rest: the list matters most when the store is in trouble.
  private func list() async -> WorkList {
    var list = WorkList()
    var names: Set<String> = []
    do { names = try await host.jobRunner.pauses.read() } catch { list.problems.append(Problem(error).text) }
    list.jobs = host.jobRunner.items(paused: names) + host.work
    for service in host.services {
      do { list.jobs += try await service.work() } catch { list.problems.append(Problem(error).text) }
    }
    // Until the services have their tables, they have no work that could be missing.
    if !host.jobRunner.hasTables() { list.problems = [] }
    return list
  }

  private func setPause(_ request: WebRequest, isPaused: Bool) async throws {
    let names = host.jobRunner.pausableNames
    guard let name = request.parameters["name"], names.contains(name) else {
      throw Problem(
        404, "unknown-job", "Not a job that can be paused", "Choose one of \(names.joined(separator: ", ")).")
    }
    try await host.jobRunner.pauses.set(name, isPaused: isPaused)
  }

  public var routes: [Route] {
    [
      Self.list.route { _, _ in await self.list() },
      Self.pause.perform { request, _ in try await self.setPause(request, isPaused: true) },
      Self.resume.perform { request, _ in try await self.setPause(request, isPaused: false) },
    ]
  }

  public static let list = Operation<NoContent, WorkList>(
    .get, "/jobs", access: .operations, listener: .admin, name: "jobs",
    summary: "Lists this node's background jobs, repairs, compactions and streams, and the cluster's open encodes.",
    command: ["work", "list"], answers: [(200, "The list.")])
  public static let pause = Operation<NoContent, NoContent>(
    .put, "/jobs/{name}/pause", access: .operations, listener: .admin, name: "pauseJob",
    summary: "Pauses a background job on all nodes, until it is resumed.", command: ["work", "pause"],
    answers: pauseAnswers)
  public static let resume = Operation<NoContent, NoContent>(
    .delete, "/jobs/{name}/pause", access: .operations, listener: .admin, name: "resumeJob",
    summary: "Resumes a paused background job.", command: ["work", "resume"], answers: pauseAnswers)
  private static let pauseAnswers = [
    (204, "Every node follows within seconds. A round that has begun runs to its end."),
    (404, "No job of this name can be paused."),
  ]
}

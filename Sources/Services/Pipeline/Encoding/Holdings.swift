// Keeps as many copies of each title as the keyspace has replicas. A node looks after the titles that it holds. If it
// leaves, it first copies them elsewhere, and the sources that wait to be encoded too. If a copy is missing, the first
// live holder makes it.
//
// That takes a scan of all titles, so a node looks only when it starts, when a change of the members can concern it,
// and at long intervals (`ScanPace`).

import Base
import Media
import MediaStore
import Sessions
import World

/// Loop-bound.
final class Holdings {
  /// Who was a member at a look, and who of them stayed.
  private struct Members: Equatable {
    var all: Set<String>
    var staying: Set<String>
    /// Those that stay and are up.
    var able: Set<String>
    /// On how many a title should stand.
    var copies: Int
    /// By host ID, its datacenter and rack.
    var racks: [String: [String]] = [:]

    init(_ directory: any EncodingDirectory) {
      let nodes = directory.members()
      all = Set(nodes.map(\.hostID))
      staying = Set(nodes.filter { !$0.isLeaving }.map(\.hostID))
      able = staying.intersection(nodes.filter(\.isLive).map(\.hostID))
      copies = min(directory.replicationFactor, staying.count)
      for node in nodes { racks[node.hostID] = [node.datacenter, node.rack] }
    }

    /// As if every node were up.
    var allUp: Members {
      var members = self
      members.able = staying
      return members
    }

    /// Whether a title that had all its copies among the earlier members may lack one now, or have a better place.
    func mayNeedCopies(since earlier: Members) -> Bool {
      !earlier.all.isSubset(of: all) || !earlier.staying.isSubset(of: staying) || copies != earlier.copies
        || !Set(racks.values).isSubset(of: earlier.racks.values)
    }

    /// Whether the copies are too few, or in too few racks, and a node that is up could change that.
    func canImprove(_ holders: [String]) -> Bool {
      if holders.count < copies { return !able.isSubset(of: holders) }
      let used = Set(holders.map { racks[$0] })
      // The bound is for a rack whose nodes are up but take nothing.
      return used.count < copies && holders.count < 2 * copies && able.contains { !used.contains(racks[$0]) }
    }
  }

  /// What a look has found.
  private struct Look {
    var members: Members
    /// Whether nothing was left to do.
    var isDone = false
    /// Whether one of this node's titles would get a better place if another node came up or joined.
    var isWaiting = true
    var fileCount: Int
    /// When to look again although nothing has changed.
    var again: Instant
  }

  private static let retryPause = Duration.seconds(10)
  /// For every 12 nodes.
  private static let lookPause = Duration.seconds(3600)
  /// For every 32 nodes, between two comparisons of the members.
  private static let checkPause = Duration.seconds(1)

  private let world: World
  private let directory: any EncodingDirectory
  private let localHostID: String
  private let paths: EncodingPaths
  private let copies: Copies
  private let files: FileStore
  private let store: JobStore
  private let logger: Logger
  private var last: Look?
  /// When a look that a change has called for is due.
  private var due: Instant?
  private var nextCheck = Instant(nanoseconds: .min)

  init(
    world: World, directory: any EncodingDirectory, localHostID: String, paths: EncodingPaths, copies: Copies,
    files: FileStore, store: JobStore, logger: Logger
  ) {
    self.world = world
    self.directory = directory
    self.localHostID = localHostID
    self.paths = paths
    self.copies = copies
    self.files = files
    self.store = store
    self.logger = logger
  }

  /// Whether this node leaves, and what it has may stand on no other yet.
  var isOwing: Bool {
    let members = Members(directory)
    return !members.staying.contains(localHostID) && !(last?.members == members && last?.isDone == true)
  }

  /// Looks at the titles if that is due.
  func keep() async throws {
    let now = world.clock.now
    guard now >= nextCheck else { return }
    let members = Members(directory)
    let pace = ScanPace(nodes: members.all.count)
    nextCheck = now + Self.checkPause * (pace.stretch(beyond: 32) - 1)
    let isLeaving = !members.staying.contains(localHostID)
    if last?.members != members, isLeaving || due == nil { try await notice(members, pace, isLeaving: isLeaving) }
    guard let time = due ?? last?.again, world.clock.now >= time else { return }

    var look = Look(members: members, fileCount: try await files.list().count, again: now)
    // New files may be those of a title that is about to be published.
    let hasNewFiles = last.map { $0.fileCount != look.fileCount } ?? false
    defer {
      let pause = look.isDone ? Self.lookPause * pace.stretch(beyond: 12) : Self.retryPause
      look.again = now + pause + (isLeaving ? .zero : pace.delay(world.entropy))
      look.isWaiting = look.isWaiting || hasNewFiles || !look.isDone
      last = look
      due = nil
    }
    (look.isDone, look.isWaiting) = try await keep(among: members)
  }

  /// Decides whether a change of the members calls for a look.
  private func notice(_ members: Members, _ pace: ScanPace, isLeaving: Bool) async throws {
    guard !isLeaving else {
      due = Instant(nanoseconds: .min)
      return
    }
    let now = world.clock.now
    let fileCount = try await files.list().count
    let isConcerned = last.map { $0.isWaiting || $0.fileCount != fileCount || members.mayNeedCopies(since: $0.members) }
    if fileCount > 0, isConcerned ?? true {
      due = now + pace.delay(world.entropy)
    } else if last != nil {
      last?.members = members
    } else {
      // Without files, there is nothing to look after before the regular look.
      let again = now + Self.lookPause * pace.stretch(beyond: 12) + pace.delay(world.entropy)
      last = Look(members: members, isDone: true, isWaiting: false, fileCount: 0, again: again)
    }
  }

  private func keep(among members: Members) async throws -> (isDone: Bool, isWaiting: Bool) {
    var isDone = members.staying.contains(localHostID) ? true : try await moveClips()
    var isWaiting = false
    let allUp = members.allUp
    try await store.eachTitle(isExact: false) { title in
      guard title.holders.contains(localHostID) else { return }
      if allUp.canImprove(title.holders.filter(members.staying.contains)) { isWaiting = true }
      guard isMine(title, members) else { return }
      try Task.checkCancellation()
      do throws(MediaFailure) { try await keep(title, members) } catch {
        logger.warning("a title has too few copies", ["video": title.videoID, "reason": "\(error)"])
        isDone = false
      }
    }
    return (isDone, isWaiting)
  }

  /// Whether a title stands on too few nodes that stay, and this one is to care for it.
  private func isMine(_ title: PlacedTitle, _ members: Members) -> Bool {
    let staying = title.holders.filter(members.staying.contains)
    if !members.staying.contains(localHostID) { return true }
    guard members.canImprove(staying) else { return false }
    let living = title.holders.filter { directory.liveAddress(ofNode: $0) != nil }.sorted()
    return living.first { !members.staying.contains($0) } ?? living.first == localHostID
  }

  private func keep(_ title: PlacedTitle, _ members: Members) async throws(MediaFailure) {
    var holders = title.holders.filter(members.staying.contains)
    let before = holders.count
    if before < members.copies || members.canImprove(holders) {
      do throws(MediaFailure) {
        let files = try await whole(title)
        // What is lost here is no reason to stay.
        guard !files.isEmpty else { return }
        repeat {
          holders.append(try await copies.add(files, besides: holders))
        } while members.canImprove(holders)
      } catch {
        // Another one that has it makes the copy when this node has left: what is here may be damaged.
        let isLeft = !members.staying.contains(localHostID) && before > 0
        guard isLeft || holders.count > before else { throw error }
        logger.warning("postponed copying a title to another node", ["video": title.videoID, "reason": "\(error)"])
      }
    }
    do throws(QueryFailure) { try await store.move(title, to: holders) } catch {
      throw MediaFailure(.copyFailed, error.message)
    }
    logger.info(
      "updated the nodes that store a title",
      ["video": title.videoID, "holders": holders.sorted().joined(separator: " ")])
  }

  /// What a title is made of, each file checked. Empty where one of them is nowhere to be had.
  private func whole(_ title: PlacedTitle) async throws(MediaFailure) -> [PublishedFile] {
    do {
      let all = try await files.files(namedBy: title.roots)
      for file in all { _ = try await files.open(file) { [0..<$0] } }
      return all
    } catch FileStoreFailure.missing {
      logger.error("a published file is missing and no copy was found", ["video": title.videoID])
      return []
    } catch { throw MediaFailure(.diskFailed, "\(error)") }
  }

  /// - Returns: whether no job needs a clip that is here alone. One that is here no more fails its job, wherever it is.
  private func moveClips() async throws(QueryFailure) -> Bool {
    var jobs = try? await store.allOpenJobs(isExact: true)
    if jobs == nil { jobs = try await store.allOpenJobs(isExact: false) }
    var isDone = jobs != nil
    for job in jobs ?? [] where job.uploadNode == localHostID && !job.isOver {
      do {
        guard try await world.disk.status("\(paths.uploads)/\(job.uploadID)") != nil else { continue }
        let host = try await copies.add(upload: job.uploadID)
        try await store.move(job, to: host)
        logger.info("moved a source to another node", ["job": job.id.description, "host": host])
      } catch {
        logger.warning("could not move a source to another node", ["job": job.id.description, "reason": "\(error)"])
        isDone = false
      }
    }
    return isDone
  }
}

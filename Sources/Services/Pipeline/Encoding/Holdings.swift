// Published files stand on as many nodes as the keyspace has replicas, also when nodes have gone. Each node looks at
// all titles when members come or go, and each hour, and cares for those that it has files of: one that leaves takes
// them to others first, and clips that are still to be encoded too; where a copy is missing, the first living holder
// makes it.

import Base
import Media
import MediaStore
import Query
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

    /// Whether the copies are too few, or in too few racks, and a node that is up could change that.
    func canImprove(_ holders: [String]) -> Bool {
      if holders.count < copies { return !able.isSubset(of: holders) }
      let used = Set(holders.map { racks[$0] })
      // The bound is for a rack whose nodes are up but take nothing.
      return used.count < copies && holders.count < 2 * copies && able.contains { !used.contains(racks[$0]) }
    }
  }

  private static let retryPause = Duration.seconds(10)
  private static let lookPause = Duration.seconds(3600)

  private let world: World
  private let directory: any EncodingDirectory
  private let localHostID: String
  private let paths: EncodingPaths
  private let copies: Copies
  private let files: FileStore
  private let store: JobStore
  private let logger: Logger
  /// Among whom this node has nothing left to do.
  private var settled: Members?
  /// The last look, which left something to do, and when the next one is due.
  private var tried: (members: Members, again: Instant)?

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
    return !members.staying.contains(localHostID) && members != settled
  }

  /// Does what is to be done since members have come or gone.
  func keep() async throws {
    let members = Members(directory)
    if let tried, world.clock.now > tried.again + Self.lookPause { settled = nil }
    guard members != settled else { return }
    if let tried, tried.members == members, world.clock.now < tried.again { return }
    tried = (members, world.clock.now + Self.retryPause)
    do { if try await keep(among: members) { settled = members } } catch QueryFailure.invalid {
      // Nobody has loaded the services' tables.
      settled = members
    }
  }

  /// - Returns: whether nothing is left to do.
  private func keep(among members: Members) async throws -> Bool {
    var isDone = members.staying.contains(localHostID) ? true : try await moveClips()
    try await store.eachTitle(isExact: false) { title in
      guard isMine(title, members) else { return }
      try Task.checkCancellation()
      do throws(MediaFailure) { try await keep(title, members) } catch {
        logger.warning("a title has too few copies", ["video": title.videoID, "reason": "\(error)"])
        isDone = false
      }
    }
    return isDone
  }

  /// Whether a title stands on too few nodes that stay, and this one is to care for it.
  private func isMine(_ title: PlacedTitle, _ members: Members) -> Bool {
    guard title.holders.contains(localHostID) else { return false }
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

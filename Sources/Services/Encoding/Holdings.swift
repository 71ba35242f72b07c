// Published files stand on two nodes, also when nodes have gone. Each node looks at all titles when members come or go,
// and cares for those that it has files of: one that leaves takes them to others first, and clips that are still to be
// encoded too; where one has died and is a member no more, the first of those that are left makes another copy.

import Base
import Media
import Query
import World

/// Loop-bound.
final class Holdings {
  /// Who was a member at a look, and who of them stayed.
  private struct Members: Equatable {
    var all: Set<String>
    var staying: Set<String>

    init(_ nodes: [MediaNode]) {
      all = Set(nodes.map(\.hostID))
      staying = Set(nodes.filter { !$0.isLeaving }.map(\.hostID))
    }
  }

  private static let retryPause = Duration.seconds(10)
  private static let maxPlaylistBytes = 16 << 20

  private let world: World
  private let directory: any EncodingDirectory
  private let localHostID: String
  private let paths: EncodingPaths
  private let copies: Copies
  private let store: JobStore
  private let logger: Logger
  /// Among whom this node has nothing left to do.
  private var settled: Members?
  /// The last look, which left something to do, and when the next one is due.
  private var tried: (members: Members, again: Instant)?

  init(
    world: World, directory: any EncodingDirectory, localHostID: String, paths: EncodingPaths, copies: Copies,
    store: JobStore, logger: Logger
  ) {
    self.world = world
    self.directory = directory
    self.localHostID = localHostID
    self.paths = paths
    self.copies = copies
    self.store = store
    self.logger = logger
  }

  /// Whether this node leaves, and what it has may stand on no other yet.
  var isOwing: Bool {
    let members = Members(directory.members())
    return !members.staying.contains(localHostID) && members != settled
  }

  /// Does what is to be done since members have come or gone.
  func keep() async throws(QueryFailure) {
    let members = Members(directory.members())
    guard members != settled else { return }
    if let tried, tried.members == members, world.clock.now < tried.again { return }
    tried = (members, world.clock.now + Self.retryPause)
    do throws(QueryFailure) { if try await keep(among: members) { settled = members } } catch {
      // Nobody has loaded the services' tables.
      guard case .invalid = error else { throw error }
      settled = members
    }
  }

  /// - Returns: whether nothing is left to do.
  private func keep(among members: Members) async throws(QueryFailure) -> Bool {
    var isDone = members.staying.contains(localHostID) ? true : try await moveClips()
    var last: String?
    repeat {
      let titles = try await store.titles(after: last)
      for title in titles where isMine(title, members) {
        do throws(MediaFailure) { try await keep(title, members) } catch {
          logger.warning("a title has too few copies", ["video": title.videoID, "reason": "\(error)"])
          isDone = false
        }
      }
      last = titles.count == JobStore.pageTitles ? titles.last?.videoID : nil
    } while last != nil
    return isDone
  }

  /// Whether a title stands on too few nodes that stay, and this one is to care for it.
  private func isMine(_ title: HeldTitle, _ members: Members) -> Bool {
    guard title.holders.contains(localHostID) else { return false }
    let staying = title.holders.filter(members.staying.contains)
    if !members.staying.contains(localHostID) { return true }
    guard staying.count < min(Copies.holders, members.staying.count) else { return false }
    let living = title.holders.filter { directory.liveAddress(ofNode: $0) != nil }.sorted()
    return living.first { !members.staying.contains($0) } ?? living.first == localHostID
  }

  private func keep(_ title: HeldTitle, _ members: Members) async throws(MediaFailure) {
    var holders = title.holders.filter(members.staying.contains)
    if holders.count < min(Copies.holders, members.staying.count) {
      do throws(MediaFailure) {
        let files = try await files(of: title)
        // What is lost here is no reason to stay.
        guard !files.isEmpty else { return }
        holders.append(try await copies.add(files, besides: title.holders))
      } catch {
        // Another one that has it makes the copy when this node has left: what is here may be damaged.
        guard !members.staying.contains(localHostID), !holders.isEmpty else { throw error }
        logger.warning("a title is left to its other holder", ["video": title.videoID, "reason": "\(error)"])
      }
    }
    do throws(QueryFailure) { try await store.move(title, to: holders) } catch {
      throw MediaFailure(.copyFailed, error.message)
    }
    logger.info("a title has moved", ["video": title.videoID, "holders": holders.sorted().joined(separator: " ")])
  }

  /// What a title is made of: its playlists name the rest. Empty where one of them is not here.
  private func files(of title: HeldTitle) async throws(MediaFailure) -> [PublishedFile] {
    var files = title.playlists.compactMap { PublishedFile(name: $0) }
    var next = 0
    while next < files.count {
      let file = files[next]
      let path = "\(paths.media)/\(file.name)"
      next += 1
      do throws(DiskFailure) {
        guard let status = try await world.disk.status(path) else {
          logger.error("a published file is not here", ["video": title.videoID, "file": path])
          return []
        }
        guard PublishedFile.namesOthers(file.name), status.sizeBytes <= Self.maxPlaylistBytes else { continue }
        let playlist = try await world.disk.open(path, .read)
        defer { playlist.close() }
        let text = String(decoding: try await playlist.read(at: 0, count: Int(status.sizeBytes)), as: UTF8.self)
        for named in PublishedFile.named(in: text) where !files.contains(named) { files.append(named) }
      } catch { throw MediaFailure(.diskFailed, "\(error)") }
    }
    // Playlists last, so that none names what is not there.
    return files.reversed()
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
        logger.info("a clip has moved", ["job": job.id.description, "host": host])
      } catch {
        logger.warning("a clip cannot be moved", ["job": job.id.description, "reason": "\(error)"])
        isDone = false
      }
    }
    return isDone
  }
}

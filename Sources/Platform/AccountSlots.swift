// Playback's stream slots and downloads, as accounts count them.

import Accounts
import Base
import Playback
import Web

struct AccountSlots: StreamSlots, DownloadKeeper {
  let streams: Streams
  let downloads: Downloads
  let accounts: AccountService

  func claim(_ question: StreamQuestion) async throws {
    var stream = PlayingStream(
      id: question.id, sessionID: question.account.sessionID, device: question.device, videoID: question.videoID)
    stream.plan = question.plan
    try await streams.begin(stream, of: question.account.userID, limit: question.plan.maxStreams)
  }

  func renew(_ id: UUID, of account: Account, lease: String?) async throws -> StreamRenewal {
    try await accounts.renewStream(id, of: account, lease: lease)
  }

  func keep(_ question: DownloadQuestion) async throws -> KeptTitle {
    let download = Download(
      id: question.id, sessionID: question.account.sessionID, device: question.device, videoID: question.videoID,
      profileID: question.profileID)
    return KeptTitle(try await downloads.keep(download, of: question.account.userID, limit: question.limit))
  }

  func find(_ id: UUID, of account: Account) async throws -> KeptTitle {
    KeptTitle(try await downloads.find(id, of: account.userID, sessionID: account.sessionID))
  }

  func end(_ id: UUID, of account: Account) async throws { try await downloads.end(id, of: account.userID) }
}

extension KeptTitle {
  fileprivate init(_ download: Download) {
    self.init(
      downloadID: download.id, videoID: download.videoID, device: download.device,
      expiresMilliseconds: download.expiresMilliseconds)
  }
}

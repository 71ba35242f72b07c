// A node by itself. Healing from other nodes and from a bucket: Cluster/Processes.

import Base
import Crypto
import Media
import TestWorld
import Testing

@testable import MediaStore

private final class Alone: MediaDirectory {
  func members() -> [MediaNode] { [] }
}

@Suite struct FileStoreTests {
  private let loop = TestLoop()
  private let store: FileStore
  private let file: PublishedFile
  private let contents: MemoryDisk.Contents

  /// One file of three blocks.
  init() {
    let others = OtherNodes(world: loop.world, directory: Alone(), localHostID: "a", bearerTokens: nil)
    store = FileStore(world: loop.world, directory: "media", others: others)
    let bytes = [UInt8](repeating: 7, count: 2 * BlockChecksums.blockBytes + 9)
    file = PublishedFile(sha256: Hex.encode(SHA256.digest(bytes)), type: "mp4")
    contents = loop.disk.put(store.path(file), bytes)
  }

  private func served() -> [Bool] {
    loop.pass(.seconds(10))
    return (0..<3).map { (block: Int) in
      let start = Int64(block * BlockChecksums.blockBytes)
      return (try? loop.run { _ = try await self.store.open(self.file) { _ in [start..<start + 1] } }) != nil
    }
  }

  @Test func aRottenBlockIsRefusedAndTheOthersAreServed() {
    #expect(served() == [true, true, true])
    contents.bytes[BlockChecksums.blockBytes + 5] = 6
    #expect(served() == [true, false, true])
  }

  @Test func nothingIsServedOfAFileThatWasCut() {
    #expect(served() == [true, true, true])
    contents.bytes.removeLast()
    #expect(served() == [false, false, false])
  }

  @Test func anEmptyFileIsNoneWhateverItsChecksumsSay() {
    contents.bytes = []
    loop.disk.put("media/.sums/\(file.name)", "")
    #expect(throws: FileStoreFailure.damaged) { try loop.run { try await self.store.text(self.file) } }
  }

  @Test func checksumsAreMadeOfAWholeFileAlone() {
    loop.disk.put("media/.sums/\(file.name)", [UInt8](repeating: 0, count: 24))
    contents.bytes[0] = 6
    #expect(served() == [false, false, false])
    contents.bytes[0] = 7
    #expect(served() == [true, true, true])
  }
}

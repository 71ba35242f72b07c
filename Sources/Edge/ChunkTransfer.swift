// One chunk on its way into the cache, for all requests that wait for it. Each block is checked as it arrives and then
// written, and from that moment it can be sent. If an upstream fails, the next one continues from the last good block.

import MediaStore
import World

/// Loop-bound.
final class ChunkTransfer {
  private let file: CachedFile
  private let chunk: Chunk
  private let range: Range<Int64>
  private let isFill: Bool
  private let health: EdgeHealth
  private let timers: Timers
  private var target: (any DiskFile)?
  /// From the start of the chunk.
  private var checkedBytes: Int64 = 0
  private var writtenBytes: Int64 = 0
  private var failure: (any Error)?
  private var isOver = false
  private var waiting: [() -> Void] = []

  init(_ chunk: Chunk, of file: CachedFile, isFill: Bool, health: EdgeHealth, timers: Timers) {
    self.file = file
    self.chunk = chunk
    range = file.range(of: chunk)
    self.isFill = isFill
    self.health = health
    self.timers = timers
  }

  var unwrittenBytes: Int64 { Int64(range.count) - writtenBytes }

  /// - Returns: the chunk's file, and how many of its bytes can be sent: more than `offset`.
  func wait(beyond offset: Int64) async throws -> (file: any DiskFile, bytes: Int64) {
    await wait { self.writtenBytes > offset || self.isOver }
    guard let target, writtenBytes > offset else { throw failure ?? CancellationError() }
    return (target, writtenBytes)
  }

  func waitForEnd() async throws {
    await wait { self.isOver }
    if let failure { throw failure }
  }

  /// - Parameter forget: is called before those who wait learn of the end.
  func run(into store: ChunkStore, from upstreams: Upstreams, forget: () -> Void) async {
    do {
      let target = try await store.create(chunk, of: file)
      self.target = target
      try await upstreams.ask(for: file.published) { upstream, request in
        let outcome = await fetchRest(request, from: upstream, with: upstreams.fetch)
        if let failure { throw failure }
        return outcome
      }
      await wait { self.writtenBytes == self.range.count || self.failure != nil }
      if let failure { throw failure }
      store.finish(chunk, target)
      health.diskWorked()
    } catch {
      failure = error
      if let failure = error as? DiskFailure { health.diskFailed(failure) }
      await store.remove(chunk)
    }
    forget()
    isOver = true
    wake()
  }

  private func fetchRest(_ whole: FetchRequest, from upstream: Upstream, with fetch: any Fetch) async
    -> Upstreams.Outcome
  {
    let tier = upstream.tier
    var request = whole
    request.headers = [FetchHeader("Range", "bytes=\(range.lowerBound + checkedBytes)-\(range.upperBound - 1)")]
    // A refusal has a body too.
    request.maxBodyBytes = max(4096, Int64(range.count) - checkedBytes)
    var unchecked: [UInt8] = []
    var isWrong = false
    var transfer: (any FetchTransfer)?
    var isTooSlow = false
    var bytesBefore = checkedBytes
    let pace = upstream.maxBlockTime.map { time in
      timers.every(time) { [self] in
        isTooSlow = isTooSlow || checkedBytes == bytesBefore
        bytesBefore = checkedBytes
        if isTooSlow { transfer?.cancel() }
      }
    }
    let result: Result<FetchResponse, FetchFailure> = await suspend { resume in
      transfer = fetch.stream(
        request,
        received: { [self] bytes in
          guard !isWrong else { return }
          unchecked += bytes
          isWrong = !takeBlocks(from: &unchecked, tier: tier)
          if isWrong || failure != nil { transfer?.cancel() }
        }, completion: resume)
    }
    pace?.stop()
    transfer = nil
    if checkedBytes == range.count {
      health.fetches[tier, default: 0] += 1
      return .done
    }
    if isTooSlow, !isWrong { return .tooSlow }
    return isWrong || (try? result.get())?.isSuccess == true ? .wrongBytes : .incomplete(result)
  }

  /// - Returns: false if a block is wrong.
  private func takeBlocks(from unchecked: inout [UInt8], tier: Tier) -> Bool {
    while checkedBytes < range.count {
      let count = min(BlockChecksums.blockBytes, range.count - Int(checkedBytes))
      guard unchecked.count >= count else { break }
      let block = Array(unchecked.prefix(count))
      unchecked.removeFirst(count)
      guard file.checksums.matches(block, at: range.lowerBound + checkedBytes) else { return false }
      write(block)
      if isFill {
        health.fillBytes[tier, default: 0] += Int64(count)
      } else {
        health.missedBytes[tier, default: 0] += Int64(count)
      }
    }
    return true
  }

  /// Writes to one file complete in order.
  private func write(_ block: [UInt8]) {
    let offset = checkedBytes
    let end = offset + Int64(block.count)
    checkedBytes = end
    target?.write(block, at: offset) { [self] result in
      if case .failure(let error) = result { failure = failure ?? error }
      if failure == nil { writtenBytes = end }
      wake()
    }
  }

  private func wait(until condition: () -> Bool) async {
    while !condition() {
      await suspend { (resume: @escaping (()) -> Void) in
        // This may run in a later turn of the loop.
        if condition() { resume(()) } else { waiting.append { resume(()) } }
      }
    }
  }

  private func wake() {
    let woken = waiting
    waiting = []
    for resume in woken { resume() }
  }
}

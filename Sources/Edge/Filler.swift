// Fetches the files of an edge's plan, the most valuable first: within the fill window or on request, and within the
// limits on rate and daily bytes. The cache itself records the progress, so a fill resumes wherever it was cut off.

import Base
import EdgeAPI
import World

/// Loop-bound.
final class Filler {
  /// What survives a restart.
  private struct Ledger: ByteCodable, Equatable {
    /// `FillSettings.day`, and the bytes that were fetched in it.
    var day: Int64 = 0
    var bytes: Int64 = 0
    /// The last request for a fill that is done.
    var requestMilliseconds: Int64 = 0

    init() {}

    func encode(to writer: inout ByteWriter) {
      for value in [day, bytes, requestMilliseconds] { writer.count(Int(value)) }
    }

    init(from reader: inout ByteReader) throws(DecodeError) {
      day = Int64(try reader.number())
      bytes = Int64(try reader.count(max: 1 << 60))
      requestMilliseconds = Int64(try reader.number())
    }
  }

  private static let ledgerFile = "fill"
  private static let chunksAtOnce = 4
  /// A step looks at no more files, so that a large plan does not hold up the loop.
  private static let filesAtOnce = 2048
  private static let requestLifetimeMilliseconds: Int64 = 12 * 3_600_000

  private(set) var state = EdgeReport.FillState.noPlan
  private(set) var plan = EdgePlan()
  /// The files before this one are cached, or have failed in this pass.
  private var next = 0
  private var seenLosses = 0
  private var failure: (any Error)?
  private var delay = RetryDelay(first: .seconds(2), longest: .seconds(8))
  private var ledger = Ledger()
  private var savedLedger = Ledger()
  private let cache: EdgeCache
  private let control: ControlLink
  private let world: World

  init(cache: EdgeCache, control: ControlLink, world: World) {
    self.cache = cache
    self.control = control
    self.world = world
  }

  func load() async {
    ledger = (try? await world.disk.contents(of: Self.ledgerFile, maxBytes: 64)).flatMap(Ledger.decoded) ?? Ledger()
    savedLedger = ledger
  }

  func follow(_ plan: EdgePlan) {
    self.plan = plan
    state = .waiting
    next = 0
    failure = nil
    cache.store.protect(plan)
  }

  /// Goes on until the plan is done or must wait.
  /// - Throws: why a file could not be fetched, once the others have been tried.
  func run() async throws {
    var stop: EdgeReport.FillState?
    var saveAt = world.clock.now + .seconds(10)
    while stop == nil {
      stop = try await step()
      state = stop ?? .filling
      guard ledger != savedLedger, stop != nil || world.clock.now >= saveAt else { continue }
      savedLedger = ledger
      saveAt = world.clock.now + .seconds(10)
      try await world.disk.replace(Self.ledgerFile, with: ledger.encoded)
    }
    guard stop == .failing, let failure else { return }
    try await backOff()
    next = 0
    self.failure = nil
    throw failure
  }

  private func backOff(retryAfter: Duration? = nil) async throws {
    let wait = delay.next(world.entropy, retryAfter: retryAfter)
    try await world.spawner.sleep(wait)
  }

  /// Fetches a few chunks.
  /// - Returns: why it stops; nil if there is more to do.
  private func step() async throws -> EdgeReport.FillState? {
    guard let instructions = control.instructions, !plan.version.isEmpty else { return .noPlan }
    if seenLosses != cache.store.lostPlannedChunks, next == plan.items.count, failure == nil {
      seenLosses = cache.store.lostPlannedChunks
      next = 0
    }
    guard let (item, missing) = nextMissing() else {
      guard next == plan.items.count else {
        try await world.spawner.sleep(.milliseconds(1))
        return nil
      }
      if failure != nil { return .failing }
      if plan.version == instructions.planVersion { ledger.requestMilliseconds = instructions.fillRequestMilliseconds }
      return .complete
    }
    guard isOpen(instructions) else { return .waiting }
    let day = instructions.fill.day(atSeconds: control.nowSeconds)
    if ledger.day != day {
      ledger.day = day
      ledger.bytes = 0
    }
    var chunks: [Chunk] = []
    var bytes: Int64 = 0
    for chunk in missing {
      let total = bytes + Int64(chunk.range(in: item.sizeBytes).count)
      let isAffordable = ledger.bytes + total <= instructions.fill.dailyBytes
      guard isAffordable, cache.store.index.canProtect(total) else {
        if chunks.isEmpty { return isAffordable ? .noSpace : .dailyLimit }
        break
      }
      chunks.append(chunk)
      bytes = total
    }
    let began = world.clock.now
    state = .filling
    guard await fetch(chunks, of: item) else { return nil }
    delay.reset()
    ledger.bytes += bytes
    try await keepRate(bytes: bytes, since: began)
    return nil
  }

  /// Waits in steps, because an operator may raise the rate meanwhile.
  private func keepRate(bytes: Int64, since began: Instant) async throws {
    while let rate = control.instructions?.fill.bitsPerSecond {
      let left = (began + .seconds(Double(bytes * 8) / Double(rate))) - world.clock.now
      try await world.spawner.sleep(min(left, .seconds(1)))
      if left <= .seconds(1) { return }
    }
  }

  private func isOpen(_ instructions: EdgeInstructions) -> Bool {
    let request = instructions.fillRequestMilliseconds
    return instructions.fill.isOpen(atSeconds: control.nowSeconds)
      || (request > ledger.requestMilliseconds && control.nowMilliseconds < request + Self.requestLifetimeMilliseconds)
  }

  private func nextMissing() -> (EdgePlan.Item, [Chunk])? {
    let end = min(plan.items.count, next + Self.filesAtOnce)
    while next < end {
      let missing = cache.missingChunks(of: plan.items[next], max: Self.chunksAtOnce)
      if !missing.isEmpty { return (plan.items[next], missing) }
      next += 1
    }
    return nil
  }

  /// A file that fails is skipped for this pass.
  /// - Returns: whether the chunks were fetched.
  private func fetch(_ chunks: [Chunk], of item: EdgePlan.Item) async -> Bool {
    do {
      let file = try await cache.file(item.file, mayFetch: true)
      guard file.sizeBytes == item.sizeBytes else { throw EdgeFailure("\(item.file.name) differs from the plan") }
      let running = chunks.map { chunk in world.spawner.begin { try await self.cache.fill(chunk, of: file) } }
      for one in running { try await one.result().get() }
      return true
    } catch {
      if let wait = (error as? EdgeFailure)?.retryAfter { try? await backOff(retryAfter: wait) }
      // The plan may have been replaced meanwhile.
      guard next < plan.items.count, plan.items[next].file == item.file else { return false }
      failure = error
      next += 1
      return false
    }
  }
}

import Base
import Crypto
import EdgeAPI
import Media
import TestWorld
import Testing

private let mebibyte = 1 << 20
private let node = FakeUpstream.node
private let peer = FakeUpstream.peer

private func withPeer(_ upstream: FakeUpstream) { upstream.instructions.peers = [.init(url: peer, isInSite: true)] }

@Suite struct EdgeServingTests {
  @Test func aCrowdOnAColdFileCausesOneFetchWhichIsPassedOnAsItArrives() throws {
    let bed = try EdgeBed { $0.faults[node] = .slow }
    let file = bed.publish(bytes: 600_000)
    let requests = try (0..<200).map { _ in try bed.begin(bed.path(file)) }
    bed.loop.drain()
    #expect(requests.allSatisfy { $0.answer.body.count == 262_144 })
    bed.pass(seconds: 4)
    #expect(requests.allSatisfy { $0.answer.body == bed.upstream.files[file] })
    #expect(bed.upstream.ranges == ["\(node) bytes=0-599999"])
  }

  @Test func aRangeFetchesOnlyItsChunks() throws {
    let bed = try EdgeBed()
    let file = bed.publish(bytes: 7 * mebibyte)
    let answer = try bed.get(bed.path(file) + "?CMCD=bl%3D0%2Cbs", "Range: bytes=4194000-4195000")
    #expect(answer.status == 206 && answer.body[...] == bed.upstream.files[file]?[4_194_000...4_195_000])
    #expect(bed.upstream.ranges.count == 2 && bed.chunk(0, of: file) == nil)
    #expect(try bed.get(bed.path(file), "Range: bytes=4194000-4195000").body == answer.body)
    #expect(try bed.upstream.ranges.count == 2 && bed.metric("cmcd_starved_requests_total") == 1)
    #expect(try bed.get(bed.path(file), "Range: bytes=99999999999999999999-").status == 416)
    #expect(try bed.get(bed.path(file), "Range: bytes=0-9,5-20").body == bed.upstream.files[file])
  }

  @Test func furtherRangesAtOneURLAreCheckedLikeTheFirst() throws {
    let bed = try EdgeBed()
    let file = bed.publish(bytes: 7 * mebibyte)
    let path = bed.path(file, seconds: 5)
    func serves(_ range: ClosedRange<Int>) throws -> Bool {
      let answer = try bed.get(path, "Range: bytes=\(range.lowerBound)-\(range.upperBound)")
      return answer.status == 206 && answer.body[...] == bed.upstream.files[file]?[range]
    }
    #expect(try serves(0...99) && serves(100...199) && serves(2_000_000...3_000_000))
    #expect(try bed.get(path, "Range: bytes=0-99\r\nIf-None-Match: *").status == 304)
    #expect(try bed.get(path, "Range: bytes=0-99\r\nIf-Range: \"other\"").status == 200)
    bed.chunk(0, of: file)?.bytes[150] ^= 1
    #expect(try serves(100...199) && bed.metric("damaged_chunks_total") == 1)
    bed.pass(seconds: 6)
    #expect(try bed.get(path, "Range: bytes=100-199").status == 403)
  }

  @Test func badSignaturesAreRefusedAndCounted() throws {
    let bed = try EdgeBed()
    let file = bed.publish(bytes: 100)
    let other = bed.publish(bytes: 101)
    let foreign = MediaAddresses(keys: [[1, 2, 3]]).fillPath(file, nowSeconds: bed.upstream.nowSeconds).text
    let brief = bed.path(file, seconds: 2)
    #expect(try bed.get(brief).status == 200)
    bed.pass(seconds: 3)
    let altered = bed.path(file).replacing(file.name, with: other.name)
    #expect(
      try [brief, altered, foreign, "/media/\(file.name)"].map { try bed.get($0).status } == [403, 403, 403, 403])
    #expect(try bed.metric(#"refused_requests_total{cause="invalid"}"#) == 3)
    #expect(try bed.metric(#"refused_requests_total{cause="expired"}"#) == 1)
  }

  @Test(arguments: [-86_400, 86_400]) func aWrongClockChangesNothing(skew: Int64) throws {
    let bed = try EdgeBed { $0.skewSeconds = skew }
    let file = bed.publish(bytes: 100)
    #expect(try bed.serves(file) && bed.get(bed.path(file, seconds: -5)).status == 403)
    bed.upstream.faults[node] = .down
    try bed.restart()
    #expect(try bed.serves(file) && bed.get(bed.path(file, seconds: -500)).status == 403)
  }

  @Test func anExpiredPassIsHonouredForABoundedTimeAndOnlyInAnOutage() throws {
    let bed = try EdgeBed()
    let file = bed.publish(bytes: 100)
    let live = bed.path(file, seconds: 10)
    let dead = bed.path(file, seconds: -10)
    #expect(try bed.serves(file))
    bed.upstream.faults[node] = .down
    bed.pass(seconds: 20)
    #expect(try bed.get(live).status == 200 && bed.get(dead).status == 403)
    bed.pass(seconds: 95)
    #expect(try bed.get(live).status == 403)

    bed.upstream.faults[node] = nil
    let later = bed.path(file, seconds: 2)
    bed.pass(seconds: 4)
    #expect(try bed.get(later).status == 403)
  }

  @Test func aRenewedStreamsURLOutlivesItsPassAndAnOutage() throws {
    let bed = try EdgeBed()
    let path = bed.path(bed.publish(bytes: 100), seconds: -10)
    #expect(try bed.get(path).status == 403)
    bed.upstream.streamAnswer = .init(StreamAllowance(endsAt: bed.upstream.nowSeconds + 10))
    #expect(try bed.get(path).status == 200)
    bed.upstream.faults[node] = .down
    bed.pass(seconds: 100)
    #expect(try bed.get(path, "Range: bytes=0-9").status == 206)
    bed.pass(seconds: 11)
    #expect(try bed.get(path, "Range: bytes=0-9").status == 403)
  }

  @Test func aRestartInAnOutageRevivesNoPass() throws {
    let bed = try EdgeBed()
    let file = bed.publish(bytes: 100)
    let path = bed.path(file, seconds: 10)
    #expect(try bed.get(path).status == 200)
    bed.pass(seconds: 20)
    bed.upstream.faults[node] = .down
    try bed.restart()
    #expect(try bed.get(path).status == 403 && bed.serves(file))
  }

  @Test func aRestartLeavesOtherProgramsFiles() throws {
    let bed = try EdgeBed()
    try bed.loop.run { try await bed.loop.disk.makeDirectories("cache/pip/http") }
    bed.loop.disk.put("cache/pip/http/theirs", [1])
    try bed.restart()
    #expect(bed.loop.disk.files["cache/pip/http/theirs"] != nil)
  }

  @Test func aRemovedEdgeStopsServing() throws {
    let bed = try EdgeBed()
    let file = bed.publish(bytes: 100)
    #expect(try bed.serves(file))
    bed.upstream.key = nil
    bed.pass(seconds: 2)
    #expect(try bed.get(bed.path(file)).status == 404 && bed.get("/health").status == 503)
  }

  @Test func anotherEdgeGetsOnlyWhatIsCached() throws {
    let bed = try EdgeBed()
    let file = bed.publish(bytes: 100, type: "m3u8")
    let path = bed.upstream.addresses.fillPath(file, nowSeconds: bed.upstream.nowSeconds).text
    #expect(try bed.get(path).status == 404 && bed.upstream.ranges.isEmpty)
    #expect(try bed.get(bed.path(file)).status == 200)
    #expect(try bed.get(path).body == bed.upstream.files[file])
  }

  @Test func aPlaylistIsKeptInMemoryOnlyWhileItIsCached() throws {
    let bed = try EdgeBed()
    let file = bed.publish(bytes: 100, type: "m3u8")
    let first = try bed.get(bed.path(file)).body
    #expect(try bed.get(bed.path(file)).body == first)
    bed.plan([])
    bed.upstream.lists[.allowed] = KeySet([]).encoded
    bed.upstream.files[file] = nil
    bed.pass(seconds: 10)
    #expect(try bed.get(bed.path(file)).status == 404)
  }

  @Test func aPurgedFileDoesNotComeBackFromANeighbour() throws {
    let bed = try EdgeBed(withPeer)
    let file = bed.publish(bytes: 1000)
    bed.upstream.peerFiles = [file]
    bed.upstream.faults[node] = .down
    #expect(try bed.serves(file))
    bed.upstream.faults[node] = nil
    bed.plan([])
    bed.upstream.lists[.allowed] = KeySet([]).encoded
    bed.pass(seconds: 10)
    bed.upstream.faults[node] = .down
    #expect(try bed.get(bed.path(file)).status == 404)
  }

  @Test func itRestartsWarmWithoutANode() throws {
    let bed = try EdgeBed()
    let file = bed.publish(bytes: 3 * mebibyte)
    #expect(try bed.serves(file))
    bed.upstream.faults[node] = .down
    try bed.restart()
    #expect(try bed.serves(file))
  }
}

@Suite struct EdgeDamageTests {
  @Test(arguments: [true, false]) func aFlippedBitIsNeverServedAndIsHealedFromAPeer(isWritten: Bool) throws {
    let bed = try EdgeBed(withPeer)
    let file = bed.publish(bytes: 3 * mebibyte)
    #expect(try bed.serves(file))
    bed.upstream.peerFiles = [file]
    if isWritten { bed.chunk(1, of: file)?.bytes[700_000] ^= 1 } else { bed.chunk(1, of: file)?.rot(at: 700_000) }
    bed.pass(seconds: isWritten ? 0 : 1)
    #expect(try bed.serves(file) && bed.metric("damaged_chunks_total") == 1)
    #expect(bed.upstream.ranges.last == "\(peer) bytes=2097152-3145727")
  }

  @Test(arguments: [(FakeUpstream.Fault.wrongBytes, 524_288), (.cutOff, 262_144), (.down, 0)])
  func theNextUpstreamContinuesFromTheLastGoodBlock(fault: FakeUpstream.Fault, offset: Int) throws {
    let bed = try EdgeBed(withPeer)
    let file = bed.publish(bytes: 600_000)
    bed.upstream.peerFiles = [file]
    bed.upstream.faults[peer] = fault
    #expect(try bed.serves(file) && bed.upstream.ranges.last == "\(node) bytes=\(offset)-599999")
  }

  @Test func wrongBytesFromEveryUpstreamAreRefused() throws {
    let bed = try EdgeBed { $0.faults[node] = .wrongBytes }
    let file = bed.publish(bytes: 100)
    #expect(try bed.get(bed.path(file)).status == 404 && bed.chunk(0, of: file) == nil)
    #expect(try bed.metric(#"upstream_failures_total{cause="wrong_bytes"}"#) == 1)
  }

  @Test func aFailingDiskTakesTheEdgeOutOfSteeringForAWhile() throws {
    let bed = try EdgeBed()
    let file = bed.publish(bytes: 1000)
    bed.loop.disk.fullAfterBytes = 500
    for _ in 0..<3 { #expect(try bed.get(bed.path(file)).status == 404) }
    bed.pass(seconds: 2)
    #expect(bed.upstream.report.trouble?.contains("no space") == true)
    bed.loop.disk.fullAfterBytes = .max
    bed.pass(seconds: 30)
    #expect(try bed.upstream.report.trouble == nil && bed.serves(file))
  }

  @Test func aDiskThatFillsUpShrinksTheCache() throws {
    let bed = try EdgeBed()
    let file = bed.publish(bytes: 8 * mebibyte)
    bed.plan([file])
    bed.pass(seconds: 5)
    bed.loop.disk.freeBytes = (10 << 30) - 1
    bed.pass(seconds: 1)
    bed.loop.disk.freeBytes = 10 << 30
    bed.pass(seconds: 3)
    #expect(bed.upstream.report.usedBytes == 6 * mebibyte && bed.upstream.report.fillState == .noSpace)
  }

  @Test func aChunkThatIsEvictedBeforeItsFileExistsLeavesNoFile() throws {
    let bed = try EdgeBed { $0.instructions.capacityBytes = Int64(5 * mebibyte) }
    let files = (1...4).map { _ in bed.publish(bytes: 8 * mebibyte) }
    for file in files { _ = try bed.get(bed.path(file), "Range: bytes=0-9") }
    let requests = try files.flatMap { file in
      try (0..<4).map { try bed.begin(bed.path(file), "Range: bytes=\(2 * $0 * mebibyte)-\(2 * $0 * mebibyte + 9)") }
    }
    bed.pass(seconds: 3)
    #expect(requests.allSatisfy { $0.answer.isWhole })
    let stored = bed.loop.disk.files.filter { $0.key.hasPrefix("cache/") && !$0.key.hasSuffix("checksums") }
    #expect(stored.values.reduce(0) { $0 + $1.bytes.count } == bed.upstream.report.usedBytes)
  }

  /// Whatever happens, a response is a prefix of the right bytes, and the cache stays within its capacity.
  @Test(arguments: [false, true]) func aSlowNeighbourIsLeftUnlessNothingElseAnswers(isNodeDown: Bool) throws {
    let bed = try EdgeBed { $0.instructions.peers = [.init(url: FakeUpstream.peer, isInSite: true)] }
    let file = bed.publish(bytes: 300_000)
    bed.upstream.peerFiles = [file]
    bed.upstream.faults = [FakeUpstream.peer: .trickling, FakeUpstream.node: isNodeDown ? .down : .slow]
    let request = try bed.begin(bed.path(file))
    bed.pass(seconds: isNodeDown ? 40 : 6)
    #expect(request.answer.body == bed.upstream.files[file])
  }

  @Test func aProbeIsAnsweredAndAHungDiskRefusesMisses() throws {
    let bed = try EdgeBed()
    let key = try #require(bed.upstream.key)
    let answer = try bed.get("/probe?nonce=abc").body
    #expect(answer.count > EdgeProbe.blockBytes && EdgeProbe.isAnswer(answer, to: "abc", key: key))
    #expect(!EdgeProbe.isAnswer(answer, to: "abd", key: key))
    var held: [() -> Void] = []
    let later = bed.loop.disk.later
    bed.loop.disk.later = { held.append($0) }
    bed.pass(seconds: 17)
    #expect(bed.upstream.report.trouble == "its disk does not answer")
    let file = bed.publish(bytes: 1000)
    #expect(try bed.get(bed.path(file)).status == 404)
    bed.loop.disk.later = later
    held.forEach(later)
    bed.pass(seconds: 2)
    #expect(try bed.upstream.report.trouble == nil && bed.serves(file))
  }

  @Test(arguments: 1...5) func noFaultYieldsAWrongByte(seed: Int) throws {
    var random = SeededGenerator(seed: UInt64(seed))
    let bed = try EdgeBed(withPeer)
    bed.upstream.instructions.capacityBytes = Int64(5 * mebibyte)
    let files = [100, 300_000, 2_200_000, 4_300_000].map { bed.publish(bytes: $0) }
    bed.upstream.peerFiles = Set(files.suffix(3))
    bed.plan(Array(files.prefix(3)))
    var requests: [(EdgeBed.Request, ArraySlice<UInt8>)] = []
    for _ in 0..<40 {
      let file = files[random.below(files.count)]
      let faults: [FakeUpstream.Fault?] = [nil, nil, nil, .down, .wrongBytes, .cutOff]
      bed.upstream.faults[random.oneIn(2) ? node : peer] = faults[random.below(faults.count)]
      bed.loop.disk.fullAfterBytes = random.oneIn(8) ? 400_000 : .max
      if random.oneIn(3), let chunk = bed.chunk(random.below(2), of: file), !chunk.bytes.isEmpty {
        chunk.bytes[random.below(chunk.bytes.count)] ^= 4
      }
      if random.oneIn(10) { try bed.restart() }
      for _ in 0..<3 {
        let rest = (bed.upstream.files[file] ?? []).dropFirst(random.below(bed.upstream.files[file]?.count ?? 1))
        requests.append((try bed.begin(bed.path(file), "Range: bytes=\(rest.startIndex)-"), rest))
      }
      bed.loop.pass(.milliseconds(500))
      for (request, right) in requests where request.answer.status == 206 {
        let answer = request.answer
        #expect(answer.body == Array(right.prefix(answer.isWhole ? .max : answer.body.count)))
      }
      requests = []
    }
    bed.upstream.faults = [:]
    bed.loop.disk.fullAfterBytes = .max
    bed.pass(seconds: 6)
    #expect(try files.allSatisfy(bed.serves))
    let stored = bed.loop.disk.files.filter { $0.key.hasPrefix("cache/") && !$0.key.hasSuffix("checksums") }
    #expect(stored.values.reduce(0) { $0 + $1.bytes.count } <= 5 * mebibyte)
  }
}

@Suite struct EdgeFillTests {
  /// The test clock's time of day is outside this window.
  private static func closed(_ upstream: FakeUpstream) {
    let hour = (upstream.nowSeconds / 3600 + 12) % 24
    upstream.instructions.fill.window = "\(hour):00-\(hour):30"
  }

  @Test func itWaitsForItsWindowOrARequest() throws {
    let bed = try EdgeBed(Self.closed)
    bed.plan([bed.publish(bytes: 1000)])
    bed.pass(seconds: 5)
    #expect(bed.upstream.report.fillState == .waiting && bed.upstream.ranges.isEmpty)
    bed.upstream.instructions.fillRequestMilliseconds = bed.loop.clock.wallMilliseconds
    bed.pass(seconds: 5)
    #expect(bed.upstream.report.fillState == .complete && bed.upstream.report.filledBytes == 1000)
    bed.plan([bed.publish(bytes: 1000)])
    try bed.restart()
    bed.pass(seconds: 5)
    #expect(bed.upstream.report.fillState == .waiting && bed.upstream.ranges.count == 1)
  }

  @Test func itKeepsItsRateAndItsDailyLimitThroughARestart() throws {
    let bed = try EdgeBed()
    bed.upstream.instructions.fill.bitsPerSecond = 800_000
    bed.upstream.instructions.fill.dailyBytes = 650_000
    bed.plan((0..<9).map { _ in bed.publish(bytes: 100_000) })
    bed.pass(seconds: 5)
    #expect((2...5).contains(bed.upstream.ranges.count))
    bed.pass(seconds: 10)
    try bed.restart()
    bed.pass(seconds: 10)
    #expect(bed.upstream.ranges.count == 6 && bed.upstream.report.fillState == .dailyLimit)
    bed.loop.clock.advance(.seconds(86_400))
    bed.pass(seconds: 10)
    #expect(bed.upstream.ranges.count == 9 && bed.upstream.report.fillState == .complete)
  }

  @Test func aRaisedRateAppliesAtOnce() throws {
    let bed = try EdgeBed { $0.instructions.fill.bitsPerSecond = 100_000 }
    bed.plan((0..<2).map { _ in bed.publish(bytes: mebibyte) })
    bed.pass(seconds: 5)
    bed.upstream.instructions.fill.bitsPerSecond = 1_000_000_000
    bed.pass(seconds: 5)
    #expect(bed.upstream.report.fillState == .complete)
  }

  @Test func aMissIsPassedOnWhenThePlanLeavesNoSpace() throws {
    let bed = try EdgeBed { $0.instructions.capacityBytes = Int64(5 * mebibyte) }
    let planned = bed.publish(bytes: 4 * mebibyte)
    bed.plan([planned])
    bed.pass(seconds: 5)
    #expect(try bed.serves(bed.publish(bytes: 3 * mebibyte)) && bed.chunk(1, of: planned) != nil)
    let stored = bed.loop.disk.files.filter { $0.key.hasPrefix("cache/") && !$0.key.hasSuffix("checksums") }
    #expect(stored.values.reduce(0) { $0 + $1.bytes.count } <= 5 * mebibyte)
  }

  @Test func aFillWaitsForABusyNode() throws {
    let bed = try EdgeBed { $0.faults[node] = .busy }
    bed.plan((0..<5).map { _ in bed.publish(bytes: 1000) })
    bed.pass(seconds: 9)
    #expect(bed.upstream.shedRequests == 1)
    bed.upstream.faults = [:]
    bed.pass(seconds: 25)
    #expect(bed.upstream.report.fillState == .complete)
  }

  @Test func aMissingFileHoldsUpNoOther() throws {
    let bed = try EdgeBed(withPeer)
    let files = (0..<2).map { _ in bed.publish(bytes: 1000) }
    bed.plan(files)
    let bytes = bed.upstream.files.removeValue(forKey: files[0])
    bed.upstream.peerFiles = [files[1]]
    bed.pass(seconds: 5)
    #expect(bed.upstream.report.fillState == .failing && bed.upstream.ranges == ["\(peer) bytes=0-999"])
    bed.upstream.files[files[0]] = bytes
    bed.pass(seconds: 8)
    #expect(bed.upstream.report.fillState == .complete)
  }

  @Test func plannedFilesSurviveOtherTrafficAndLeaveWhenTheyAreNotAllowed() throws {
    let bed = try EdgeBed { $0.instructions.capacityBytes = Int64(mebibyte) }
    let planned = bed.publish(bytes: 500_000)
    bed.plan([planned])
    bed.pass(seconds: 4)
    let others = (0..<5).map { _ in bed.publish(bytes: 300_000) }
    #expect(try others.allSatisfy(bed.serves) && bed.chunk(0, of: planned) != nil)
    bed.upstream.lists[.allowed] = KeySet(others.map(\.cacheKey)).encoded
    bed.pass(seconds: 5)
    #expect(try bed.chunk(0, of: planned) == nil && bed.metric("purged_files_total") == 1)
  }
}

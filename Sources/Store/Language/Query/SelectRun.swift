// One execution of a SELECT: reads partitions or ranges of tokens bit by bit, checks and counts rows, and stops where
// the page, the limit or the data ends. Between pages nothing is kept: the paging state says where to go on.
//
// A page asks for one row more than it shows, so that services know when a full page is the last. Drivers get a paging
// state with it anyway, as from Cassandra: a client that fetches until a page is short would otherwise start over.
//
// With GROUP BY the page, LIMIT and PER PARTITION LIMIT count groups. One counts when it ends, which the first row
// behind it says, and a page ends between two: what is kept of rows that were folded is their aggregates' state alone.
//
// A page that runs out of time ends early if it has a row, and fails otherwise: drivers take an empty page for "no
// row". Aggregates and unpaged queries cannot end early, so their timeout restarts whenever an answer adds rows.

import Base
import CQL
import Coordinator
import Data
import Sessions
import World

/// The memory in which rows are taken apart. One run after another borrows the engine's.
final class RowBuffer {
  var values = RowValues()
}

final class SelectRun {
  typealias Read = (ReadCommand, @escaping SelectRequest.Answer) -> Void

  /// Rows one read may bring: what a node holds of a scan at a time.
  static let maxRowsARead = 5_000
  private static let maxRowsAContendedRead = 200
  /// The least that is read first where rows are filtered or folded; then twice as many each time.
  private static let minRowsAFilteredRead = 500
  /// After a short read, the next read asks for this many times the rows.
  private static let shortReadGrowth = 4
  /// Partitions named by IN that are read side by side.
  static let maxReadsAtOnce = 16
  /// What a frame holds (v4.spec section 2.5), with room for all but the rows.
  private static let maxResultBytes = 255 << 20
  /// A page ends early behind so much: a client gets what it asked for, in more pages.
  static let maxPageBytes = 4 << 20

  private let request: SelectRequest
  /// Nil if the rows come straight from the table.
  private let source: Read?
  private let completion: QueryCompletion

  private let keys: [PartitionKey]
  private let tokenRanges: [TokenRange]
  /// Index of the partition or range that is being read.
  private var target = 0
  /// The last row that was looked at.
  private var cursor: ReadCursor?
  private var rows: ResultRows
  /// Nil if columns are shown as they are.
  private let computed: ComputedRows?
  private var heldBytes: Int { rows.cells.count + (computed?.waitingBytes ?? 0) }
  private var pageLeft: Int
  private var limitLeft: Int
  /// The partition whose rows are being counted, and how many more of them may be shown.
  private var countedKey: PartitionKey?
  private var partitionLeft: Int
  /// A row of it that lives was met.
  private var hasLiveRow = false
  /// Rows were met that only dropped columns held: replicas count them as living, so their limits do not fit.
  private var hasHiddenRows = false
  /// Statics of a partition that was cut off before a live row was met.
  private var alone: Alone?

  /// A class, since it is large and rare.
  private final class Alone {
    let key: PartitionKey
    let values: RowValues
    /// The cursor in front of the partition.
    let start: ReadCursor?

    init(key: PartitionKey, values: RowValues, start: ReadCursor?) {
      self.key = key
      self.values = values
      self.start = start
    }
  }

  private let perPartitionLimit: Int
  private let isGrouped: Bool
  private let isPaged: Bool
  private var rowsAFilteredRead = minRowsAFilteredRead
  /// The row limit of the last command.
  private var askedRows = 0
  /// Lower bounds for the next command's limits, raised by short reads.
  private var minRows = 0
  private var minRowsPerPartition = 0
  private var answerCount = 0
  private var liveRows = 0
  private var tombstones = 0
  private var lastRangeDeletion: Deletion?
  private var stopwatch: Stopwatch
  /// Rows went into the output since the timeout was last checked.
  private var hasNewRows = false
  private var hasOpenGroup = false
  private var isDone = false
  private var isProceeding = false
  /// The target's answer, or that it was asked for.
  private var answer: Result<ReadResponse, RequestFailure>?
  private var isWaiting = false
  /// Where partitions are small, so many are read at once: their answers, and which are on their way.
  private let window: Int
  private var ahead: [Int: Result<ReadResponse, RequestFailure>] = [:]
  private var awaited: Set<Int> = []
  private var nextAhead = 0
  /// The next read has waited for its turn.
  private var hasTurn = false
  /// Held from when the result is large.
  private var room: ResultBudget.Room?

  init(_ request: SelectRequest, began: Instant, source: Read?, completion: @escaping QueryCompletion) {
    self.request = request
    self.source = source
    self.completion = completion
    stopwatch = Stopwatch(start: began)
    let select = request.select
    switch request.plan.scope {
    case .partitions(let keys):
      self.keys = keys
      tokenRanges = []
    case .tokens(let ranges):
      keys = []
      tokenRanges = ranges
    }
    rows = ResultRows(columns: request.columns)
    computed = select.plainSlots == nil || request.isMasked ? ComputedRows(request) : nil
    isGrouped = !select.groupBy.isEmpty
    let isOneRow = select.isAggregate && !isGrouped
    isPaged = request.pageSize != nil && !isOneRow && !select.isSorted
    pageLeft = isPaged ? request.pageSize ?? .max : .max
    // What has to be sorted is limited then (`ComputedRows`).
    let limit = isOneRow || select.isSorted ? nil : request.plan.limit
    limitLeft = request.state?.limit ?? limit ?? .max
    perPartitionLimit = select.isDistinct ? 1 : request.plan.perPartitionLimit ?? .max
    partitionLeft = perPartitionLimit
    let arePartitionsSmall = select.table.clustering.isEmpty || (perPartitionLimit <= 10 && !isGrouped)
    window = keys.count > 1 && arePartitionsSmall ? Self.maxReadsAtOnce : 1
    if let state = request.state { resume(state) }
  }

  private func resume(_ state: PagingState) {
    cursor = state.cursor
    if state.cursor.clustering != nil {
      countedKey = state.cursor.key
      partitionLeft = state.perPartitionLimit ?? perPartitionLimit
      hasLiveRow = state.hasLiveRow
    }
    if !keys.isEmpty {
      target = keys.firstIndex(of: state.cursor.key) ?? keys.count
      if target < keys.count, state.cursor.clustering == nil { target += 1 }
    } else {
      target = tokenRanges.firstIndex { $0.last >= state.cursor.key.token } ?? tokenRanges.count
    }
  }

  // MARK: - Reading

  func start() {
    guard !request.plan.ranges.isEmpty || request.select.isDistinct else { return finish(hasMore: false) }
    proceed()
  }

  /// Consumes answers and asks for more until one must be waited for. Answers may come within the asking.
  private func proceed() {
    guard !isProceeding else { return }
    isProceeding = true
    defer { isProceeding = false }
    while !isDone {
      if let result = answer.take() {
        do throws(RequestFailure) { consume(try result.get()) } catch { readFailed(error) }
      } else if isWaiting || !ask() {
        return
      }
    }
  }

  /// Asks for the target's rows, and for those of partitions behind it; false while the answer is not there.
  private func ask() -> Bool {
    guard target < keys.count + tokenRanges.count else {
      finish(hasMore: false)
      return false
    }
    guard answerCount == 0 || hasTimeLeft(), takesTurn() else { return false }
    if window > 1 {
      askAhead()
      answer = ahead.removeValue(forKey: target)
      if answer != nil || awaited.contains(target) { return answer != nil }
    }
    let command = command(for: target)
    if source == nil, let response = request.readAtOnce(command) {
      consume(response)
      return true
    }
    isWaiting = true
    (source ?? request.askReplicas)(command) { [self] result in
      isWaiting = false
      answer = result
      proceed()
    }
    return answer != nil
  }

  private func askAhead() {
    let end = min(keys.count, target + window)
    let read = source ?? request.readTable
    for index in max(nextAhead, target)..<max(nextAhead, target, end) {
      awaited.insert(index)
      read(command(for: index)) { [self] result in
        guard !isDone else { return }
        awaited.remove(index)
        ahead[index] = result
        if index == target { proceed() }
      }
    }
    nextAhead = max(nextAhead, end)
  }

  private func command(for target: Int) -> ReadCommand {
    let isReversed = request.plan.isReversed
    let table = request.select.table
    var ranges = request.plan.ranges
    let scope: ReadCommand.Scope
    if target < keys.count {
      let key = keys[target]
      scope = .partition(key)
      if let cursor, cursor.key == key, let clustering = cursor.clustering {
        ranges = ClusteringRange.rest(of: ranges, behind: clustering, isReversed: isReversed)
      }
    } else {
      let range = tokenRanges[target - keys.count]
      var after = cursor.flatMap { range.contains($0.key.token) ? $0 : nil }
      if partitionLeft == 0, after?.key == countedKey { after?.clustering = nil }
      scope = .range(range, after: after)
    }
    let isFiltered = !request.plan.filter.isEmpty || hasHiddenRows
    let isPlain = !isFiltered && !request.select.isAggregate
    let readsWholePartitions = isFiltered || (isGrouped && !request.select.isDistinct)
    askedRows = rowLimit(isPlain: isPlain)
    if askedRows > Self.maxRowsAContendedRead, request.takesShortSteps { askedRows = Self.maxRowsAContendedRead }
    askedRows = max(askedRows, minRows)
    return ReadCommand(
      table: table.id, incarnation: table.incarnation, scope: scope, ranges: ranges, isReversed: isReversed,
      wantsStatics: request.select.wantsStatics, rowLimit: askedRows,
      rowLimitPerPartition: readsWholePartitions ? .max : max(perPartitionLimit, minRowsPerPartition),
      columns: request.select.readColumns, nowInSeconds: request.context.nowInSeconds,
      workload: request.consistency.isSerial ? nil : request.workload)
  }

  private func rowLimit(isPlain: Bool) -> Int {
    let wanted = min(limitLeft, pageLeft)
    if !isPlain { return min(max(wanted, rowsAFilteredRead), Self.maxRowsARead) }
    return min(wanted < limitLeft ? wanted + 1 : wanted, Self.maxRowsARead)
  }

  /// Sets the limits for the read that continues an answer. A replica that missed deletions fills its limit with rows
  /// that the merge removes, so the same limit again would take a round trip for every few of them.
  /// - Parameter end: nil if the replicas agreed and the answer ended by size, which a higher limit does not change.
  private func adjustLimits(statedEnd end: ReadCursor?) {
    func grown(_ rows: Int) -> Int { min(min(rows, Self.maxRowsARead) * Self.shortReadGrowth, Self.maxRowsARead) }
    if end != nil { minRows = grown(askedRows) }
    // This limit applies to all later partitions of a scan too, so it drops back as soon as it is not needed.
    let isPartitionShort = end?.clustering != nil && partitionLeft > 0
    minRowsPerPartition = isPartitionShort ? grown(max(perPartitionLimit, minRowsPerPartition)) : 0
  }

  // MARK: - Rows

  private func consume(_ response: ReadResponse) {
    answerCount += 1
    rowsAFilteredRead = min(2 * rowsAFilteredRead, Self.maxRowsARead)
    do {
      let end = response.hasMore ? response.end(isReversed: request.plan.isReversed) : nil
      let before = cursor
      let buffer = request.engine.spareRow.take() ?? RowBuffer()
      defer { if buffer.values.isSmall { request.engine.spareRow = buffer } }
      for partition in response.partitions {
        let isCut = end?.key == partition.key && end?.clustering != nil
        let isWhole = try consume(partition, isCut: isCut, &buffer.values)
        if isDone || !isWhole { return }
        if cursor?.key != partition.key { cursor = ReadCursor(key: partition.key, clustering: nil) }
      }
      if response.hasMore { try goOn(behind: end, from: before) }
      if !response.hasMore { try showAlone() }
      if isDone { return }
    } catch let failure as QueryFailure {
      return fail(failure)
    } catch {
      return fail(
        .server("The data of \(request.select.table.keyspace).\(request.select.table.name) is damaged: \(error)"))
    }
    if !response.hasMore || (target < keys.count && partitionLeft == 0 && countedKey == keys[target]) {
      target += 1
      cursor?.clustering = nil
      minRows = 0
      minRowsPerPartition = 0
    } else {
      adjustLimits(statedEnd: response.statedEnd)
    }
    if target >= keys.count + tokenRanges.count { return finish(hasMore: false) }
    if pageLeft == 0 { finish(hasMore: true) }
  }

  /// An answer that was cut off says where: not always behind its last row, which another replica's deletion may hide.
  private func goOn(behind end: ReadCursor?, from before: ReadCursor?) throws(QueryFailure) {
    guard let end, end != before else { throw .server("A read of \(request.select.table.name) made no progress") }
    try count(end.key)
    if !isDone { cursor = end }
  }

  /// Begins to count the rows of a partition, unless it has begun.
  private func count(_ key: PartitionKey) throws(QueryFailure) {
    guard countedKey != key else { return }
    try endGroup()
    countedKey = key
    partitionLeft = perPartitionLimit
    hasLiveRow = false
  }

  /// - Parameter isCut: more of the partition follows.
  /// - Returns: false where replicas counted rows that nobody sees, and so may have left out others: what is behind the
  ///   cursor is to be read anew.
  private func consume(_ partition: Partition, isCut: Bool, _ values: inout RowValues) throws -> Bool {
    let layout = request.layout
    try layout.begin(partition, in: &values)
    let now = request.context.nowInSeconds
    if let key = alone?.key, key != partition.key {
      try showAlone()
      if isDone { return true }
    }
    try count(partition.key)
    if isDone { return true }
    if !partition.entries.isEmpty, partition.entries[0].kind != .row {
      try countDeletions(of: partition, values.statics)
    }
    let knewHiddenRows = hasHiddenRows
    let start = cursor
    let entries = request.plan.isReversed ? partition.entries.reversed() : partition.entries
    if rows.cells.isEmpty, !entries.isEmpty {
      let rowBytes = entries[entries.count - 1].byteCount + 8 * rows.columns.count
      rows.cells.reserve(min(min(entries.count, partitionLeft, limitLeft, pageLeft) * rowBytes, 64 << 10))
    }
    /// Whether the cursor is in the partition.
    var isWithin = false
    for entry in entries where entry.kind == .row {
      try layout.read(entry, into: &values.row)
      if values.row.isLive(nowInSeconds: now) {
        liveRows += 1
        try countDeadCells(of: values.row)
        if !hasLiveRow {
          hasLiveRow = true
          alone = nil
        }
        if partitionLeft > 0 {
          try layout.locate(&values, clustering: entry.clustering, nowInSeconds: now)
          try add(values)
          if isDone { return true }
        }
      } else {
        try countTombstones(1)
        if layout.table.hidesCells { hasHiddenRows = true }
      }
      if isWithin {
        cursor?.clustering = entry.clustering
      } else {
        cursor = ReadCursor(key: partition.key, clustering: entry.clustering)
        isWithin = true
      }
    }
    let isWhole = knewHiddenRows || !hasHiddenRows || perPartitionLimit == .max
    if !hasLiveRow, showsStaticsAlone, values.statics.isLive(nowInSeconds: now) {
      values.row = Row()
      try layout.locate(&values, clustering: nil, nowInSeconds: now)
      alone = Alone(key: partition.key, values: values, start: alone?.key == partition.key ? alone?.start : start)
      if !isCut, isWhole { try showAlone() }
    }
    return isWhole
  }

  /// Shows statics of whose partition no row is left. If the page has no room for them, the next one begins with the
  /// partition anew.
  private func showAlone() throws {
    guard let shown = alone else { return }
    alone = nil
    let end = cursor
    cursor = shown.start
    try add(shown.values)
    if !isDone { cursor = end }
  }

  /// A partition of which only statics are left is a row, unless the statement asks for some of its rows
  /// (SelectStatement.java, returnStaticContentOnPartitionWithNoRows).
  private var showsStaticsAlone: Bool {
    !request.select.table.clustering.isEmpty && request.plan.ranges == [.all]
  }

  /// Shows a row, if it passes and the page has room; a row that has none ends the page in front of it.
  private func add(_ values: RowValues) throws {
    guard request.plan.filter.isEmpty || request.plan.filter.matches(values) else { return }
    hasNewRows = true
    request.matchedRows += 1
    if isGrouped, let computed {
      if try computed.isOfOpenGroup(values) { return try computed.add(values, to: &rows) }
      try endGroup()
      if isDone || partitionLeft == 0 { return }
    }
    guard pageLeft > 0 else { return finish(hasMore: true) }
    if let computed {
      try computed.add(values, to: &rows)
    } else if let slots = request.select.plainSlots {
      values.write(slots, to: &rows.cells)
      rows.rowCount += 1
    }
    hasOpenGroup = isGrouped
    if !isGrouped { try countShown() }
    // DISTINCT reads one row of each partition.
    if isGrouped, request.select.isDistinct { try endGroup() }
  }

  /// No more rows come for the group that is open, if there is one.
  private func endGroup() throws(QueryFailure) {
    guard isGrouped, try computed?.endGroup(into: &rows) == true else { return }
    hasOpenGroup = false
    try countShown()
  }

  /// Counts a row of the result.
  private func countShown() throws(QueryFailure) {
    if partitionLeft != .max { partitionLeft -= 1 }
    if limitLeft != .max { limitLeft -= 1 }
    if pageLeft != .max { pageLeft -= 1 }
    if limitLeft == 0 { return finish(hasMore: false) }
    guard heldBytes > Self.maxPageBytes else { return }
    if heldBytes > Self.maxResultBytes {
      let advice = isPaged ? "select fewer columns" : "use paging"
      throw .invalid(
        "The result is larger than \(Self.maxResultBytes) bytes, the maximum for one frame: \(advice)")
    }
    if isPaged { pageLeft = 0 }
  }

  // MARK: - Tombstones

  /// Counts what precedes a partition's rows. An answer that continues a partition repeats its deletion and static row,
  /// and has the rest of a range deletion that the last answer cut.
  private func countDeletions(of partition: Partition, _ statics: Row) throws(QueryFailure) {
    let isContinued = answerCount > 1 && cursor?.key == partition.key
    let head = partition.entries.prefix { $0.kind != .row }
    var ranges = head.filter { $0.kind == .rangeDeletion }.map { try? $0.rangeDeletion().deletion }
    if request.plan.isReversed { ranges.reverse() }
    let isRest = isContinued && !ranges.isEmpty && ranges[0] == lastRangeDeletion
    lastRangeDeletion = ranges.last ?? nil
    try countTombstones(ranges.count - (isRest ? 1 : 0))
    guard !isContinued else { return }
    try countTombstones(head.count { $0.kind == .partitionDeletion })
    try countDeadCells(of: statics)
  }

  private func countDeadCells(of row: Row) throws(QueryFailure) {
    let now = request.context.nowInSeconds
    try countTombstones(row.spans.count { !$0.isLive(nowInSeconds: now) })
  }

  private func countTombstones(_ count: Int) throws(QueryFailure) {
    guard count > 0 else { return }
    tombstones += count
    try request.check(tombstones: tombstones)
  }

  // MARK: - The timeout

  /// The loop's cached time would miss local reads, which complete within one tick.
  private var exactNow: Instant { request.engine.clock.exactNow }

  /// Ends the run if its time is up, and otherwise sets the deadline of the next read.
  private func hasTimeLeft() -> Bool {
    let now = exactNow
    if hasNewRows, !isPaged || request.select.isAggregate { stopwatch.restart(at: now) }
    hasNewRows = false
    let timeout = request.timeout
    let elapsed = stopwatch.elapsed(at: now)
    let fixedDeadline = request.fixedDeadline ?? .never
    guard elapsed < timeout, now < fixedDeadline else {
      timeOut(request.timeoutFailure, at: now)
      return false
    }
    // A deadline costs the coordinator a timer for each read. Early on, its own timeout is close enough.
    let isEarly = elapsed * 10 < timeout
    request.readDeadline = isEarly ? request.fixedDeadline : min(now + (timeout - elapsed), fixedDeadline)
    return true
  }

  private func readFailed(_ failure: RequestFailure) {
    guard case .readTimeout = failure else { return fail(.request(failure)) }
    timeOut(.request(failure), at: exactNow)
  }

  /// Returns the rows so far as a short page where that is allowed, and fails otherwise.
  private func timeOut(_ failure: QueryFailure, at now: Instant) {
    let hasRows = isPaged && pageLeft < (request.pageSize ?? 0)
    let isStatementTimeout = stopwatch.elapsed(at: now) >= request.timeout && now < (request.fixedDeadline ?? .never)
    // A paging state cannot hold the aggregates of an unfinished group.
    guard hasRows, isStatementTimeout, !hasOpenGroup else { return fail(failure) }
    finish(hasMore: true)
  }

  // MARK: - Turns

  /// Whether the next read may begin now. If not, the run goes on in its turn, or anew when there is room.
  private func takesTurn() -> Bool {
    // Its request has just had a turn.
    if answerCount == 0, request.workload.kind == .point { return true }
    guard let scheduler = request.engine.scheduler, !hasTurn else {
      hasTurn = false
      return true
    }
    if cursor != nil {
      guard isClientThere(), reserveRoom(adding: ResultBudget.stepBytes) else { return false }
      if liveRows >= Self.minRowsAFilteredRead || room != nil { request.workload.kind = .scan }
    }
    if scheduler.mayRun(request.workload) { return true }
    stopwatch.pause(at: exactNow)
    isWaiting = true
    scheduler.enqueue(request.workload) { [self] in
      isWaiting = false
      guard !isDone, isClientThere() else { return }
      guard exactNow < (request.fixedDeadline ?? .never) else { return fail(request.timeoutFailure) }
      stopwatch.resume(at: exactNow)
      hasTurn = true
      proceed()
    }
    return false
  }

  /// Ends the run if it is not.
  private func isClientThere() -> Bool {
    guard request.receiver?.isGone == true else { return true }
    fail(.request(.overloaded("The client has disconnected")))
    return false
  }

  /// - Returns: false if a large result finds no room. Then another run takes over.
  private func reserveRoom(adding moreBytes: Int) -> Bool {
    guard heldBytes > ResultBudget.largeBytes, let budget = request.engine.resultBudget else { return true }
    let bytes = heldBytes + moreBytes
    if room == nil { room = budget.room(of: bytes, for: request.receiver) }
    if room?.holds(bytes) == true { return true }
    startAgain(budget)
    return false
  }

  private func start(in granted: Result<ResultBudget.Room, QueryFailure>) {
    stopwatch.resume(at: exactNow)
    do throws(QueryFailure) { room = try granted.get() } catch { return fail(error) }
    proceed()
  }

  /// Lets go of what was read and reads it anew when there is room: for more of it, if this room was too small.
  private func startAgain(_ budget: ResultBudget) {
    isDone = true
    let bytes = heldBytes * (room == nil ? 1 : 2) + ResultBudget.stepBytes
    let now = exactNow
    let next = SelectRun(request, began: now, source: source, completion: completion)
    next.stopwatch.pause(at: now)
    request.readDeadline = request.fixedDeadline
    budget.wait(request.receiver, for: bytes) { next.start(in: $0) }
  }

  // MARK: - The end

  private func fail(_ failure: QueryFailure) {
    isDone = true
    request.engine.meter.ended(request.timing, RequestOutcome(failure))
    completion(.failure(failure))
  }

  private func finish(hasMore: Bool) {
    guard reserveRoom(adding: 0) else { return }
    isDone = true
    do throws(QueryFailure) { try computed?.finish(into: &rows) } catch { return fail(error) }
    if let alone { cursor = alone.start }
    if !hasMore, hasOpenGroup, limitLeft != .max { limitLeft -= 1 }
    if isPaged, hasMore || promisesEmptyPage, var cursor {
      // Rows of a later partition were met: the cursor's has no more.
      if partitionLeft == 0 || cursor.key != countedKey { cursor.clustering = nil }
      let state = PagingState(
        table: request.select.table.id, cursor: cursor, limit: limitLeft == .max ? nil : limitLeft,
        perPartitionLimit: partitionLeft == .max || cursor.clustering == nil ? nil : partitionLeft,
        hasLiveRow: cursor.clustering != nil && hasLiveRow)
      rows.pagingState = state.encoded(request.engine.pagingSeal(request.statement, for: request.select.table))
    }
    var warnings = aggregationWarnings
    if tombstones > 0, let warning = request.warning(liveRows: liveRows, tombstones: tombstones) {
      warnings.append(warning)
    }
    request.engine.meter.ended(request.timing, .success)
    completion(.success(QueryResult(.rows(rows), warnings: warnings)))
  }

  /// Cassandra makes an exception where the last partition that was named can have no further row.
  private var promisesEmptyPage: Bool {
    guard rows.rowCount == request.pageSize, request.receiver != nil, limitLeft > 0 else { return false }
    guard let last = keys.last, countedKey == last else { return true }
    return !request.select.table.clustering.isEmpty && hasLiveRow && partitionLeft > 0
  }

  private var aggregationWarnings: [String] {
    guard request.select.isAggregate, !request.select.restrictions.namesOnePartition else { return [] }
    return [
      request.select.restrictions.namesPartitions
        ? "Aggregation query used on multiple partition keys (IN restriction)"
        : "Aggregation query used without partition key"
    ]
  }
}

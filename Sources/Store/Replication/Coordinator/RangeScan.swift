// Reads a token range part by part, until the command's limit is met. A part is a range with one set of replicas. The
// more parts a page has needed, the more are read ahead, so that a small table on a large ring does not time out.

import Base
import Data

/// Loop-bound.
final class RangeScan {
  typealias Outcome = Result<ReadResponse, RequestFailure>
  typealias Part = (range: TokenRange, replicas: [Int])
  typealias Read = (ReadCommand, _ replicas: [Int], _ completion: @escaping (Outcome) -> Void) -> Void

  /// One read more is in flight for so many finished parts, which bounds the share of wasted reads.
  private static let partsPerReadAhead = 16
  /// Each answer may have `ReadResponse.portionBytes`.
  private static let maxInFlight = 32

  /// Its row limit is what is left.
  private var command: ReadCommand
  private let parts: [Part]
  private let read: Read
  /// Nil once it has been called.
  private var completion: ((Outcome) -> Void)?
  private var answers: [Int: (outcome: Outcome, rowLimit: Int)] = [:]
  private var askedCount = 0
  private var doneCount = 0
  private var found: [Partition] = []
  private var foundBytes = 0

  init(_ command: ReadCommand, parts: [Part], read: @escaping Read, completion: @escaping (Outcome) -> Void) {
    self.command = command
    self.parts = parts
    self.read = read
    self.completion = completion
  }

  func advance() {
    while completion != nil {
      guard doneCount < parts.count else { return finish(.success(ReadResponse(partitions: found, hasMore: false))) }
      guard command.rowLimit > 0, foundBytes < ReadResponse.portionBytes else {
        let end = found.last.map { ReadCursor(key: $0.key, clustering: nil) }
        return finish(.success(ReadResponse(partitions: found, hasMore: true, statedEnd: end)))
      }
      if let answer = answers.removeValue(forKey: doneCount) {
        take(answer.outcome, askedRows: answer.rowLimit)
        continue
      }
      let window = min(1 + doneCount / Self.partsPerReadAhead, Self.maxInFlight)
      guard askedCount < min(doneCount + window, parts.count) else { return }
      askedCount += 1
      ask(askedCount - 1)
    }
  }

  private func ask(_ index: Int) {
    let part = parts[index]
    var next = command
    if case .range(_, let cursor) = command.scope {
      next.scope = .range(part.range, after: cursor.flatMap { part.range.contains($0.key.token) ? $0 : nil })
    }
    read(next, part.replicas) { [self, rowLimit = next.rowLimit] outcome in
      answers[index] = (outcome, rowLimit)
      advance()
    }
  }

  private func take(_ outcome: Outcome, askedRows: Int) {
    guard case .success(let response) = outcome else { return finish(outcome) }
    let wasReadAhead = askedRows > command.rowLimit
    if command.rowLimit != .max, wasReadAhead || !response.hasMore {
      let rows = response.partitions.reduce(0) { $0 + $1.liveRows(nowInSeconds: command.nowInSeconds) }
      if wasReadAhead, rows > command.rowLimit { return ask(doneCount) }
      command.rowLimit -= min(rows, command.rowLimit)
    }
    found += response.partitions
    guard !response.hasMore else {
      return finish(.success(ReadResponse(partitions: found, hasMore: true, statedEnd: response.statedEnd)))
    }
    for partition in response.partitions { foundBytes += partition.entries.reduce(0) { $0 + $1.costBytes } }
    doneCount += 1
  }

  private func finish(_ outcome: Outcome) {
    let completion = completion.take()
    completion?(outcome)
  }
}

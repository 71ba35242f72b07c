// How `marquee billing audit` and `marquee billing statement` divide the ledger.

import CLI
import Checkers

struct LedgerScanOptions {
  private static let maxParts = 4096

  static var rules: [OptionRule] {
    [
      OptionRule(
        name: "--parallel", value: "N", help: "The number of token ranges that are read at once (default: 16)."),
      OptionRule(
        name: "--part", value: "K/N", help: "Reads only the Kth of N equal shares of the accounts, such as 2/8."),
    ]
  }

  let parallelism: Int
  let part: TokenScan.Part

  init(_ arguments: Arguments) throws {
    parallelism = try arguments.integer("--parallel", in: 1...1024, default: 16)
    let text = arguments.text("--part") ?? "1/1"
    let numbers = text.split(separator: "/", omittingEmptySubsequences: false).map { Int($0) ?? 0 }
    guard numbers.count == 2, numbers[0] >= 1, numbers[0] <= numbers[1], numbers[1] <= Self.maxParts else {
      throw UsageFailure(
        message: "--part must be K/N, such as 2/8, with K from 1 to N and N at most \(Self.maxParts); not \(text)")
    }
    part = TokenScan.Part(numbers[0], of: numbers[1])
  }

  /// Keeps a part's figures from being taken for the whole ledger's.
  var headings: [String] { part == .whole ? [] : ["part \(part.number) of \(part.count) of the accounts"] }
}

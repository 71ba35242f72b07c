// Makes PDFs off the event loop, one at a time, so that they occupy at most one of the node's worker threads.

import Web
import World

/// Loop-bound.
public final class ReceiptPrinter {
  private static let maxWaiting = 64
  private static let busy = Problem.busy("Too many PDFs are being generated. Try again shortly.")

  private let turns = Turns<Bool>()
  private var waiting = 0

  public init() {}

  public func pdf(of receipt: Receipt, on workers: some Workers) async throws(Problem) -> [UInt8] {
    guard waiting < Self.maxWaiting else { throw Self.busy }
    waiting += 1
    await turns.wait(for: true)
    defer {
      waiting -= 1
      turns.end(true)
    }
    guard let result = try? await workers.run({ receipt.pdf() }) else { throw Self.busy }
    return try result.mapError(\.problem).get()
  }
}

extension PDFFailure {
  var problem: Problem {
    guard case .noFont(let character) = self else { return .inside("The PDF could not be generated.") }
    let digits = String(character.value, radix: 16, uppercase: true)
    let code = String(repeating: "0", count: max(0, 4 - digits.count)) + digits
    let name = character.properties.name.map { " (\($0))" } ?? ""
    return .inside(
      "The PDF needs the character U+\(code)\(name), which no font on this server has. Open the HTML version instead. "
        + "To fix this, install a font that has it on every node, such as fonts-noto-core or fonts-noto-cjk on Debian.")
  }
}

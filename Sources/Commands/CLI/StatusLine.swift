// The progress of a long command.

/// How far something is: one line drawn again on a terminal, a line for each tenth elsewhere.
public final class StatusLine {
  private static let stepPercent = 10
  private static let barCells = 12

  private var shown = (text: "", percent: 0)
  private var isDrawn = false

  public init() {}

  public func show(_ text: String, percent: Int, details: String = "") {
    let isNew = text != shown.text
    let line = (percent > 0 ? "\(text): \(percent)%" : text) + (details.isEmpty ? "" : "  \(details)")
    guard isNew || percent != shown.percent || !details.isEmpty else { return }
    if Console.isTerminal {
      let bar = (0..<Self.barCells).map { $0 < percent * Self.barCells / 100 ? "█" : "░" }.joined()
      // Without wrapping: a line that is too long for the terminal could not be drawn again.
      Console.out("\r\u{1B}[K\u{1B}[?7l  \(bar) \(line)\u{1B}[?7h")
      isDrawn = true
    } else if isNew || percent >= shown.percent + Self.stepPercent {
      Console.out("  \(line)\n")
    } else {
      return
    }
    shown = (text, percent)
  }

  public func say(_ text: String) {
    finish()
    Console.out("  \(text)\n")
  }

  public func finish() {
    if isDrawn { Console.out("\r\u{1B}[K") }
    isDrawn = false
  }
}

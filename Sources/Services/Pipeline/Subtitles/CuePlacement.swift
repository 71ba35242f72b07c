// Where a cue is shown. Every format's positions become WebVTT's cue settings here.

struct CuePlacement {
  /// The edge of the text that is at the position.
  enum Anchor { case top, middle, bottom }
  enum Alignment: String { case left, center, right, start, end }
  /// The order of vertical text's columns.
  enum Columns: String {
    case rightToLeft = "rl"
    case leftToRight = "lr"
  }

  var anchor = Anchor.bottom
  var alignment = Alignment.center
  /// Percent of the video's width and height. Nil leaves the margin to the player.
  var x: Double?
  var y: Double?
  var columns: Columns?

  /// For formats that give every cue a position. Dialogue near the top or the bottom is left to the player, which
  /// stacks it and keeps it clear of its controls.
  var snappedToEdges: CuePlacement {
    guard let y, columns == nil, y <= 15 || y >= (anchor == .top ? 70 : 80) else { return self }
    return CuePlacement(anchor: y < 50 ? .top : .bottom, alignment: alignment, x: x)
  }

  /// Each has a space before it. Defaults are left out.
  var settings: String {
    var text = columns.map(side) ?? line
    if let position = Self.percent(columns == nil ? x : y), position != 50 || alignment != .center {
      text += " position:\(position)%"
    }
    return alignment == .center ? text : text + " align:\(alignment.rawValue)"
  }

  private var line: String {
    let percent = Self.percent(y)
    switch anchor {
    case .top: return percent.map { " line:\($0)%" } ?? " line:0"
    case .middle: return " line:\(percent ?? 50)%,center"
    case .bottom: return percent.map { " line:\($0)%,end" } ?? ""
    }
  }

  /// Vertical text goes to the nearer side. Line 0 is the side at which its columns start.
  private func side(_ columns: Columns) -> String {
    let isAtStart = x.map { ($0 >= 50) == (columns == .rightToLeft) } ?? true
    return " vertical:\(columns.rawValue) line:\(isAtStart ? 0 : -1)"
  }

  /// Nil outside the video.
  private static func percent(_ value: Double?) -> Int? {
    guard let value, (0...100).contains(value) else { return nil }
    return Int(value.rounded())
  }
}

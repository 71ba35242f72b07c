// The alignment and position tags of an ASS line, which SubRip files use too. The first of each kind counts.

struct ASSPosition {
  /// What a script's coordinates refer to.
  struct Canvas {
    var width: Double?
    var height: Double?
  }

  private static let defaultHeight = 288.0
  /// SSA's alignments in the order of ASS's, which are the keys of a numeric keypad.
  private static let legacyAlignments = [1, 2, 3, 9, 10, 11, 5, 6, 7]
  private static let anchors: [CuePlacement.Anchor] = [.bottom, .middle, .top]
  private static let alignments: [CuePlacement.Alignment] = [.left, .center, .right]

  /// The keypad's key, less one.
  private var key: Int?
  private var point: [Double] = []

  /// Other tags are ignored. Text that moves stays where it starts.
  mutating func apply(tag: String, argument: Bytes) {
    let number = Int(argument.trimmed.text) ?? 0
    switch tag {
    case "an" where (1...9).contains(number): key = key ?? (number - 1)
    case "a": key = key ?? Self.legacyAlignments.firstIndex(of: number)
    case "pos", "move":
      guard point.isEmpty else { return }
      point = argument.split { "(), ".utf8.contains($0) }.prefix(2).compactMap { Double($0.text) }
    default: break
    }
  }

  func placement(style: ASSPosition? = nil, on canvas: Canvas = Canvas()) -> CuePlacement {
    let index = key ?? style?.key ?? 1
    var placement = CuePlacement(anchor: Self.anchors[index / 3], alignment: Self.alignments[index % 3])
    guard point.count == 2 else { return placement }
    // A missing side makes the canvas 4:3.
    let height: Double = canvas.height ?? canvas.width.map { $0 * 0.75 } ?? Self.defaultHeight
    let width: Double = canvas.width ?? (height / 0.75)
    placement.x = point[0] / width * 100
    placement.y = point[1] / height * 100
    return placement
  }
}

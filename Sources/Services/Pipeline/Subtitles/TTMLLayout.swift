// Places a TTML paragraph by its region's box, alignment and writing mode.

struct TTMLLayout {
  static let attributes = ["origin", "extent", "displayAlign", "writingMode"]
  private static let columns: [String: CuePlacement.Columns] = [
    "tb": .rightToLeft, "tbrl": .rightToLeft, "tblr": .leftToRight,
  ]
  private static let anchors: [String: CuePlacement.Anchor] = ["before": .top, "center": .middle, "after": .bottom]

  /// The video's width and height in each unit.
  private var sizes: [String: [Double]] = ["%": [100, 100], "rw": [100, 100], "rh": [100, 100]]

  /// - Parameter root: the root's attributes, without their prefixes.
  init(_ root: [String: String]) {
    sizes["px"] = root["extent"]?.split(separator: " ").compactMap { Double($0.dropLast("px".count)) }
    sizes["c"] = (root["cellResolution"] ?? "32 15").split(separator: " ").compactMap { Double($0) }
  }

  /// What a document leaves unsaid stays at the bottom centre, where its author expects it, not at TTML's top left.
  func placement(in region: [String: String], textAlign: String?) -> CuePlacement {
    let mode = region["writingMode"] ?? ""
    var placement = CuePlacement(columns: Self.columns[mode])
    let isVertical = placement.columns != nil
    placement.alignment = CuePlacement.Alignment(rawValue: textAlign ?? "") ?? (isVertical ? .start : .center)
    let anchor = Self.anchors[region["displayAlign"] ?? ""]
    guard let origin = percentages(region["origin"] ?? (anchor == nil ? "" : "0% 0%")) else { return placement }
    let extent = percentages(region["extent"] ?? "") ?? [max(0, 100 - 2 * origin[0]), 100 - origin[1]]
    placement.anchor = anchor ?? .top
    let across: Double =
      switch placement.anchor {
      case .top: 0
      case .middle: 0.5
      case .bottom: 1
      }
    if !isVertical, [.start, .end].contains(placement.alignment) {
      placement.alignment = (placement.alignment == .start) == mode.hasPrefix("rl") ? .right : .left
    }
    let along: Double =
      switch placement.alignment {
      case .left, .start: 0
      case .center: 0.5
      case .right, .end: 1
      }
    let column = placement.columns == .rightToLeft ? 1 - across : across
    placement.x = origin[0] + extent[0] * (isVertical ? column : along)
    placement.y = origin[1] + extent[1] * (isVertical ? along : across)
    return placement.snappedToEdges
  }

  /// Reads two lengths, such as `10% 80%`.
  private func percentages(_ text: String) -> [Double]? {
    let lengths = text.prefix(64).split(separator: " ").prefix(2).enumerated().compactMap { axis, word -> Double? in
      let digits = word.prefix { $0.isNumber || $0 == "." }
      guard let number = Double(digits), let size = sizes[String(word[digits.endIndex...])], size.count == 2 else {
        return nil
      }
      return number * 100 / size[axis]
    }
    return lengths.count == 2 ? lengths : nil
  }
}

// The ladder: which sizes a clip is offered in. A rung is a box (2160p = 3840x2160, ...) that the
// picture is fitted into whatever its shape, so a 1920x800 film is a 1080p title and a phone's portrait
// clip keeps its shape. Never above the source: the top rung is the source's own size.

/// One rendition's size and bitrate cap.
public struct Rung: Hashable, Sendable {
  public var size: PixelSize
  /// `4k`, `1080p`, `720p`, ...: the box it fits.
  public var label: String
  /// VBV cap, kilobits a second.
  public var maxBitrateKbps: Int
  /// What the fixed ladder gives it, kilobits a second.
  public var fixedKbps: Int
  /// Its frames for each frame of the title: 2 where it keeps an interlaced source's field rate.
  public var rateFactor = 1
}

public enum Ladder {
  /// The boxes' shorter sides, pixels. Without 480 no size would be right between VMAF 75 and 85.
  static let boxes = [2160, 1080, 720, 480, 360, 240]
  /// The largest box of a quick encode's one rendition.
  static let quickBox = 480

  /// By box at up to 30 frames a second, kbit/s: the cap, and the fixed ladder (Netflix's until 2015, and two above).
  private static let rates = [
    (240, 400, 375), (360, 900, 750), (480, 1600, 1050), (720, 3500, 3000), (1080, 6500, 5800), (1440, 10_000, 9000),
  ]
  private static let topRates = (2160, 18_000, 16_000)

  /// The rungs for a picture, largest first, at least one.
  /// - Parameter keepsFields: whether the top rung and those from 720p have a frame for each field.
  public static func rungs(for source: PixelSize, rate: Rational, keepsFields: Bool = false) -> [Rung] {
    let top = box(of: source)
    var rungs: [Rung] = []
    func add(_ size: PixelSize, box: Int) {
      rungs.append(rung(size, box: box, rate, rateFactor: keepsFields && (rungs.isEmpty || box >= 720) ? 2 : 1))
    }
    if top <= boxes[0] { add(even(source, 1, 1), box: top) }
    // A box that is nearly the source's own would only double the top rung.
    for box in boxes where top > boxes[0] ? box <= top : box * 10 < top * 9 {
      add(fit(source, into: box), box: box)
    }
    return rungs
  }

  /// The shorter side of the smallest 16:9 box, lying or standing, that holds the picture; one of `boxes` if
  /// it is within 2% of it.
  static func box(of size: PixelSize) -> Int {
    let long = max(size.width, size.height)
    let exact = max(min(size.width, size.height), (long * 9 + 8) / 16)
    return boxes.first { abs($0 - exact) * 50 <= $0 } ?? exact
  }

  private static func fit(_ size: PixelSize, into box: Int) -> PixelSize {
    let long = max(size.width, size.height)
    let short = min(size.width, size.height)
    // The box is box*16/9 by box; the side that binds decides the scale.
    return long * 9 >= short * 16 ? even(size, box * 16, long * 9) : even(size, box, short)
  }

  /// Both sides times a ratio, to the nearest even number: 4:2:0 has no odd sizes. At ratio 1 it never grows.
  private static func even(_ size: PixelSize, _ numerator: Int, _ denominator: Int) -> PixelSize {
    func side(_ pixels: Int) -> Int {
      if numerator == denominator { return max(2, pixels & ~1) }
      return max(2, (pixels * numerator + denominator) / (2 * denominator) * 2)
    }
    return PixelSize(side(size.width), side(size.height))
  }

  private static func rung(_ size: PixelSize, box: Int, _ rate: Rational, rateFactor: Int) -> Rung {
    let (lines, cap, fixed) = rates.first { box <= $0.0 } ?? topRates
    // A picture that does not fill its box has less, though not in proportion.
    let share = min(1, Double(size.width * size.height * 9) / Double(lines * lines * 16) + 0.01)
    let filled = max(32, Int(Double(fixed) * (share * share.squareRoot()).squareRoot()))
    let halves = rate.times(rateFactor).double > 33 ? 3 : 2
    return Rung(
      size: size, label: box == 2160 ? "4k" : "\(box)p", maxBitrateKbps: cap * halves / 2,
      fixedKbps: filled * halves / 2, rateFactor: rateFactor)
  }
}

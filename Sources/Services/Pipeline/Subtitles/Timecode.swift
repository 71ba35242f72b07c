// SMPTE timecode, as caption files count time.

struct Timecode {
  /// Frames in one second of the label, such as 30 for 29.97 fps.
  let frameRate: Int
  /// Whether the real rate is 1000/1001 of that.
  var isFractional = false
  /// Whether labels are skipped to keep up with the clock: two in each minute but every tenth, at 29.97 fps.
  var dropsFrames = false

  /// Whether its labels fall behind the clock, by 3.6 seconds an hour.
  var isSlow: Bool { isFractional && !dropsFrames }

  /// The frame's number. Nil if a field is out of range.
  /// - Parameter fields: hours, minutes, seconds and frames.
  func frame(_ fields: [Int]) -> Int? {
    guard fields.count == 4, zip(fields, [100, 60, 60, frameRate]).allSatisfy({ (0..<$1).contains($0) }) else {
      return nil
    }
    let minutes = fields[0] * 60 + fields[1]
    let dropped = dropsFrames ? (minutes - minutes / 10) * (frameRate / 15) : 0
    return (minutes * 60 + fields[2]) * frameRate + fields[3] - dropped
  }

  func milliseconds(ofFrame frame: Int) -> Int { (frame * (isFractional ? 1001 : 1000) + frameRate / 2) / frameRate }
}

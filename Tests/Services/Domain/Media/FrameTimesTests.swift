// Shared blocks of frame times.

import Testing

@testable import Media

@Suite struct FrameTimesTests {
  @Test(arguments: [0, 239, 240, 500, 999]) func anIrregularFrameChangesNoOther(frame: Int) {
    var times = (0..<Int64(1000)).map { (number: Int64) -> Int64 in number * 1001 / 24 * 1000 }
    times[frame] -= 90_000
    #expect(Array(FrameTimes(times)) == times)
  }
}

// A time for each frame, in microseconds. At a steady frame rate the intervals repeat, so blocks of frames share them.
// Two hours then take under 20 kB, against 1.4 MB for an array.

struct FrameTimes: RandomAccessCollection, Sendable {
  private struct Block {
    let start: Int64
    var offsets: [Int64] = []
  }

  /// At the usual rates, rounded times repeat after a divisor of this.
  private static let blockFrames = 240

  private var blocks: [Block] = []
  let startIndex = 0
  private(set) var endIndex = 0

  init(_ times: some Sequence<Int64> = []) {
    for time in times { append(time) }
  }

  subscript(frame: Int) -> Int64 {
    let (block, offset) = frame.quotientAndRemainder(dividingBy: Self.blockFrames)
    return blocks[block].start + blocks[block].offsets[offset]
  }

  mutating func append(_ time: Int64) {
    if endIndex.isMultiple(of: Self.blockFrames) { blocks.append(Block(start: time)) }
    let last = blocks.count - 1
    blocks[last].offsets.append(time - blocks[last].start)
    if last > 0, blocks[last].offsets == blocks[last - 1].offsets { blocks[last].offsets = blocks[last - 1].offsets }
    endIndex += 1
  }
}

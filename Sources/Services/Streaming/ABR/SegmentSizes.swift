// Reads the sizes of one rendition's segments.

import Records

public struct SegmentSizes: Sendable {
  public private(set) var bytes: [Double] = []
  public var mean: Double { bytes.reduce(0, +) / Double(max(1, bytes.count)) }

  /// - Parameter text: whole numbers, separated by line ends or spaces. A header may precede them.
  public init(_ text: String) throws(TraceFailure) {
    let lines = PlainTable.lines(of: text).filter { !$0.isComment }
    for line in lines.drop(while: { $0.text.prefix { !$0.isNumber }.count(where: \.isLetter) > 1 }) {
      for cell in line.cells {
        guard let size = Double(cell), size == size.rounded(), (1...1e9).contains(size),
          !TypedNumber.isAmbiguous(cell)
        else {
          throw TraceFailure(
            line: line.number,
            "a segment size must be from 1 to 1000000000 bytes, without separators, not \"\(cell.prefix(40))\"")
        }
        bytes.append(size)
      }
    }
  }
}

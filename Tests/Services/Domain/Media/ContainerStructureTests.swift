import Base
import Testing

@testable import Media

@Suite struct ContainerStructureTests {
  private func number(_ value: Int, bytes: Int) -> [UInt8] {
    (0..<bytes).reversed().map { UInt8(truncatingIfNeeded: value >> (8 * $0)) }
  }

  private func box(_ type: String, _ size: Int) -> [UInt8] {
    number(size, bytes: 4) + type.utf8 + [UInt8](repeating: 0, count: size - 8)
  }

  private func pack(_ value: [UInt8]) -> [UInt8] {
    [6, 14, 43, 52, 2, 5, 1, 1, 13, 1, 2, 1, 1, 3, 4, 0, 0x83] + number(value.count, bytes: 3) + value
  }

  /// Two partitions of 10,000 bytes: 2,000 of header metadata in the first, and an index of 300 in the second.
  private var mxf: [UInt8] {
    let partitions = [(2000, 0), (0, 300)].flatMap { header, index in
      let fields = number(512, bytes: 8) + [UInt8](repeating: 0, count: 24) + number(header, bytes: 8)
      let start = pack(fields + number(index, bytes: 8) + [UInt8](repeating: 0, count: 40))
      return start + [UInt8](repeating: 1, count: 10_000 - start.count)
    }
    let entries = [0, 10_000].flatMap { number(1, bytes: 4) + number($0, bytes: 8) }
    return partitions + pack(entries + number(48, bytes: 4))
  }

  private var fragmented: [UInt8] {
    [box("moov", 100), box("moof", 50), box("mdat", 1000), box("moof", 60), box("mdat", 500)].flatMap { $0 }
  }

  private func ranges(_ file: [UInt8], _ format: String) async throws -> [[Int64]]? {
    let source = try SourceInfo(
      ffprobe: """
        {"streams":[{"index":0,"codec_type":"video","codec_name":"prores","width":16,"height":16,
        "r_frame_rate":"25/1","nb_read_packets":"9"}],"format":{"format_name":"\(format)","size":"\(file.count)"}}
        """)
    #expect(source.hasScatteredStructure)
    let found = try await ContainerStructure.ranges(of: source) {
      Array(file.dropFirst(Int($0.offset)).prefix(Int($0.count)))
    }
    return found?.map { [$0.offset, $0.end] }
  }

  @Test func fragmentsAndPartitionsAreFound() async throws {
    #expect(try await ranges(fragmented, "mov") == [[0, 158], [1150, 1218]])
    #expect(try await ranges(mxf, "mxf") == [[0, 3624], [10_000, 11_924]])
  }

  @Test func aTruncatedFileHasNoStructure() async throws {
    #expect(try await ranges(fragmented.dropLast(), "mov") == nil)
    #expect(try await ranges(mxf.dropLast(60), "mxf") == nil)
  }

  @Test func damageNeverGivesRangesOutsideTheFile() async throws {
    let places = Array(0..<160) + Array(20_000..<20_048)
    for (file, format) in [(fragmented, "mov"), (mxf, "mxf")] {
      for place in places where place < file.count {
        for byte: UInt8 in [0, 0x7F, 0xFF] {
          var damaged = file
          damaged[place] = byte
          let bounds = try await ranges(damaged, format)?.flatMap { $0 } ?? []
          #expect(bounds == bounds.sorted() && bounds.allSatisfy { (0...Int64(file.count)).contains($0) })
        }
      }
    }
  }
}

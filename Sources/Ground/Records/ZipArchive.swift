// The parts of a zip file, unpacked by libzip as they are read. One budget covers all parts, so a zip bomb is refused
// by its stated sizes before it is unpacked, and stopped if those are false.

import CZip

@safe final class ZipArchive {
  /// Workbooks shrink by a factor of 5 to 30.
  private static let maxRatio = 200
  private static let minBudget = 16 << 20
  private static let maxBudget = 2 << 30

  private let archive: OpaquePointer
  private var budget: Int

  /// - Parameter size: the file's, in bytes.
  init(_ path: String, size: Int) throws(RecordFailure) {
    guard size > 0 else { throw RecordFailure("A workbook cannot be read from a pipe. Save it to a file.") }
    guard let archive = unsafe zip_open(path, ZIP_RDONLY, nil) else { throw Self.damaged("its index is unreadable") }
    unsafe self.archive = archive
    budget = min(Self.maxBudget, max(Self.minBudget, size * Self.maxRatio))
  }

  deinit { unsafe zip_discard(archive) }

  static func damaged(_ detail: String) -> RecordFailure {
    RecordFailure("The workbook is damaged or incomplete: \(detail). Save it again, or save it as CSV.")
  }

  private static let tooLarge = RecordFailure(
    "The workbook unpacks to more than the limit of \(maxRatio) times its size, or \(Limits.text(maxBudget))."
      + " Save it as CSV.")

  /// For bytes that are stored once and used again, as a workbook's shared strings are.
  func charge(_ bytes: Int) throws(RecordFailure) {
    budget -= bytes
    guard budget >= 0 else { throw Self.tooLarge }
  }

  /// Unpacked, in bytes; nil if there is no such part.
  func size(of part: String) -> Int? {
    var status = unsafe zip_stat_t()
    guard unsafe zip_stat(archive, part, ZIP_FL_NOCASE, &status) == 0 else { return nil }
    return unsafe Int(clamping: status.size)
  }

  /// - Parameter each: takes the next bytes, none at the end, and returns whether to go on.
  func read(_ part: String, each: (ArraySlice<UInt8>) throws -> Bool) throws {
    guard var left = size(of: part) else { throw Self.damaged("\(part.shortened) is missing") }
    guard left <= budget else { throw Self.tooLarge }
    guard let file = unsafe zip_fopen(archive, part, ZIP_FL_NOCASE) else {
      throw Self.damaged(unsafe String(cString: zip_strerror(archive)))
    }
    defer { unsafe zip_fclose(file) }
    var bytes = [UInt8](repeating: 0, count: 1 << 16)
    while true {
      let count = unsafe Int(zip_fread(file, &bytes, zip_uint64_t(bytes.count)))
      guard count >= 0 else { throw Self.damaged(unsafe String(cString: zip_file_strerror(file))) }
      guard count <= left else { throw Self.damaged("\(part.shortened) is larger than its stated size") }
      left -= count
      budget -= count
      guard try each(bytes[..<count]), count > 0 else { return }
    }
  }
}

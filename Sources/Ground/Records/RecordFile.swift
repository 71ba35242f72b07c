// Reads a user's file of records: CSV, TSV, an xlsx workbook, JSON or JSON Lines. The content decides the format, not
// the name. Records are passed on as they are read, so memory does not grow with the file, except for a workbook's
// shared strings and a `JSONDocument`.

import Text

/// How to find the records in a file.
public struct RecordLayout {
  var isHeader: ([String]) -> Bool
  var headerAdvice: String
  var listNames: Set<String>
  /// The limit for one JSON record.
  public var maxObjectBytes = Limits.objectBytes

  /// - Parameters:
  ///   - headerAdvice: what to tell a user whose table has no header.
  ///   - listNames: in lower case, the fields of a top-level JSON object that may hold the array of records.
  ///   - isHeader: whether these are the column names of a record.
  public init(headerAdvice: String, listNames: Set<String>, isHeader: @escaping ([String]) -> Bool) {
    self.headerAdvice = headerAdvice
    self.listNames = listNames
    self.isHeader = isHeader
  }
}

public struct RecordFile {
  private static let unpack = "The file is compressed. Unpack it first."
  private static let otherFormats: [(start: [UInt8], advice: String)] = [
    ([0x1F, 0x8B], unpack), ([0x28, 0xB5, 0x2F, 0xFD], unpack), ([0xFD, 0x37, 0x7A, 0x58], unpack),
    (Array("BZh9".utf8), unpack), ([0x37, 0x7A, 0xBC, 0xAF], unpack),
    ([0xD0, 0xCF, 0x11, 0xE0], "The file is an old (.xls) or password-protected workbook. Save it as .xlsx or CSV."),
    (Array("%PDF".utf8), "The file is a PDF. Save the table as .xlsx or CSV."),
    (Array("<?xml".utf8), "The file is XML. Save the table as .xlsx or CSV."),
  ]

  private let path: String
  private let encoding: String?
  private let sheet: String?
  private var source: InputSource?

  /// - Parameters:
  ///   - encoding: for text without a byte order mark. Nil: it is detected.
  ///   - sheet: for a workbook. Nil: the first visible one that has a header.
  public init(_ path: String, encoding: String? = nil, sheet: String? = nil) {
    self.path = path
    self.encoding = encoding
    self.sheet = sheet
  }

  /// Opens the file so that `read` may be called again, also while it runs and also on a pipe.
  public func rereadable() throws(RecordFailure) -> RecordFile {
    var file = self
    file.source = try InputSource(path)
    return file
  }

  /// - Returns: how the file was read, such as "JSON Lines (UTF-8)".
  /// - Throws: `RecordFailure`, or what `each` throws.
  public func read(_ layout: RecordLayout, warnings: Findings, each: (Record) throws -> Void) throws -> String {
    let source = try source ?? InputSource(path)
    let file = InputFile(source)
    let block = try file.block()
    if block.starts(with: [0x50, 0x4B, 0x03, 0x04]) {
      let workbook = try Workbook(ZipArchive(path, size: file.size))
      return try WorkbookRecords(workbook: workbook, layout: layout, warnings: warnings).read(sheet: sheet, each)
    }
    if let other = Self.otherFormats.first(where: { block.starts(with: $0.start) }) {
      throw RecordFailure(other.advice)
    }
    guard sheet == nil else { throw RecordFailure("--sheet applies only to .xlsx workbooks.") }
    let encoding = try checkedEncoding(of: source, warnings: warnings)
    let stream = try TextStream(block, rest: file, decoder: TextDecoder(encoding: encoding))
    let format: String
    if JSONRecords.recognizes(stream.head) {
      format = try JSONRecords(stream: stream, layout: layout, warnings: warnings).read(each)
    } else {
      format = try CSVRecords(stream: stream, layout: layout, warnings: warnings).read(each)
    }
    return "\(format) (\(encoding))"
  }

  /// Decodes the whole file, so that a bad byte near its end is found before the first record is used.
  private func checkedEncoding(of source: InputSource, warnings: Findings) throws(RecordFailure) -> String {
    let file = InputFile(source)
    let stream = try TextStream(file.block(), rest: file, decoder: TextDecoder(encoding: encoding))
    while try stream.nextLine(maxBytes: 0) != nil {}
    let found = stream.decoder?.encoding ?? "UTF-8"
    if stream.decoder?.isGuessed == true {
      warnings.add("The file is not UTF-8, and is read as \(found). If letters look wrong, pass --encoding.")
    }
    return found
  }
}

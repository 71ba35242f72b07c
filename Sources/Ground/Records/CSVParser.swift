// Rows of delimited text, parsed by libcsv. It is fed a line at a time, which gives each row its line number.

import CCSV

@safe final class CSVParser {
  private let separator: UInt8
  private var parser = unsafe csv_parser()
  /// The row that is being read. A quoted cell may keep it open for several lines.
  private var open: Row?
  private var openBytes = 0

  init(separator: UInt8) {
    self.separator = separator
    _ = unsafe csv_init(&parser, UInt8(CSV_STRICT))
    unsafe csv_set_delim(&parser, separator)
    unsafe csv_set_blk_size(&parser, 1 << 16)
  }

  deinit { unsafe csv_free(&parser) }

  /// - Returns: the row that ends on this line.
  func take(_ line: TextStream.Line) throws(RecordFailure) -> Row? {
    let isContinued = open != nil
    let limit = "longer than the limit of \(Limits.text(Limits.rowBytes))"
    guard let bytes = line.bytes, openBytes + bytes.count <= Limits.rowBytes else {
      guard isContinued else { return Row(line: line.number, problem: "The line is \(limit).") }
      throw RecordFailure("The row is \(limit). Is a closing quote missing?", line: open?.line)
    }
    if !isContinued { open = Row(line: line.number) }
    openBytes += bytes.count + 1
    if parse(bytes + [0x0A]) { return isInQuotes ? nil : endRow() }
    guard !isContinued else { throw unclosed("A quote on line \(line.number) does not close it properly.") }
    _ = unsafe csv_fini(&parser, nil, nil, nil)
    _ = endRow()
    guard separator == 0x09 else {
      return Row(line: line.number, problem: "Text follows a closing quote. Inside quotes, write a quote as \"\".")
    }
    // Much TSV has no quoting, so a cell may start with a quote: "Crocodile" Dundee.
    let cells = bytes.split(separator: separator, omittingEmptySubsequences: false)
    return Row(line: line.number, cells: cells.map(Self.cell))
  }

  func finish() throws(RecordFailure) {
    if open != nil { throw unclosed("The file ends before it is closed.") }
  }

  private var isInQuotes: Bool { unsafe parser.quoted != 0 }

  private func unclosed(_ detail: String) -> RecordFailure {
    RecordFailure("A quoted cell starts in this row. \(detail) Inside quotes, write a quote as \"\".", line: open?.line)
  }

  private func endRow() -> Row? {
    defer {
      open = nil
      openBytes = 0
    }
    return open
  }

  /// - Returns: false at a stray quote in a quoted cell. In an unquoted cell it is text, as in 12" Single.
  private func parse(_ bytes: [UInt8]) -> Bool {
    var position = feed(bytes[...])
    while position < bytes.count {
      guard !isInQuotes else { return false }
      _ = unsafe csv_set_opts(&parser, 0)
      _ = feed(bytes[position...position])
      _ = unsafe csv_set_opts(&parser, UInt8(CSV_STRICT))
      position += 1 + feed(bytes[(position + 1)...])
    }
    return true
  }

  /// - Returns: how many bytes libcsv accepted.
  private func feed(_ bytes: ArraySlice<UInt8>) -> Int {
    unsafe bytes.withUnsafeBytes { buffer in
      unsafe csv_parse(
        &parser, buffer.baseAddress, buffer.count,
        { start, count, context in
          let cell = unsafe CSVParser.cell(UnsafeRawBufferPointer(start: start, count: count))
          unsafe CSVParser.from(context)?.open?.cells.append(cell)
        },
        nil,
        Unmanaged.passUnretained(self).toOpaque())
    }
  }

  private static func from(_ context: UnsafeMutableRawPointer?) -> CSVParser? {
    unsafe context.map { unsafe Unmanaged<CSVParser>.fromOpaque($0).takeUnretainedValue() }
  }

  private static func cell(_ bytes: some Collection<UInt8>) -> RecordCell {
    SpreadsheetText.cell(String(decoding: bytes, as: UTF8.self))
  }
}

// One A4 page by libharu, in the Helvetica that every reader has: letters beyond Latin-1 become question marks.

import CHaru

extension Receipt {
  /// Points, from the page's lower left corner.
  private static let (left, middle, right): (Float, Float, Float) = (57, 305, 538)

  /// Nil where the library fails.
  public var pdf: [UInt8]? {
    guard let file = unsafe HPDF_New(nil, nil) else { return nil }
    defer { unsafe HPDF_Free(file) }
    guard let sheet = unsafe Sheet(file) else { return nil }
    draw(on: sheet)
    guard unsafe HPDF_SaveToStream(file) == HPDF_OK else { return nil }
    var count = unsafe HPDF_GetStreamSize(file)
    var bytes = [UInt8](repeating: 0, count: Int(count))
    unsafe HPDF_ReadFromStream(file, &bytes, &count)
    return Int(count) == bytes.count ? bytes : nil
  }

  private func draw(on sheet: Sheet) {
    sheet.write("M A R Q U E E", at: (Self.left, 775), size: 11, isBold: true)
    sheet.write("\(title) \(number)", at: (Self.left, 730), size: 20, isBold: true)
    sheet.write(facts.joined(separator: ". "), at: (Self.left, 710))
    for (x, heading, lines) in [(Self.left, "From", seller), (Self.middle, "To", buyer)] {
      sheet.write(heading, at: (x, 665), size: 8, isBold: true)
      for (line, text) in lines.enumerated() { sheet.write(text, at: (x, 650 - 15 * Float(line)), within: 233) }
    }
    var y: Float = 580
    for row in rows {
      sheet.rule(from: Self.left, to: Self.right, at: y, isHeavy: row.isTotal)
      sheet.write(row.text, at: (Self.left, y - 17), isBold: row.isTotal, within: 380)
      sheet.write(row.amount, at: (Self.right, y - 17), isBold: row.isTotal, isFlushRight: true)
      y -= 26
    }
    sheet.write(notes.joined(separator: " "), at: (Self.left, y - 30), size: 8)
  }
}

/// A page of a file that outlives it.
@safe private struct Sheet {
  private let page: HPDF_Page
  private let fonts: (plain: HPDF_Font, bold: HPDF_Font)

  init?(_ file: HPDF_Doc) {
    guard let page = unsafe HPDF_AddPage(file), let plain = unsafe HPDF_GetFont(file, "Helvetica", "WinAnsiEncoding"),
      let bold = unsafe HPDF_GetFont(file, "Helvetica-Bold", "WinAnsiEncoding")
    else { return nil }
    unsafe self.page = page
    unsafe fonts = (plain, bold)
    unsafe HPDF_Page_SetSize(page, HPDF_PAGE_SIZE_A4, HPDF_PAGE_PORTRAIT)
  }

  /// - Parameter width: a longer text is set smaller.
  func write(
    _ text: String, at place: (x: Float, y: Float), size: Float = 10, isBold: Bool = false, isFlushRight: Bool = false,
    within width: Float = 481
  ) {
    let latin =
      text.unicodeScalars.map { CChar(truncatingIfNeeded: (0x20...0xFF).contains($0.value) ? $0.value : 0x3F) } + [0]
    unsafe HPDF_Page_SetFontAndSize(page, isBold ? fonts.bold : fonts.plain, size)
    let natural = unsafe HPDF_Page_TextWidth(page, latin)
    if natural > width {
      unsafe HPDF_Page_SetFontAndSize(page, isBold ? fonts.bold : fonts.plain, size * width / natural)
    }
    unsafe HPDF_Page_BeginText(page)
    unsafe HPDF_Page_TextOut(page, place.x - (isFlushRight ? min(natural, width) : 0), place.y, latin)
    unsafe HPDF_Page_EndText(page)
  }

  func rule(from left: Float, to right: Float, at y: Float, isHeavy: Bool) {
    unsafe HPDF_Page_SetGrayStroke(page, isHeavy ? 0 : 0.8)
    unsafe HPDF_Page_SetLineWidth(page, isHeavy ? 1.2 : 0.5)
    unsafe HPDF_Page_MoveTo(page, left, y)
    unsafe HPDF_Page_LineTo(page, right, y)
    unsafe HPDF_Page_Stroke(page)
  }
}

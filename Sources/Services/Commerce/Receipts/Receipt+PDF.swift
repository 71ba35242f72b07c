// A receipt as one A4 page, in any script that an installed font has.

import Branding
import CPDF

enum PDFFailure: Error, Equatable {
  /// An invoice that misspells its seller or its tax is worse than none.
  case noFont(for: Unicode.Scalar)
  case library
}

extension Receipt {
  /// In points.
  private static let left = 57.0
  private static let width = 481.0
  private static let columnWidth = 233.0
  private static let amountWidth = 130.0

  /// Blocks while fonts are loaded. `ReceiptPrinter` calls it off the event loop.
  func pdf() -> Result<[UInt8], PDFFailure> {
    guard let sheet = Sheet(title: "\(title) \(number)") else { return .failure(.library) }
    draw(on: sheet)
    return sheet.finish()
  }

  private func draw(on sheet: Sheet) {
    drawLetterhead(on: sheet)
    var y = sheet.write("\(title) \(number)", x: Self.left, y: 93, width: Self.width, size: 20, isBold: true)
    y = sheet.write(facts.joined(separator: ". "), x: Self.left, y: y + 6, width: Self.width) + 35
    let sellerEnd = drawParty(t("From"), seller, on: sheet, x: Self.left, y: y)
    let buyerEnd = drawParty(t("To"), buyer, on: sheet, x: Self.left + Self.width - Self.columnWidth, y: y)
    y = max(sellerEnd, buyerEnd) + 35
    let textWidth = Self.width - Self.amountWidth
    for row in rows {
      sheet.rule(x: Self.left, y: y, width: Self.width, isHeavy: row.isTotal)
      let textEnd = sheet.write(row.text, x: Self.left, y: y + 7, width: textWidth - 10, isBold: row.isTotal)
      let amountEnd = sheet.write(
        row.amount, x: Self.left + textWidth, y: y + 7, width: Self.amountWidth, isBold: row.isTotal, isFlushRight: true
      )
      y = max(textEnd, amountEnd) + 7
    }
    sheet.write(notes.joined(separator: " "), x: Self.left, y: y + 22, width: Self.width, size: 8)
  }

  private func drawLetterhead(on sheet: Sheet) {
    let palette = identity.palette
    if let logo = identity.logo {
      return sheet.draw(png: logo, on: palette.background, x: Self.left, y: 44, height: 34)
    }
    // Few servers have a font for emoji, and the invoice is complete without them.
    let name = identity.name.filter { $0.unicodeScalars.first?.properties.isEmojiPresentation != true }
    sheet.write(
      identity.isNamed ? name : "M A R Q U E E", x: Self.left, y: 57, width: Self.width, size: 11, isBold: true,
      color: palette.isStandard ? nil : palette.accentOnWhite)
  }

  /// - Returns: its lower edge.
  private func drawParty(_ heading: String, _ lines: [String], on sheet: Sheet, x: Double, y: Double) -> Double {
    var y = sheet.write(heading, x: x, y: y, width: Self.columnWidth, size: 8, isBold: true) + 2
    for line in lines { y = sheet.write(line, x: x, y: y + 3, width: Self.columnWidth, size: 9) }
    return y
  }
}

/// An A4 page. Positions are in points, from its upper left corner.
@safe private final class Sheet {
  private let page: OpaquePointer

  init?(title: String) {
    guard let page = unsafe pdf_page_open(595.28, 841.89, title) else { return nil }
    unsafe self.page = page
  }

  deinit { unsafe pdf_page_close(page) }

  /// Wraps the text at `width`. Line breaks and other control characters become spaces, as in the HTML version.
  /// - Returns: the text's lower edge.
  @discardableResult
  func write(
    _ text: String, x: Double, y: Double, width: Double, size: Double = 10, isBold: Bool = false,
    isFlushRight: Bool = false, color: Color? = nil
  ) -> Double {
    let breaks: [Unicode.GeneralCategory] = [.control, .lineSeparator, .paragraphSeparator]
    let scalars = text.unicodeScalars.map { breaks.contains($0.properties.generalCategory) ? " " : $0 }
    let style = pdf_style(size: size, is_bold: isBold, is_flush_right: isFlushRight, rgb: color?.rgb ?? 0)
    let height = unsafe pdf_page_write(page, String(String.UnicodeScalarView(scalars)), x, y, width, style)
    return y + height
  }

  func draw(png: [UInt8], on background: Color, x: Double, y: Double, height: Double) {
    unsafe pdf_page_logo(page, png, png.count, x, y, height, background.rgb)
  }

  func rule(x: Double, y: Double, width: Double, isHeavy: Bool) {
    unsafe pdf_page_rule(page, x, y, width, isHeavy ? 1.2 : 0.5, isHeavy ? 0 : 0.8)
  }

  func finish() -> Result<[UInt8], PDFFailure> {
    let missing = unsafe pdf_page_missing_character(page)
    if missing != 0, let character = Unicode.Scalar(missing) { return .failure(.noFont(for: character)) }
    var count = 0
    guard let bytes = unsafe pdf_page_finish(page, &count) else { return .failure(.library) }
    return .success(unsafe Array(UnsafeBufferPointer(start: bytes, count: count)))
  }
}

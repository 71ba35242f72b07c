// An uploaded language, checked against the texts that this release has.

import Base
import Branding
import Web

struct Translation: Sendable {
  static let maxFileBytes = 2 << 20
  private static let maxTextBytes = 2000
  static let maxTableBytes = 512 << 10
  private static let maxFaultsShown = 5

  let language: String
  /// By their English.
  private(set) var texts: [String: String] = [:]
  private(set) var warnings: [String]

  /// Call it off the event loop.
  /// - Parameters:
  ///   - language: overrides the file's.
  ///   - own: the service's texts that may be translated besides the built-in ones.
  init(_ bytes: [UInt8], language: String?, encoding: String? = nil, own: [String] = []) throws(Problem) {
    let file = try XLIFF(bytes, encoding: encoding)
    guard file.targetLanguages.count <= 1 else {
      throw .unusableFile("It has several target languages. Export one file for each.")
    }
    guard let tag = language ?? file.targetLanguages.first else {
      throw .unusableFile("It names no target language. Set target-language (XLIFF 1.2) or trgLang (XLIFF 2.0).")
    }
    self.language = try LanguageTag.canonical(tag)
    warnings = file.warnings
    let filled = file.units.filter { !$0.target.allSatisfy(\.isWhitespace) }
    try take(filled.filter { $0.state != .draft }, own: own)
    warn("Skipped drafts, which are marked as needing work", filled.filter { $0.state == .draft })
    warn(
      "Published texts that are still marked as needing translation or review",
      filled.filter { $0.state == .unconfirmed })
    if texts.isEmpty, filled.contains(where: { $0.state == .draft }) {
      throw .unusableFile("Its translations are all drafts. Mark the finished ones as translated.")
    }
    guard !texts.isEmpty else {
      throw .unusableFile("It translates no text. Put each translation in <target>, and leave <source> as it is.")
    }
    guard texts.apiJSON.utf8.count <= Self.maxTableBytes else {
      throw .unusableFile("Its translations are over \(Self.maxTableBytes >> 10) KiB together. Shorten them.")
    }
  }

  private mutating func take(_ units: [XLIFF.Unit], own: [String]) throws(Problem) {
    let known = Dictionary((BuiltInTexts.english + own).map { (Self.key($0), $0) }) { first, _ in first }
    var faults: [String] = []
    var unknown: [XLIFF.Unit] = []
    for unit in units {
      guard let english = known[Self.key(unit.source)] else {
        unknown.append(unit)
        continue
      }
      // An editor may have wrapped or indented it. No-break spaces are the translator's.
      let text = unit.target.split { $0.isNewline || $0 == " " || $0 == "\t" }.joined(separator: " ")
      let isTwice = texts[english].map { $0 != text } ?? false
      if let fault = isTwice ? "is there twice, with different words" : Self.fault(of: text, for: english) {
        faults.append("The translation of \(Self.quoted(english)) \(fault).")
      }
      texts[english] = text
    }
    guard faults.isEmpty else {
      let more = faults.count > Self.maxFaultsShown ? " There are \(faults.count) such faults in all." : ""
      throw .unusableFile(faults.prefix(Self.maxFaultsShown).joined(separator: " ") + more)
    }
    warn("Ignored texts that this release does not have", unknown)
  }

  private mutating func warn(_ text: String, _ units: [XLIFF.Unit]) {
    guard let first = units.first else { return }
    warnings.append("\(text): \(units.count), such as \(Self.quoted(first.source)).")
  }

  /// Why a text cannot be the translation of another.
  static func fault(of text: String, for english: String) -> String? {
    guard text.utf8.count <= Self.maxTextBytes else { return "is longer than \(Self.maxTextBytes) bytes" }
    if text.unicodeScalars.contains(where: { $0.properties.generalCategory == .control || $0 == "\u{FFFD}" }) {
      return "has a damaged character: save the file as UTF-8"
    }
    // A translator may add or drop the service's name.
    let needed = Set(TextTemplate(english).placeholders + ["service"])
    let found = Set(TextTemplate(text).placeholders + ["service"])
    if let name = needed.subtracting(found).min() { return "lacks the placeholder {\(name)}" }
    return found.subtracting(needed).min().map { "has the unknown placeholder \(Self.quoted("{\($0)}"))" }
  }

  private static func key(_ source: String) -> String {
    source.split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  private static func quoted(_ text: String) -> String { JSON.string(String(text.unicodeScalars.prefix(80))).text }
}

// Chooses the encoding of a file that is not Unicode. uchardet's statistics need a few sentences of one language, which
// a table of titles or a short subtitle file does not have. So its choice competes with the usual encodings of the
// text's language and with Windows' code pages, and the one whose result looks most like text wins.

struct EncodingGuess {
  private struct Candidate {
    let encoding: String
    /// Whether only the bytes that are not valid UTF-8 are in `encoding`.
    var isMixedWithUTF8 = false
    /// How much evidence it takes to choose it, in the units of `Oddity`.
    var handicap: Int

    func convert(_ bytes: [UInt8]) throws(TextFailure) -> String {
      if isMixedWithUTF8 { return Charsets.convertUTF8(bytes, strayBytesFrom: encoding) }
      return try Charsets.convert(bytes[...], from: encoding)
    }
  }

  private static let maxSampleBytes = 16 << 10
  private static let usual = "WINDOWS-1252"
  private static let common = [
    "WINDOWS-1250", "WINDOWS-1251", "WINDOWS-1254", "WINDOWS-1253", "WINDOWS-1255", "WINDOWS-1256", "CP932", "CP949",
    "GB18030", "CP950", "MACINTOSH", "IBM850",
  ]
  private static let uncommon = ["WINDOWS-1257", "ISO-8859-2", "WINDOWS-874", "KOI8-U"]

  /// The most likely one first.
  private let ranking: [Candidate]

  init(_ bytes: [UInt8], language: WrittenLanguage?) {
    let sample = Self.sample(bytes)
    let detected = Charsets.guess(bytes.count <= Self.maxSampleBytes ? bytes : sample)
    let costs = Self.candidates(for: sample, detected: detected, language: language).compactMap { candidate in
      (try? candidate.convert(sample)).map { (candidate, candidate.handicap + Oddity.of($0, in: language)) }
    }
    ranking = costs.sorted { $0.1 < $1.1 }.map(\.0)
  }

  func decode(_ bytes: [UInt8]) throws(TextFailure) -> (text: String, encoding: String) {
    guard let best = ranking.first else {
      throw TextFailure(description: "the file's encoding is not recognised; save it as UTF-8")
    }
    return (try best.convert(bytes), best.isMixedWithUTF8 ? "UTF-8" : best.encoding)
  }

  private static func candidates(for sample: [UInt8], detected: String?, language: WrittenLanguage?) -> [Candidate] {
    let evidence = sample.count { $0 >= 0x80 }
    // A longer text has more oddities of its own, so the handicaps grow with it.
    let unit = 2 + evidence / 100
    let own = language?.encodings ?? []
    let foreign = own.isEmpty ? 0 : 2 * unit
    var candidates = own.enumerated().map { Candidate(encoding: $1, handicap: min($0, 2)) }
    candidates.append(Candidate(encoding: usual, handicap: foreign / 2))
    if hasMuchUTF8(sample) {
      let page = own.first { $0.hasPrefix("WINDOWS-") } ?? usual
      candidates.insert(Candidate(encoding: page, isMixedWithUTF8: true, handicap: 0), at: 0)
    }
    if let detected, evidence >= 12, own.isEmpty || own.contains(detected) {
      candidates.insert(Candidate(encoding: detected, handicap: 0), at: 0)
    } else if let detected, evidence >= 3 {
      candidates.append(Candidate(encoding: detected, handicap: foreign + 1))
    }
    candidates += common.map { Candidate(encoding: $0, handicap: foreign + unit) }
    return candidates + uncommon.map { Candidate(encoding: $0, handicap: foreign + unit + 1) }
  }

  /// Whether more of the bytes form UTF-8 characters than would by chance.
  private static func hasMuchUTF8(_ sample: [UInt8]) -> Bool {
    let words = sample.split(separator: 0x20)
    let valid = words.filter { String(validating: $0, as: UTF8.self) != nil }
    return valid.count * 5 >= words.count
  }

  /// The first words that have bytes beyond ASCII, with spaces between them.
  private static func sample(_ bytes: [UInt8]) -> [UInt8] {
    // No encoding uses a byte below the digits inside a character.
    func isSeparator(_ byte: UInt8) -> Bool { byte < 0x30 }
    var sample: [UInt8] = []
    var rest = bytes[...]
    while sample.count < maxSampleBytes, let found = rest.firstIndex(where: { $0 >= 0x80 }) {
      let before = rest[..<found].suffix(32)
      let start = before.lastIndex(where: isSeparator).map { $0 + 1 } ?? before.startIndex
      let after = rest[found...].prefix(maxSampleBytes)
      let end = after.firstIndex(where: isSeparator) ?? after.endIndex
      sample += rest[start..<end]
      sample.append(0x20)
      rest = rest[end...]
    }
    return sample
  }
}

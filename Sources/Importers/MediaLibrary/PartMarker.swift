// Recognises the files of a video that is split into parts, so that half a film is never published.

/// `cd1`, `(Disc 2)`, `part-a`, `1of2`.
struct PartMarker {
  private static let discWords = wordSet("cd dvd disc disk")
  private static let partWords = wordSet("part pt teil")
  private static let letters = ["a", "b", "c", "d"]

  /// The name before the marker.
  let base: String
  let number: Int
  /// False if it could belong to the title, as in `Dune Part 2`.
  var isCertain: Bool

  private init(_ tokens: NameTokens, at: Int, number: Int, isCertain: Bool) {
    base = tokens.prefix(before: at)
    self.number = number
    self.isCertain = isCertain
  }

  /// A part that precedes the year belongs to the title: `Mockingjay Part 1 (2014)`.
  init?(film name: String) {
    let tokens = NameTokens(name)
    let year = tokens.year
    let tags = tokens.tagsStart(from: 1)
    for at in tokens.indices.reversed() {
      let followsYear = year.map { $0 < at } ?? false
      if let number = Self.number(tokens, at, after: Self.discWords) {
        self.init(tokens, at: at, number: number, isCertain: true)
      } else if year != nil, !followsYear {
        continue
      } else if let number = Self.numberOfTotal(tokens, at) {
        self.init(tokens, at: at, number: number, isCertain: true)
      } else if let number = Self.number(tokens, at, after: Self.partWords),
        followsYear || Self.end(tokens, at) >= tags || tokens.gap(Self.end(tokens, at)).contains("[")
      {
        self.init(
          tokens, at: at, number: number, isCertain: followsYear || at == 0 || !tokens.gap(at + 1).contains(" "))
      } else if year == at - 1, at == tags - 1, let number = Self.value(tokens, at) {
        self.init(tokens, at: at, number: number, isCertain: false)
      } else {
        continue
      }
      return
    }
    return nil
  }

  /// Many episodes have "Part 1" in their titles. Kodi numbers split episodes `S01E02.1` or `S01E02a`.
  /// - Parameter end: the index of the episode's number.
  init?(episode tokens: NameTokens, after end: Int) {
    for at in tokens.indices.dropFirst(end + 1) {
      let disc = Self.number(tokens, at, after: Self.discWords)
      guard let number = disc ?? Self.number(tokens, at, after: Self.partWords) else { continue }
      self.init(tokens, at: at, number: number, isCertain: disc != nil)
      return
    }
    let isSplit = tokens.isAttached(end + 1) || (tokens.gap(end + 1) == "." && tokens.digits(end + 1) == 1)
    guard isSplit, let number = Self.value(tokens, end + 1) else { return nil }
    self.init(tokens, at: end + 1, number: number, isCertain: false)
  }

  private static func value(_ tokens: NameTokens, _ at: Int) -> Int? {
    guard !tokens.isAttached(at + 1), tokens.digits(at) <= 2 else { return nil }
    return tokens.number(at) ?? letters.firstIndex(of: tokens.text(at)).map { $0 + 1 }
  }

  /// The index after the marker at `at`. `parta` is one token, and `part1` is two.
  private static func end(_ tokens: NameTokens, _ at: Int) -> Int {
    partWords.contains(tokens.text(at)) ? at + 2 : at + 1
  }

  private static func number(_ tokens: NameTokens, _ at: Int, after words: Set<String>) -> Int? {
    guard !tokens.isAttached(at) else { return nil }
    let word = tokens.text(at)
    if words.contains(String(word.dropLast())), at > 0, at == tokens.count - 1, word != "pta" {
      return letters.firstIndex(of: String(word.suffix(1))).map { $0 + 1 }
    }
    guard words.contains(word), let number = value(tokens, at + 1) else { return nil }
    // DVD5 and DVD9 are sizes of disc, and in `DVD.2.0` the digits count audio channels.
    let isChannels = tokens.gap(at + 2) == "." && ["0", "1"].contains(tokens.text(at + 2))
    return isChannels || (word == "dvd" && [5, 9].contains(number)) ? nil : number
  }

  private static func numberOfTotal(_ tokens: NameTokens, _ at: Int) -> Int? {
    guard at > 0, tokens.text(at + 1) == "of", let number = tokens.number(at), let total = tokens.number(at + 2)
    else { return nil }
    return (2...9).contains(total) && number <= total ? number : nil
  }
}

/// The parts in one folder, by the video that they belong to.
struct PartGroups {
  static let advice = "multi-part videos are not supported: join the parts into one file"

  private var numbers: [String: Set<Int>] = [:]

  mutating func add(_ part: PartMarker?, of video: String) {
    if let part { numbers[video, default: []].insert(part.number) }
  }

  /// A file without a marker is the first part if only a second one is marked.
  func isPart(_ part: PartMarker?, of video: String) -> Bool {
    let numbers = numbers[video] ?? []
    guard let part else { return numbers.contains(2) && !numbers.contains(1) }
    return part.isCertain || numbers.count > 1
  }
}

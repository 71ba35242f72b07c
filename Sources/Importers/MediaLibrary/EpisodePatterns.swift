// Finds the episode number among the tokens of a file name, trying the most distinctive pattern first.

struct EpisodePatterns {
  struct Match {
    var form: EpisodeName.Form
    /// The text before the pattern.
    var prefix: String
    var season: Int?
    var number: Int
    /// The index of the pattern's last token.
    var end: Int
    /// For an episode whose name has no title.
    var title: String?
    var isAmbiguous = false
  }

  private static let episodeWords = wordSet(
    "ep episode épisode episodio episódio capitulo capítulo folge aflevering avsnitt odcinek bölüm серия")
  private static let romanNumerals = ["i", "ii", "iii", "iv", "v", "vi", "vii", "viii", "ix", "x", "xi", "xii"]

  private let tokens: NameTokens
  private let folderSeason: Int?
  /// The number of leading tokens that repeat the name of the series.
  private let seriesLength: Int

  init(_ tokens: NameTokens, series: String, season: Int?) {
    self.tokens = tokens
    folderSeason = season
    let name = NameTokens(series)
    seriesLength = name.indices.allSatisfy { name.text($0) == tokens.text($0) } ? name.count : 0
  }

  var match: Match? {
    if let match = first(in: tokens.indices, standard) { return match }
    let afterSeries = seriesLength..<tokens.count
    if let match = first(in: afterSeries, cross) ?? first(in: afterSeries, marked) ?? first(in: afterSeries, date) {
      return match
    }
    return bareNumber(from: seriesLength) ?? (tokens.count == 1 ? bareNumber(from: 0) : nil)
  }

  private func first(in range: Range<Int>, _ pattern: (Int) -> Match?) -> Match? {
    for at in range { if let match = pattern(at) { return match } }
    return nil
  }

  // MARK: Season and episode

  /// `S01E02`, `s01.e02`, `S01xE02`, `S01x02`, `Season 1 Episode 2`.
  private func standard(_ at: Int) -> Match? {
    guard let season = tokens.number(at + 1), tokens.digits(at + 1) <= 4, let number = tokens.number(at + 3),
      tokens.digits(at + 3) <= 5
    else { return nil }
    let word = tokens.text(at)
    let marker = tokens.text(at + 2)
    let isLetter = (marker == "e" || (["x", "xe"].contains(marker) && tokens.isAttached(at + 2)))
    guard (isLetter && tokens.isAttached(at + 3)) || Self.episodeWords.contains(marker) else { return nil }
    var prefix = tokens.prefix(before: at)
    if !SeasonName.words.contains(word) {
      guard word.hasSuffix("s"), tokens.isAttached(at + 1) else { return nil }
      prefix = String(tokens.prefix(before: at + 1).dropLast())
    }
    return Match(form: .standard, prefix: prefix, season: season, number: number, end: at + 3)
  }

  /// `1x02` and `2009x02`, but not `1920x1080` or `5.1x264`.
  private func cross(_ at: Int) -> Match? {
    guard let season = tokens.number(at), !tokens.isAttached(at), ["x", "xe"].contains(tokens.text(at + 1)),
      tokens.isAttached(at + 1), tokens.isAttached(at + 2), let number = tokens.number(at + 2),
      season < 100 || TitleName.bareYears.contains(season), number < (season < 100 ? 10_000 : 400),
      !([264, 265].contains(number) && tokens.gap(at) == "." && tokens.number(at - 1) != nil)
    else { return nil }
    let form: EpisodeName.Form = tokens.digits(at + 2) > 1 ? .cross : .plain
    return Match(form: form, prefix: tokens.prefix(before: at), season: season, number: number, end: at + 2)
  }

  // MARK: Episode only

  /// `E02`, `ep_02`, `Episode 2`, `第2話`.
  private func marked(_ at: Int) -> Match? {
    guard let number = tokens.number(at + 1), tokens.digits(at + 1) <= 4 else { return nil }
    let word = tokens.text(at)
    if word.hasSuffix("第"), tokens.text(at + 2).first.map("話话集".contains) == true {
      return Match(form: .marked, prefix: String(tokens.prefix(before: at + 1).dropLast()), number: number, end: at + 1)
    }
    // A checksum such as [E503A1F2] is one longer word.
    let endsWord = !tokens.isAttached(at + 2) || ["e", "v"].contains(tokens.text(at + 2))
    guard !tokens.isAttached(at), endsWord,
      Self.episodeWords.contains(word) || (word == "e" && tokens.isAttached(at + 1))
    else { return nil }
    var form = EpisodeName.Form.padded
    if at > 0, word.count <= 2 { form = tokens.digits(at + 1) > 1 ? .marked : .plain }
    if at > seriesLength, word.count > 2, tokens.digits(at + 1) == 1 { form = .plain }
    return Match(form: form, prefix: tokens.prefix(before: at), number: number, end: at + 1)
  }

  /// `2021-03-09` or `09.03.2021`. The year is the season, and month and day are the number: 309.
  private func date(_ at: Int) -> Match? {
    let numbers = (at..<at + 3).compactMap(tokens.wholeNumber)
    let lengths = (at..<at + 3).map(tokens.digits)
    guard numbers.count == 3, lengths == [4, 2, 2] || lengths == [2, 2, 4], tokens.gap(at + 1).count == 1,
      tokens.gap(at + 1) == tokens.gap(at + 2)
    else { return nil }
    let isYearFirst = lengths[0] == 4
    let year = numbers[isYearFirst ? 0 : 2]
    var month = numbers[1]
    var day = numbers[isYearFirst ? 2 : 0]
    if !isYearFirst, month > 12 { swap(&month, &day) }
    guard (1900...2099).contains(year), (1...12).contains(month), (1...31).contains(day) else { return nil }
    let title = "\(year)-\(month < 10 ? "0" : "")\(month)-\(day < 10 ? "0" : "")\(day)"
    return Match(
      form: .date, prefix: tokens.prefix(before: at), season: year, number: month * 100 + day, end: at + 2,
      title: title, isAmbiguous: !isYearFirst && day <= 12 && day != month)
  }

  /// A number without a marker: at the start, after a dash, in brackets, or else the first one.
  private func bareNumber(from start: Int) -> Match? {
    let numbers = (start..<tokens.count).filter(isCandidate)
    let tags = tokens.tagsStart(from: start)
    let inTitle = numbers.filter { $0 < tags && !tokens.isInBrackets($0) }
    if let at = inTitle.first, at == start, start == 0 || tokens.digits(at) > 1, let match = numbered(at) {
      return match
    }
    let bracketed = numbers.first { tokens.gap($0).last == "[" && tokens.gap($0 + 1).first == "]" }
    let dashed = inTitle.first(where: followsDash)
    return (dashed ?? bracketed ?? inTitle.first).flatMap(numbered) ?? first(in: start..<tokens.count, romanPart)
  }

  private func isCandidate(_ at: Int) -> Bool {
    // `05v2` is the second release of episode 5.
    let endsWord = !tokens.isAttached(at + 1) || tokens.text(at + 1) == "v"
    guard let number = tokens.number(at), !tokens.isAttached(at), endsWord, tokens.digits(at) <= 4 else { return false }
    return !TitleName.bareYears.contains(number) && !SeasonName.words.contains(tokens.text(at - 1))
  }

  private func followsDash(_ at: Int) -> Bool { [" - ", " – ", "_-_"].contains(tokens.gap(at)) }

  private func numbered(_ at: Int) -> Match? {
    guard let number = tokens.number(at) else { return nil }
    let isPart = ["part", "pt"].contains(tokens.text(at - 1))
    let prefix = tokens.prefix(before: isPart ? at - 1 : at)
    // `1-12` is season 1, episode 12, whereas `01-02` is two episodes.
    if tokens.digits(at) == 1, tokens.gap(at + 1) == "-", tokens.digits(at + 1) == 2,
      (folderSeason ?? number) == number,
      let episode = tokens.wholeNumber(at + 1)
    {
      return Match(form: .padded, prefix: prefix, season: number, number: episode, end: at + 1)
    }
    // `Show.102` is season 1, episode 2, whereas `Show 102` is an absolute number.
    if [".", "_"].contains(tokens.gap(at)), number > 100, number % 100 > 0,
      folderSeason.map({ $0 == number / 100 }) ?? (number < 1000)
    {
      return Match(form: .plain, prefix: prefix, season: number / 100, number: number % 100, end: at)
    }
    let isSetOff = tokens.digits(at) > 1 && (followsDash(at) || tokens.gap(at).last == "[")
    var form: EpisodeName.Form = isSetOff || tokens.text(at).hasPrefix("0") ? .padded : .plain
    if isSetOff, tokens.gap(0) == "[" { form = .marked }
    return Match(form: form, prefix: Self.withoutGroup(prefix), number: number, end: at)
  }

  /// In `[Group][Show][04]`, the second label is the series.
  private static func withoutGroup(_ prefix: String) -> String {
    let labels = prefix.split { $0 == "[" || $0 == "]" }
    return prefix.hasPrefix("[") && prefix.hasSuffix("][") && labels.count == 2 ? String(labels[1]) : prefix
  }

  /// `Part II`.
  private func romanPart(_ at: Int) -> Match? {
    guard ["part", "pt"].contains(tokens.text(at)), let index = Self.romanNumerals.firstIndex(of: tokens.word(at + 1))
    else { return nil }
    return Match(form: .plain, prefix: tokens.prefix(before: at), number: index + 1, end: at + 1)
  }
}

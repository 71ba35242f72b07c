// The numbers and the title in the file name of an episode (https://jellyfin.org/docs/general/server/media/shows,
// https://kodi.wiki/view/Naming_video_files/Episodes).

struct EpisodeName {
  /// How the episode is numbered, from the most to the least distinctive form.
  enum Form {
    /// `S01E02`, `Season 1 Episode 2`.
    case standard
    /// `1x02`.
    case cross
    /// `Show E02`, `Show ep02`, `[Group] Show - 02`.
    case marked
    /// `Show - 02`, `02 Title`, `Episode 2`.
    case padded
    /// `Show 2021-03-09`.
    case date
    /// `Show 112`, which could as well be a film.
    case plain
  }

  let form: Form
  /// The text before the numbers.
  let series: TitleName
  let season: Int?
  let number: Int
  /// The last episode of a file that holds several.
  private(set) var lastNumber: Int?
  let title: String?
  let part: PartMarker?
  /// Whether a year follows the number, as in the name of a film: `Rocky 2 (1979)`.
  let precedesYear: Bool
  /// Whether the day and the month could be read the other way round.
  let isAmbiguous: Bool
  /// As in `S02E12.5`, which is not episode 12.
  let hasFraction: Bool

  var hasBothNumbers: Bool { form == .standard || form == .cross }

  /// - Parameters:
  ///   - series: the series that the file's folder suggests. A number in its name is not the episode's.
  ///   - season: the season that the file's folder names.
  init?(_ stem: String, series: TitleName? = nil, season: Int? = nil) {
    let tokens = NameTokens(stem.singleLine)
    guard let match = EpisodePatterns(tokens, series: series?.title ?? "", season: season).match else { return nil }
    var end = match.end
    while match.form != .date, let next = Self.nextEpisode(tokens, after: end, number: lastNumber ?? match.number) {
      lastNumber = tokens.number(next)
      end = next
    }
    let named = match.season == nil ? SeasonName(match.prefix) : nil
    form = match.form
    self.series = TitleName(named?.prefix ?? match.prefix, isSeries: true)
    self.season = match.season ?? named?.number
    number = match.number
    isAmbiguous = match.isAmbiguous
    hasFraction = match.form != .date && Self.isFraction(tokens, at: end + 1)
    precedesYear = tokens.year.map { match.form == .cross ? $0 == end + 1 : $0 > end } ?? false
    part = PartMarker(episode: tokens, after: end)
    let rest = tokens.suffix(after: tokens.isAttached(end + 1) ? tokens.wordEnd(end) - 1 : end)
    let text = TitleName.withoutTags(TitleName.withoutBrackets(String(rest.drop { "]).".contains($0) })), from: 0)
    title = text.contains { $0.isLetter || $0.isNumber } ? text : match.title
  }

  /// Where dots separate all words, `S01E02.3.Wishes` has a title and `S01E02.5.1` a channel layout.
  private static func isFraction(_ tokens: NameTokens, at: Int) -> Bool {
    guard tokens.gap(at) == ".", (1...2).contains(tokens.digits(at)),
      !tokens.isAttached(at + 1) || tokens.text(at + 1) == "v"
    else { return false }
    guard at + 1 < tokens.count, tokens.gap(at + 1) == "." else { return true }
    return tokens.text(at) == "5" && !["0", "1"].contains(tokens.text(at + 1))
  }

  /// The index of the next number in `S01E01-E02`, `S01E01E02`, `S01E01-02`, `1x01 - 1x02` or `S01E01.S01E02`.
  private static func nextEpisode(_ tokens: NameTokens, after end: Int, number: Int) -> Int? {
    var at = end + 1
    if ["-", "~", "&", "+"].contains(tokens.gap(at)), let next = tokens.wholeNumber(at) {
      return (number + 1...number + 30).contains(next) ? at : nil
    }
    if tokens.text(at) == "s" { at += 1 }
    if tokens.number(at) != nil, tokens.isAttached(at + 1) { at += 1 }
    guard ["e", "x", "xe", "ep"].contains(tokens.text(at)), tokens.isAttached(at + 1), let next = tokens.number(at + 1)
    else { return nil }
    return (number + 1...number + 30).contains(next) && !["x264", "x265"].contains(tokens.word(at)) ? at + 1 : nil
  }
}

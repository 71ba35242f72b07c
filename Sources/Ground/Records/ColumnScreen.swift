// Decides by a column's name and value whether a cell that an import has no field for is too important to ignore.

/// Each list is in lower case, and separated by spaces. A stem may stand anywhere in a name, and a word only by itself.
public struct ColumnScreen: Sendable {
  /// What a column's name says about its values.
  public enum Kind: Sendable {
    /// As `Cancelled`: only a value such as `no` is harmless.
    case stop
    /// As `Active`: only a value such as `yes` is harmless. An empty cell is a box that was not ticked.
    case permit
    /// As `Status` or `Available until`: like `permit`, but an empty cell is harmless.
    case status
    /// As `Valid until`: no value is harmless.
    case term
    /// As `Phone`: only one of the stop values matters.
    case harmless
    /// Any other name. Each import has its own rule for these values.
    case unknown
  }

  private static let yes = set("true t yes y on 1 ja wahr oui vrai sí si sì sim verdadero vero waar tak да はい 是")
  private static let no = set("false f no n off 0 nein falsch non faux falso não nee onwaar nej nei nie нет いいえ 否")
  private static let placeholders = set(#"null n/a \n nan 0000-00-00"#)
  private static let notTickBoxWords = set("status state until till through since from to in")
  private static let maxNameCharacters = 256
  private static let maxValueBytes = 32

  private let harmlessWords: Set<String>
  private let fillerWords: Set<String>
  private let harmlessSubjects: Set<String>
  private let stopStems: Set<String>
  private let permitWords: Set<String>
  private let termStems: Set<String>
  private let termWords: Set<String>
  private let stopValues: Set<String>

  /// - Parameters:
  ///   - harmlessWords: a name is harmless if it has only these and `fillerWords`. An entry may join two words.
  ///   - harmlessSubjects: make any name without a stem harmless, as in "Newsletter status".
  ///   - stopValues: matter under any name.
  public init(
    harmlessWords: String, fillerWords: String, harmlessSubjects: String, stopStems: String, permitWords: String,
    termStems: String, termWords: String, stopValues: String
  ) {
    self.harmlessWords = Self.set(harmlessWords)
    self.fillerWords = Self.set(fillerWords)
    self.harmlessSubjects = Self.set(harmlessSubjects)
    self.stopStems = Self.set(stopStems)
    self.permitWords = Self.set(permitWords)
    self.termStems = Self.set(termStems)
    self.termWords = Self.set(termWords)
    self.stopValues = Self.set(stopValues)
  }

  public func kind(ofColumn name: String) -> Kind {
    let words = Self.words(in: name)
    if isHarmless(words) { return .harmless }
    let joined = words.joined()
    let hasHarmlessSubject = !harmlessSubjects.isDisjoint(with: words)
    let isNegated = words.contains("not") || words.contains("no")
    if stopStems.contains(where: { joined.contains($0) }) { return isNegated ? .term : .stop }
    if !hasHarmlessSubject, !permitWords.isDisjoint(with: words) {
      if isNegated { return .term }
      return Self.notTickBoxWords.isDisjoint(with: words) && termWords.isDisjoint(with: words) ? .permit : .status
    }
    if termStems.contains(where: { joined.contains($0) }) { return .term }
    if hasHarmlessSubject { return .harmless }
    return termWords.isDisjoint(with: words) ? .unknown : .term
  }

  /// - Parameter mattersIfUnknown: judges a value under a name of the kind `unknown`.
  public func matters(_ cell: RecordCell, in kind: Kind, mattersIfUnknown: (String) -> Bool) -> Bool {
    guard let text = cell.shown?.withoutPadding else { return kind == .permit }
    let short = text.utf8.count <= Self.maxValueBytes ? text.lowercased() : ""
    let value = short.filter { $0.isLetter || $0.isNumber }
    let isPlaceholder = Self.placeholders.contains(String(short.hasPrefix("0000-") ? short.prefix(10) : short[...]))
    switch kind {
    case .stop:
      return !isPlaceholder && Self.flag(text) != false && Double(text) != 0
        && !["-", "none", "never", "na"].contains(short)
    case .permit, .status: return Self.flag(text) != true && value != "active"
    case .term: return !isPlaceholder
    case .harmless: return stopValues.contains(value)
    case .unknown: return !isPlaceholder && (stopValues.contains(value) || mattersIfUnknown(text))
    }
  }

  /// Yes or no, as people and spreadsheets write it in common languages.
  public static func flag(_ text: String) -> Bool? {
    guard text.utf8.count <= maxValueBytes else { return nil }
    let word = text.lowercased()
    return yes.contains(word) ? true : no.contains(word) ? false : nil
  }

  /// The names as `option(ignoring:)` takes them.
  public static func list(_ names: [String]) -> String {
    names.map { String($0.shortened.map { ",=\"".contains($0) ? " " : $0 }) }.joined(separator: ", ")
  }

  /// How a user ignores columns on purpose.
  /// - Parameters:
  ///   - list: their names, separated by commas.
  ///   - mapping: what the user has passed already.
  public static func option(ignoring list: String, after mapping: String = "") -> String {
    let pairs = list.split(separator: ",").map { "\($0.withoutPadding)=ignore" }
    return "--columns \"\(((mapping.isEmpty ? [] : [mapping]) + pairs).joined(separator: ","))\""
  }

  private func isHarmless(_ words: [String]) -> Bool {
    var rest = words[...]
    var hasHarmlessWord = false
    while let word = rest.popFirst() {
      if let next = rest.first, harmlessWords.contains(word + next) {
        rest.removeFirst()
      } else if fillerWords.contains(word) {
        continue
      } else if !harmlessWords.contains(word) {
        return false
      }
      hasHarmlessWord = true
    }
    return hasHarmlessWord
  }

  private static func set(_ list: String) -> Set<String> {
    Set(list.split(whereSeparator: \.isWhitespace).map(String.init))
  }

  /// `endDate`, `end_date` and `End Date` have the same two.
  private static func words(in name: String) -> [String] {
    var spaced = ""
    for character in name.prefix(maxNameCharacters) {
      if character.isUppercase, spaced.last?.isLowercase == true { spaced.append(" ") }
      spaced.append(character)
    }
    return spaced.lowercased().split { !$0.isLetter }.map(String.init)
  }
}

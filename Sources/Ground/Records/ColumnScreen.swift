// Decides by a column's name and value whether a cell that an import has no field for is too important to ignore.

/// Each list is in lower case, and separated by spaces. A stem may stand anywhere in a name, and a word only by itself.
public struct ColumnScreen: Sendable {
  /// What a column's name says about its values.
  public enum Kind: Sendable {
    /// As `Cancelled`: only a value such as `no` is harmless.
    case stop
    /// As `Active`: only a value such as `yes` is harmless.
    case permit
    /// As `Valid until`: no value is harmless.
    case term
    case unrelated
  }

  private static let negatives = set("false f no n off none never null na nein non")
  private static let positives = set("true t yes y on 1 active ja oui")
  private static let maxNameCharacters = 256
  private static let maxValueBytes = 32

  private let stopStems: Set<String>
  private let permitWords: Set<String>
  private let termStems: Set<String>
  private let termWords: Set<String>
  private let exceptWords: Set<String>
  private let stopValues: Set<String>

  /// - Parameters:
  ///   - exceptWords: give `permitWords` and `termWords` another meaning, as in "Address state".
  ///   - stopValues: matter under any name.
  public init(
    stopStems: String, permitWords: String, termStems: String, termWords: String, exceptWords: String,
    stopValues: String
  ) {
    self.stopStems = Self.set(stopStems)
    self.permitWords = Self.set(permitWords)
    self.termStems = Self.set(termStems)
    self.termWords = Self.set(termWords)
    self.exceptWords = Self.set(exceptWords)
    self.stopValues = Self.set(stopValues)
  }

  public func kind(ofColumn name: String) -> Kind {
    let words = Self.words(in: name)
    let joined = words.joined()
    let isExcepted = !exceptWords.isDisjoint(with: words)
    let isNegated = words.contains("not") || words.contains("no")
    if stopStems.contains(where: { joined.contains($0) }) { return isNegated ? .term : .stop }
    if !isExcepted, !permitWords.isDisjoint(with: words) { return isNegated ? .term : .permit }
    if !isExcepted, !termWords.isDisjoint(with: words) { return .term }
    return termStems.contains { joined.contains($0) } ? .term : .unrelated
  }

  public func matters(_ cell: RecordCell, in kind: Kind) -> Bool {
    guard let text = cell.shown else { return false }
    guard text.utf8.count <= Self.maxValueBytes else { return kind != .unrelated }
    let value = text.lowercased().filter { $0.isLetter || $0.isNumber }
    switch kind {
    case .stop: return !Self.negatives.contains(value) && Double(text) != 0 && text != "-"
    case .permit: return !Self.positives.contains(value)
    case .term: return true
    case .unrelated: return stopValues.contains(value)
    }
  }

  /// How a user ignores a column on purpose.
  public static func option(ignoring name: String) -> String {
    "--columns \"\(String(name.shortened.map { ",=\"".contains($0) ? " " : $0 }))=ignore\""
  }

  private static func set(_ list: String) -> Set<String> { Set(list.split(separator: " ").map(String.init)) }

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

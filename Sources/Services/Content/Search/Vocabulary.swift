// What typists know that no stemmer does: English numbers, abbreviations and irregular plurals, and filler words.

enum Vocabulary {
  typealias Word = [UInt8]

  private static let cardinals = words(
    "one two three four five six seven eight nine ten eleven twelve thirteen fourteen fifteen sixteen seventeen"
      + " eighteen nineteen twenty")
  private static let ordinals = words(
    "first second third fourth fifth sixth seventh eighth ninth tenth eleventh twelfth thirteenth fourteenth"
      + " fifteenth sixteenth seventeenth eighteenth nineteenth twentieth")
  private static let tens = words("twenty thirty forty fifty sixty seventy eighty ninety")
  /// From 2 on, since "I" is usually the pronoun.
  private static let romans = words("ii iii iv v vi vii viii ix x xi xii xiii")

  /// Each line is one word. The first spelling stands for the others.
  private static let spellings = [
    "0 zero", "100 hundred", "1000 thousand", "dr doctor", "mr mister", "mrs missus", "st saint street", "mt mount",
    "vs versus", "jr junior", "sr senior", "sgt sergeant", "capt captain", "lt lieutenant", "prof professor",
    "vol volume", "pt part", "ep episode", "brother brothers bros", "christmas xmas", "ave avenue", "blvd boulevard",
    "rd road", "little lil", "inc incorporated", "co company", "dept department", "ok okay", "till til until",
    "man men", "woman women", "child children", "mouse mice", "foot feet", "tooth teeth", "goose geese",
    "knife knives", "wife wives", "life lives", "wolf wolves", "thief thieves", "leaf leaves", "elf elves",
    "dwarf dwarves dwarfs", "gentleman gentlemen", "gray grey", "color colour", "harbor harbour", "honor honour",
    "neighbor neighbour", "favorite favourite", "theater theatre",
  ]

  /// By each of its spellings.
  private static let groups: [Word: [Word]] = {
    var all = spellings.map(words)
    for (number, word) in zip(1..., cardinals) {
      let roman = romans.indices.contains(number - 2) ? [romans[number - 2]] : []
      let suffix = [1: "st", 2: "nd", 3: "rd"][number] ?? "th"
      all += [[Word("\(number)".utf8), word] + roman, [Word("\(number)\(suffix)".utf8), ordinals[number - 1]]]
    }
    all += zip(2..., tens).dropFirst().map { [Word("\($0)0".utf8), $1] }
    return Dictionary(uniqueKeysWithValues: all.flatMap { group in group.map { ($0, group) } })
  }()

  /// A name is the same without them.
  static let nameFillers = Set(words("the a an and n part pt"))
  /// They say nothing in a description.
  static let stopWords = Set(
    words(
      "a about after an and are as at be been before but by can cannot do does for from gets guy had has have he her"
        + " him his how i in into is it its me my not of on one or out she so that the their them then there they this"
        + " to up was were what when where which while who will with"))

  /// Folded, by language.
  private static let otherStopWords = [
    "de": "aus das dem den der des die ein eine einem einen einer er es fur im ist mit sich sie uber und vom von zu",
    "es": "con de del el en la las los para por que se su un una y",
    "fr": "au avec dans de des du en est et la le les par pour qui se son sur un une",
    "it": "che con da dei del della di e gli il la le lo per si su un una",
    "nl": "dat de die een en het met op over te uit van voor",
    "pt": "com da das de do dos e em na no o os para por que se um uma",
  ].mapValues { Set(words($0)) }

  /// Besides the English ones.
  static func stopWords(of language: String?) -> Set<Word> {
    language.flatMap { otherStopWords[String($0.prefix { $0 != "-" })] } ?? []
  }

  static func words(_ text: String) -> [Word] { text.utf8.split(separator: UInt8(ascii: " ")).map { Word($0) } }

  /// Without the word itself.
  static func otherSpellings(of word: Word) -> [Word] { groups[word]?.filter { $0 != word } ?? [] }

  /// "ii" for "2", and "2" for "ii".
  static func otherNumeral(of word: Word) -> Word? {
    guard let group = groups[word], let roman = group.last, romans.contains(roman) else { return nil }
    if word == roman { return group[0] }
    return word == group[0] ? roman : nil
  }

  /// One spelling for each word, in which "twenty eight" is "28".
  static func usualSpelling(of words: [Word]) -> [Word] {
    var usual: [Word] = []
    for (index, word) in words.enumerated() {
      if index > 0, tens.contains(words[index - 1]), let unit = cardinals.prefix(9).firstIndex(of: word) {
        usual[usual.count - 1][1] = UInt8(ascii: "1") + UInt8(unit)
      } else {
        usual.append(groups[word]?[0] ?? word)
      }
    }
    return usual
  }
}

// The legacy encodings and the alphabets of languages.

struct WrittenLanguage: Sendable {
  /// The most common one first.
  let encodings: [String]
  /// The lower-case letters beyond ASCII. Empty for a script other than Latin and Cyrillic.
  let letters: Set<Unicode.Scalar>

  private static let western = "WINDOWS-1252 ISO-8859-15 MACINTOSH IBM850"
  private static let central = "WINDOWS-1250 ISO-8859-2 IBM852"
  private static let baltic = "WINDOWS-1257 ISO-8859-13 ISO-8859-4"
  private static let cyrillic = "WINDOWS-1251 KOI8-U IBM866 ISO-8859-5 MAC-CYRILLIC"
  private static let table: [(tags: String, encodings: String, letters: String)] = [
    ("fr", western, "àâæçéèêëîïôœùûüÿ"), ("de", western, "äöüßé"), ("es gl eu", western, "áéíñóúüªº"),
    ("pt", western, "áàâãçéêíóôõúüªº"), ("it", western, "àèéìòóù"), ("ca", western, "àçéèíïóòúü"),
    ("nl af", western, "áéèêëíïóôöúûü"), ("da no nb nn", western, "åæøéóòô"), ("sv fi", western, "åäöé"),
    ("is fo", western, "áæðéíóöøúýþ"), ("sq", western, "çë"), ("et", "WINDOWS-1257 " + western, "äõöüšž"),
    ("pl", central, "ąćęłńóśźż"), ("cs", central, "áčďéěíňóřšťúůýž"), ("sk", central, "áäčďéíĺľňóôŕšťúýž"),
    ("hu", central, "áéíóöőúüű"), ("ro", central + " ISO-8859-16", "ăâîşţșț"), ("hr bs sl", central, "čćđšž"),
    ("sr", "WINDOWS-1250 WINDOWS-1251 ISO-8859-2 ISO-8859-5", "čćđšžабвгдђежзијклљмнњопрстћуфхцчџш"),
    ("tr", "WINDOWS-1254", "âçğıîöşûüİ"), ("lt", baltic, "ąčęėįšųūž"), ("lv", baltic, "āčēģīķļņšūž"),
    ("ru bg", cyrillic, "абвгдеёжзийклмнопрстуфхцчшщъыьэюя"), ("uk", cyrillic, "абвгґдеєжзиіїйклмнопрстуфхцчшщьюя"),
    ("be", cyrillic, "абвгдеёжзійклмнопрстуўфхцчшыьэюя"), ("mk", cyrillic, "абвгдѓежзѕијклљмнњопрстќуфхцчџш"),
    ("el", "WINDOWS-1253 ISO-8859-7", ""), ("he yi", "WINDOWS-1255", ""), ("ar fa ur", "WINDOWS-1256 ISO-8859-6", ""),
    ("th", "WINDOWS-874", ""), ("ja", "CP932 EUC-JP", ""), ("ko", "CP949", ""),
    ("zh-tw zh-hk zh-mo zh-hant yue", "CP950 BIG5-HKSCS GB18030", ""), ("zh", "GB18030 CP950", ""),
    ("vi", "WINDOWS-1258", "àáảãạăằắẳẵặâầấẩẫậđèéẻẽẹêềếểễệìíỉĩịòóỏõọôồốổỗộơờớởỡợùúủũụưừứửữựỳýỷỹỵ"),
  ]

  private static let all = table.map { WrittenLanguage(encodings: $0.encodings, letters: $0.letters) }

  /// Whether some language has all these letters.
  static func anyHas(_ letters: some Collection<Unicode.Scalar>) -> Bool {
    all.contains { $0.letters.isSuperset(of: letters) }
  }

  /// Nil for a language that says nothing about the encoding, such as English.
  init?(tag: String) {
    let subtags = tag.lowercased() + "-"
    let row = Self.table.firstIndex { $0.tags.split(separator: " ").contains { subtags.hasPrefix("\($0)-") } }
    guard let row else { return nil }
    self = Self.all[row]
  }

  private init(encodings: String, letters: String) {
    self.encodings = encodings.split(separator: " ").map(String.init)
    self.letters = Set(letters.unicodeScalars)
  }
}

// Languages and countries by their codes and English names, from the iso-codes package.

import Base
import CISOCodes

enum ISOCodes {
  /// The shortest code of a language, by any of its codes or names in lower case.
  static let languages: [String: String] = {
    var codes = otherLanguageNames
    let all = entries(unsafe String(cString: cisocodes_languages()), list: "639-2")
    // Languages with two letters come first, so that "Greek" is modern Greek and "English" is not Old English.
    for entry in all.filter({ $0["alpha_2"] != nil }) + all.filter({ $0["alpha_2"] == nil }) {
      guard let code = (entry["alpha_2"] ?? entry["alpha_3"])?.string else { continue }
      let names = ["alpha_2", "alpha_3", "bibliographic", "name", "common_name"].compactMap { entry[$0]?.string }
      for name in names.flatMap({ $0.split(separator: ";") }) {
        let key = name.prefix { $0 != "," && $0 != "(" }.singleLine.lowercased()
        if codes[key] == nil { codes[key] = code }
      }
    }
    return codes
  }()

  /// The two capital letters of a country, by any of its codes or names in lower case.
  static let countries: [String: String] = {
    var codes = ["uk": "GB", "west germany": "DE", "russia": "RU", "turkey": "TR", "czech republic": "CZ"]
    for entry in entries(unsafe String(cString: cisocodes_countries()), list: "3166-1") {
      for name in ["alpha_2", "alpha_3", "name", "common_name", "official_name"].compactMap({ entry[$0]?.string }) {
        codes[name.lowercased()] = entry["alpha_2"]?.string
      }
    }
    return codes
  }()

  /// What subtitle sites write besides ISO 639-2: their own codes, and languages' own names.
  private static let otherLanguageNames = [
    "chs": "zh-hans", "cht": "zh-hant", "zhs": "zh-hans", "zht": "zh-hant", "pob": "pt-br", "pb": "pt-br",
    "ptbr": "pt-br", "brazilian": "pt-br", "jp": "ja", "cz": "cs", "iw": "he", "farsi": "fa", "mandarin": "zh",
    "cmn": "zh", "cantonese": "yue", "yue": "yue", "nan": "nan", "deutsch": "de", "français": "fr", "francais": "fr",
    "español": "es", "espanol": "es", "castellano": "es", "italiano": "it", "português": "pt", "portugues": "pt",
    "nederlands": "nl", "svenska": "sv", "dansk": "da", "norsk": "no", "suomi": "fi", "polski": "pl", "čeština": "cs",
    "magyar": "hu", "türkçe": "tr", "ελληνικά": "el", "русский": "ru", "українська": "uk", "日本語": "ja", "한국어": "ko",
    "中文": "zh", "简体中文": "zh-hans", "繁體中文": "zh-hant",
  ]

  private static func entries(_ text: String, list: String) -> [JSON] { (try? JSON(parsing: text))?[list]?.array ?? [] }
}

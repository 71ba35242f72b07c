// Recognises a cell that lists countries or regions, by code or by name.

import Web

enum CountryList {
  private static let maxCharacters = 2000
  /// As `Field.key` writes them: in English, and the larger markets in other languages too.
  private static let names = Set(
    """
    afghanistan albania algeria americansamoa andorra angola anguilla antarctica argentina armenia aruba australia
    austria azerbaijan bahamas bahrain bangladesh barbados belarus belgium belize benin bermuda bhutan bolivia bonaire
    botswana bouvetisland brazil britain bulgaria burkinafaso burundi caboverde cambodia cameroon canada caymanislands
    chad chile china cocos colombia comoros congo cookislands costarica croatia cuba curaçao cyprus czechia
    czechrepublic côtedivoire denmark djibouti dominica ecuador egypt elsalvador england eritrea estonia eswatini
    ethiopia faroeislands fiji finland france frenchguiana gabon gambia georgia germany ghana gibraltar greatbritain
    greece greenland grenada guadeloupe guam guatemala guernsey guinea guineabissau guyana haiti holysee honduras
    hongkong hungary iceland india indonesia iran iraq ireland isleofman israel italy jamaica japan jersey jordan
    kazakhstan kenya kiribati korea kuwait kyrgyzstan laos latvia lebanon lesotho liberia libya liechtenstein
    lithuania luxembourg macao madagascar malawi malaysia maldives mali malta martinique mauritania mauritius mayotte
    mexico micronesia moldova monaco mongolia montenegro montserrat morocco mozambique myanmar namibia nauru nepal
    netherlands newcaledonia newzealand nicaragua niger nigeria niue norfolkisland northkorea northmacedonia norway
    oman pakistan palau palestine panama papuanewguinea paraguay peru philippines pitcairn poland portugal puertorico
    qatar romania russia rwanda réunion sainthelena saintlucia saintmartin samoa sanmarino saudiarabia senegal serbia
    seychelles sierraleone singapore sintmaarten slovakia slovenia solomonislands somalia southafrica southkorea
    southsudan spain srilanka sudan suriname sweden switzerland syria taiwan tajikistan tanzania thailand timorleste
    togo tokelau tonga tunisia turkey turkmenistan tuvalu türkiye uganda ukraine unitedarabemirates unitedkingdom
    unitedstates unitedstatesminoroutlyingislands unitedstatesofamerica uruguay uzbekistan vanuatu venezuela vietnam
    virginislands westernsahara yemen zambia zimbabwe ålandislands uk usa gbr deu ger fra esp ita nld aut che aus jpn
    bra mex eu eea dach emea apac latam benelux nordics europe europa asia africa northamerica deutschland österreich
    schweiz frankreich spanien italien großbritannien allemagne espagne italie suisse belgique royaumeuni étatsunis
    españa alemania francia méxico reinounido estadosunidos italia germania brasil nederland belgië sverige norge
    danmark suomi polska россия україна 日本 中国 한국
    """.split(whereSeparator: \.isWhitespace).map(String.init))

  /// Whether at least half of the items are countries, as in `DE, AT`, `DE AT`, `["Germany"]` and `UK only`.
  static func matches(_ text: String) -> Bool {
    let items = text.prefix(maxCharacters).split { ",;/|+&、".contains($0) || $0.isNewline }
    let countries = items.count { item in
      let words = item.lowercased().split { !$0.isLetter }.filter { !["only", "not", "except"].contains($0) }
      return isCountry(words.joined()) || (!words.isEmpty && words.allSatisfy { isCountry(String($0)) })
    }
    return countries > 0 && countries * 2 >= items.count
  }

  private static func isCountry(_ key: String) -> Bool {
    names.contains(key) || Countries.codes.contains(key.uppercased())
  }
}

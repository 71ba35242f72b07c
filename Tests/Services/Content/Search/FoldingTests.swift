// Spellings that search takes for the same, and those that it keeps apart.

import ICU
import Testing

@testable import Search

private func search(_ text: String, in titles: [String]) -> SearchResults {
  let index = SearchIndex()
  index.add(titles.enumerated().map { SearchDocument(id: "\($0)", title: $1) })
  return index.search(SearchQuery(text))
}

private func marked(_ text: String, in title: String) -> [[UInt8]] {
  (search(text, in: [title]).hits.first?.highlights ?? []).map { Array(Array(title.utf8)[$0]) }
}

@Suite struct FoldingTests {
  @Test(arguments: [
    ("カモメ", "かもめ"), ("ガラスノウミ", "ｶﾞﾗｽﾉｳﾐ"), ("パーティー", "ﾊﾟｰﾃｨｰ"), ("ガ", "カ\u{3099}"), ("ガ", "か゛"),
    ("ウィンド", "ウインド"), ("ヴ", "ゔ"), ("Ｑ＆Ａ　２", "q & a 2"), ("Ｓ．Ｗ．Ａ．Ｔ", "swat"), ("臥虎藏龍", "卧虎藏龙"),
    ("\u{F900}", "\u{8C48}"), ("葛\u{E0100}城", "葛城"), ("바닷마을", NormalForm.nfd("바닷마을")),
    ("كِتَابُ", "كتاب"), ("أم إلى آخر", "ام الي اخر"), ("مدرسة", "مدرسه"), ("كـــتاب", "کتاب"), ("ﻛﺘﺎﺏ", "كتاب"),
    ("١٩٨٤ ۲", "1984 2"), ("שָׁלוֹם", "שלום"), ("\u{FB2A}לום", "שלום"), ("ג׳ירפה", "ג'ירפה"), ("בית־ספר", "בית ספר"),
    ("ज़िंदगी", "जिंदगी"), ("Ὀδύσσεια", "ΟΔΥΣΣΕΙΑ"), ("İSTANBUL ılık", "istanbul ilik"), ("Œuf ﬁn", "oeuf fin"),
    ("Þór Đorđe Əli", "thor dorde eli"), ("Zau\u{AD}ber\u{200E}", "zauber"), ("Alien³", "alien 3"),
    ("RockyⅡ", "rocky ii"), ("Barbie™", "barbie"), ("Ocean´s", "oceans"), ("WALL·E", "wall-e"), ("𝐁𝐨𝐥𝐝", "bold"),
  ])
  func theSame(_ first: String, _ second: String) {
    #expect(!Tokenizer.key(first).isEmpty && Tokenizer.key(first) == Tokenizer.key(second))
  }

  @Test(arguments: [("ガラス", "カラス"), ("パン", "バン"), ("바다", "바닷"), ("किला", "कला"), ("कर्म", "करम"), ("ดู", "ดุ")])
  func different(_ first: String, _ second: String) { #expect(Tokenizer.key(first) != Tokenizer.key(second)) }

  @Test func canonicallyEquivalentTextsHaveOneKey() {
    for scalar in (0x80...0x2_FFFF).compactMap({ Unicode.Scalar(UInt32($0)) }) where scalar.properties.isAlphabetic {
      // One in 97 of the many Hangul syllables and ideographs is enough.
      guard scalar.value < 0x3400 || scalar.value % 97 == 0 else { continue }
      let text = "a\(scalar)"
      #expect(Tokenizer.key(text) == Tokenizer.key(NormalForm.nfd(text)), "U+\(String(scalar.value, radix: 16))")
    }
  }

  /// A match in the title comes before the exact words in a synopsis.
  @Test(arguments: [
    ("スターウォーズ", "スター・ウォーズ"), ("바닷마을다이어리", "바닷마을 다이어리"), ("كتاب", "الْكِتَاب"),
    ("میخواهم", "می\u{200C}خواهم"), ("می خواهم", "می\u{200C}خواهم"),
  ])
  func joinedAndSplitWordsMatchWithoutGuessing(_ typed: String, _ title: String) {
    let index = SearchIndex()
    index.add([SearchDocument(id: "meant", title: title), SearchDocument(id: "other", title: "Other", synopsis: typed)])
    let results = index.search(SearchQuery(typed))
    #expect(results.hits.map(\.id) == ["meant", "other"] && results.correction == nil)
  }

  @Test func highlightsCoverWholeCharactersOfTheTitleAsWritten() {
    let village = NormalForm.nfd("마을")
    for (typed, before, word, after) in [
      ("ガラス", "ｱﾉ", "ｶﾞﾗｽ", "ﾉｳﾐ"), ("마을", NormalForm.nfd("바닷"), village, "!"),
      ("كتاب", "هَذَا ", "كِتَابُ", " x"), ("cafe", "Æ – ", "Cafe\u{301}", " noir"), ("2", "8", "½", " x"),
    ] {
      #expect(marked(typed, in: before + word + after) == [Array(word.utf8)], "\(typed)")
    }
  }

  @Test func aCorrectionIsNotShownFolded() {
    #expect(search("שלומ עליכמם", in: ["שָׁלוֹם עֲלֵיכֶם"]).correction == "שָׁלוֹם עֲלֵיכֶם")
  }
}

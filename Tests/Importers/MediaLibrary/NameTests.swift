// What the names of files and folders say.

import Encoding
import Media
import Testing

@testable import MediaLibrary

@Suite struct NameTests {
  @Test(arguments: [
    ("Metropolis (1927) [imdbid-tt0017136] - 1080p", "Metropolis", 1927), ("Blade Runner 2049", "Blade Runner 2049", 0),
    ("2001.A.Space.Odyssey.1968.1080p", "2001 A Space Odyssey", 1968), ("七人の侍 (1954)", "七人の侍", 1954),
    ("--a\u{1B}b\n$(c) %2F?", "a b $(c) %2F?", 0), ("Salt Road 2018 1080p BluRay x264", "Salt Road", 2018),
    ("Salt Road - 2016 - WEBDL-1080p", "Salt Road", 2016), ("Salt.Road.PROPER.4K.HDR.BDrip", "Salt Road", 0),
    ("Salt 1984 (2020) WEBDL-2160p", "Salt 1984", 2020), ("[Salt] (2007)", "[Salt]", 2007), ("1917", "1917", 0),
    ("Salt Road [Subs] [2018]", "Salt Road", 2018), ("The Good German 720p", "The Good German", 0),
    ("Class of 1999", "Class of 1999", 0), ("The 1964 Games", "The 1964 Games", 0), ("Salt 2013", "Salt", 2013),
    ("Picnic 2013-12-09", "Picnic 2013-12-09", 0), ("Tides (1996-2007)", "Tides", 1996),
    ("The.S.A.L.T.Talks.H.264", "The S.A.L.T Talks", 0), ("Monsters, Ltd. (2001)", "Monsters, Ltd.", 2001),
  ])
  func namesSayTitleAndYear(text: String, title: String, year: Int) {
    let name = TitleName(text)
    #expect(name.title == title && (name.year ?? 0) == year)
    #expect(VideoID.problem(with: name.id(type: "movie")) == nil)
  }

  @Test(arguments: [
    ("Show S01E02 The Ferry", "1 2 The Ferry"), ("Show.s01.e02.Low.Water.1080p.WEB-DL.x264-GRP", "1 2 Low Water"),
    ("Show 2x05 - The Ferry", "2 5 The Ferry"), ("Show Season 3 Episode 9 - Tide", "3 9 Tide"), ("S01xE02", "1 2 -"),
    ("S01E04 7-45-10 [Bluray-1080p]", "1 4 7-45-10"), ("Show.S01E01-02.Low.Water", "1 1-2 Low Water"),
    ("Show 2×08 - Times", "2 8 Times"), ("\u{200F}Show S02E09\u{200E} - שלום", "2 9 שלום"),
    ("1x03 - 1x04 - Tide", "1 3-4 Tide"), ("Show-s09e14-720p", "9 14 -"), ("S01E250.x264", "1 250 -"),
    ("07 - 12 Boats", "- 7 12 Boats"), ("02-03 - Tide", "- 2-3 Tide"), ("4-12 - Tide", "4 12 Tide"),
    ("[Group] Show 2 - 136v2 (HEVC 1080p)", "- 136 -"), ("[Group][Show][04][1920x1080][E503A1F2]", "- 4 -"),
    ("Show_ep_02", "- 2 -"), ("Show 112", "- 112 -"), ("show_102", "1 2 -"), ("Show S2 - 05", "2 5 -"),
    ("Show 2021-03-09", "2021 309 2021-03-09"), ("Show.24.12.2020.Eve", "2020 1224 Eve"), ("Show Part II", "- 2 -"),
    ("潮 第3話", "- 3 -"), ("S02E01 Summer of 1969", "2 1 Summer of 1969"),
  ])
  func namesSayTheEpisode(stem: String, expected: String) throws {
    let name = try #require(EpisodeName(stem))
    let numbers = "\(name.number)" + (name.lastNumber.map { "-\($0)" } ?? "")
    #expect("\(name.season.map(String.init) ?? "-") \(numbers) \(name.title ?? "-")" == expected)
  }

  @Test func aNumberInTheSeriesIsNotTheEpisode() {
    #expect(EpisodeName("The 100 05", series: TitleName("The 100"))?.number == 5)
    #expect(EpisodeName("Show 1920x1080 (2019)") == nil)
  }

  @Test(arguments: [
    ("Season 01", 1), ("Saison 2", 2), ("Temporada 3", 3), ("Season 4 (2019)", 4), ("5. Staffel", 5), ("СЕЗОН 6", 6),
    ("Show.S07.1080p", 7), ("Babylon 5 Season 2", 2), ("第8季", 8), ("Specials", 0), ("s06e05", -1), ("Ocean's 8", -1),
  ])
  func namesSayTheSeason(name: String, season: Int) { #expect((SeasonName(name)?.number ?? -1) == season) }

  @Test(arguments: [
    ("", "und"), (".default.eng.forced", "en.forced"), (".hi", "hi"), (".en.hi", "en.sdh"), (".SDH.pt-BR", "pt-br.sdh"),
    (".English", "en"), (".Spanish", "es"), (".Greek", "el"), (".bul", "bg"), (".zh_cn", "zh-cn"), (".pt.BR", "pt-br"),
    ("2_English (SDH)", "en.sdh"), (".Portuguese (Brazil)", "pt-br"), (".Chinese (Traditional)", "zh-hant"),
    (".Deutsch", "de"), (".en-forced", "en.forced"), (".es-419", "es-419"), (".Hindi.hi", "hi.sdh"),
    (".For Danish audio.eng", "en"), (".en.new", "en"), (".English commentary", "en"), (".xyz", "und"),
  ])
  func tagsSayTheTrack(tags: String, track: String) { #expect(SubtitleName(tags).track?.name == track) }
}

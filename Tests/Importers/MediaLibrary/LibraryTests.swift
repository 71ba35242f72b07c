// Folders of films and series become titles, and no video is left out silently.

import Base
import Testing

@testable import MediaLibrary

/// A tree of regular files. `PATH=TEXT` gives a file its content; otherwise longer paths are larger files.
private struct Tree: LibraryDisk {
  var contents: [String: String] = [:]

  init(_ files: [String]) {
    for file in files {
      let parts = file.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      contents["/Media/\(parts[0])"] = String(parts[parts.count - 1])
    }
  }

  func files(in folder: String) -> [LibraryFile] {
    let below = contents.keys.filter { $0.hasPrefix(folder + "/") }
    return Set(below.map { String($0.dropFirst(folder.count + 1).prefix { $0 != "/" }) }).sorted().map { name in
      let content = contents["\(folder)/\(name)"]
      return LibraryFile(name, in: folder, kind: content == nil ? .folder : .regular, bytes: Int64(content?.count ?? 0))
    }
  }

  func read(_ path: String, maxBytes: Int) -> [UInt8] { Array((contents[path] ?? "").utf8) }
}

@Suite struct LibraryTests {
  /// Also checks that each video is accounted for.
  private func read(_ files: String..., kind: Library.Kind? = nil) -> Library {
    let tree = Tree(files)
    let library = Library("/Media", kind: kind, on: tree)
    let named = library.titles.flatMap(\.videos).map(\.path) + (library.problems + library.notes).map(\.path)
    for path in tree.contents.keys where LibraryFile(path, in: "").mayBeVideo {
      #expect(named.contains { path.hasPrefix($0) }, "\(path) is skipped silently")
    }
    return library
  }

  @Test func anNFOWithoutXMLIsNamed() {
    let library = read("A (1990)/A.mkv", "A (1990)/movie.nfo=https://example.org/title/1")
    #expect(library.summary == ["A 1990"] && library.notes.map(\.path) == ["/Media/A (1990)/movie.nfo"])
  }

  @Test func filmsGetTheirFoldersNamesAndFiles() {
    let library = read(
      "A (1990)/A (1990) - 1080p.mkv", "A (1990)/A (1990) - 720p.mkv", "A (1990)/Folder.JPG", "B.mp4", "B.II.divx",
      "poster.jpg", "C (2001)/C.mkv", "C (2001)/Making of.mkv", "C (2001)/movie.nfo=<movie><mpaa>R</mpaa></movie>",
      "Films 2019/D.mkv", "Series 7 (2001)/Series 7 (2001).mkv", "10x10 (2018).mkv", "Tide/movie.mkv")
    #expect(
      library.summary == ["10x10 2018", "A 1990", "B", "B II", "C 2001 R", "D", "Making of", "Series 7 2001", "Tide"])
    #expect(library.titles.map(\.artwork.count).reduce(0, +) == 1)
    #expect(library.refused == ["A (1990) - 720p.mkv"])
  }

  @Test(arguments: ["Saison #", "Temporada #", "Season # (2019)", "#", "Book #", "Season #/Disc 1"])
  func seriesWithTheSameSeasonFoldersStayApart(pattern: String) {
    let folder = pattern.replacing("#", with: "3")
    #expect(read("A/\(folder)/S03E01.mkv", "B/\(folder)/S03E02.mkv").summary == ["A 3x1", "B 3x2"])
  }

  @Test func episodesFindTheirSeries() {
    let library = read(
      "A/A 1x03.mkv", "B/Season 3/07 - Ferry.mkv", "B/Specials/B S00E01.mkv", "B/Season 3/odd.mkv", "C.S01E01.mkv",
      "D.S01.1080p/D.S01E01.mkv", "D.S02.720p/d.s02e01.mkv", "E/E - 112.mkv", "F/F 2021-03-09.mkv", "24/S01E01.mkv",
      "G/tvshow.nfo=<tvshow/>", "G/G 12.mkv", "Extras/Season 1/S01E01.mkv",
      "G/G 12.nfo=<episodedetails><season>4</season><episode>9</episode><mpaa>TV-MA</mpaa></episodedetails>")
    #expect(
      library.summary == [
        "24 1x1", "A 1x3", "B 0x1 3x7", "C 1x1", "D 1x1 2x1", "E 1x112", "Extras 1x1", "F 2021x309", "G 4x9",
      ])
    #expect(library.refused == ["odd.mkv"])
  }

  @Test func seriesOfOneNameAreNotMixed() {
    let library = read(
      "UK/Office/tvshow.nfo=<tvshow><year>2001</year></tvshow>", "UK/Office/S01E01.mkv",
      "US/Office/tvshow.nfo=<tvshow><year>2005</year></tvshow>", "US/Office/S01E02.mkv", "Office S01E03.mkv")
    #expect(library.summary == ["Office 2001 1x1 1x3"] && library.refused == ["S01E02.mkv"])
  }

  @Test func theUserSaysWhatAFolderHolds() {
    #expect(read("A/01 - One.mkv", "A/02 - Two.mkv").problems.map { $0.why.contains("--kind") } == [true, true])
    #expect(read("A/01 - One.mkv", "A/02 - Two.mkv", kind: .films).summary == ["01 - One", "02 - Two"])
    #expect(read("A/01 - One.mkv", "A/2/Two 7.mkv", "B/B 112.mkv", kind: .shows).summary == ["A 1x1 2x7", "B 1x112"])
    #expect(read("B/B 112.mkv").notes.first?.why.contains("--kind shows") == true)
  }

  @Test(arguments: ["-cd#", "-part-#", " - CD #", ".disc.#", " (Disc 0#)", " #of2", ".part#.720p", " #", "/CD#/a"])
  func aFilmInPartsIsRefused(pattern: String) {
    let names = ["1", "2"].map { "A (2009)/A (2009)\(pattern.replacing("#", with: $0)).avi" }
    let library = read(names[0], names[1])
    #expect(library.summary == [] && library.problems.map { $0.why.contains("multi-part") } == [true, true])
  }

  @Test func partsAreToldFromTitles() {
    #expect(read("A part-a.avi", "A part-b.avi", "B (2001).avi", "B (2001) cd2.avi", "C-cd1.avi").summary == [])
    #expect(read("A S01E01 part 1.avi", "A S01E01 part 2.avi", "A S01E02a.avi", "A S01E02b.avi").summary == [])
    let library = read(
      "A - Part 1 (2010).mkv", "A - Part 2 (2011).mkv", "B.mkv", "B Part 2.mkv", "C.2009.DVD9.mkv",
      "D.S01E09.Flood.Part1.mkv", "D.S01E10.Flood.Part2.mkv", "E Part 1 (2014)/E Part 1.mkv")
    #expect(library.summary.count == 7 && library.refused == [])
  }

  @Test func extrasAreSkippedAndNamed() {
    let library = read(
      "A (2004)/A.mkv", "A (2004)/Bloopers-other.mkv", "A (2004)/A - trailer.mkv", "A (2004)/shorts/Sketch.mkv",
      "A (2004)/Cellar-deletedscene2.mkv", "Shorts/The Big Short.mkv", "Trailers/B (2001).mkv", ".Trash/C.mkv",
      "D/Season 1/D S01E01 - Trailer.mkv", "D/Season 1/D S01E01-sample.mkv", "D/Clips/E.mkv",
      "A (2004)/A (2004)-trailer.mkv")
    #expect(library.summary == ["A 2004", "D 1x1", "The Big Short"] && library.refused == [])
  }

  @Test func unsupportedVideosAreNamed() {
    let library = read("A.rmvb", "B.img", "C (2001)/BDMV/STREAM/00001.m2ts", "D.smi")
    #expect(library.summary == [] && library.refused == ["A.rmvb", "B.img", "D.smi", "BDMV"])
  }

  @Test func anIgnoreFileExcludesWhatItsPatternsMatch() {
    let library = read(
      ".ignore=# comment\r\n*.AVI\r\n!Keep.avi\r\n/old/\r\nx/**/D.*", "A.avi", "Keep.avi", "old/B.mkv", "new/old/C.mkv",
      "x/y/z/D.mkv", "empty/.ignore=", "empty/E.mkv", "kodi/.nomedia", "kodi/F.mkv")
    #expect(library.summary == ["C", "Keep"] && library.notes.count == 5)
  }

  @Test func aBrokenNFOHoldsBackEveryVersion() {
    let library = read("A (2001) - 1080p.mkv", "A (2001) - 1080p.nfo=<movie><mpaa>R</movie>", "A (2001) - 720p.mkv")
    #expect(library.summary == [] && library.problems.count == 3)
  }

  @Test(arguments: ["", "\0\0\0", "<mov"])
  func anEmptyOrCutOffNFOIsBroken(text: String) { #expect(read("A (2001).mkv", "A (2001).nfo=\(text)").summary == []) }

  @Test func noRatingIsLost() {
    let episodes = ["TV-Y", "TV-MA"].map { "<episodedetails><mpaa>\($0)</mpaa></episodedetails>" }
    let library = read(
      "A (1990)/A (1990).mkv", "A (1990)/A (1990).nfo=<movie/>", "A (1990)/movie.nfo=<movie><mpaa>R</mpaa></movie>",
      "B.mkv", "B.nfo=<movie><mpaa>FR:U / R</mpaa></movie>", "C.mkv", "C.nfo=<movie><mpaa>Rated R:</mpaa></movie>",
      "D S01E01-E02.mkv", "D S01E01-E02.nfo=\(episodes.joined(separator: "\n"))")
    #expect(library.summary == ["A 1990 R", "B R", "C R", "D 1x1"])
    #expect(library.titles.flatMap(\.videos).compactMap { $0.episode?.rating } == ["TV-MA"])
  }

  @Test func aVideoOfAnUnratedAndAnAdultEpisodeIsForAdults() {
    let nfo = "<episodedetails><title>A</title></episodedetails>\n<episodedetails><mpaa>TV-MA</mpaa></episodedetails>"
    let library = read("D S01E01-E02.mkv", "D S01E01-E02.nfo=\(nfo)")
    #expect(library.titles.flatMap(\.videos).compactMap { $0.episode?.rating } == ["TV-MA"])
  }

  @Test func anEpisodeHasItsOwnRating() throws {
    let library = read(
      "A/tvshow.nfo=<tvshow><mpaa>TV-Y</mpaa></tvshow>", "A/S01E01.mkv", "A/S01E02.mkv",
      "A/S01E02.nfo=<episodedetails><mpaa>TV-MA</mpaa></episodedetails>")
    let series = try #require(library.titles.first)
    #expect(library.summary == ["A TV-Y 1x1 1x2"] && library.notes.isEmpty)
    #expect(series.episodeRatings == ["\(series.id)-s1e2": [JSON.Member("maturity_rating", "TV-MA")]])
  }

  @Test func replacingKeepsWhatTheLibraryLacks() throws {
    let library = read("A/tvshow.nfo=<tvshow><mpaa>US:TV-Y / DE:FSK 16 / GB:U</mpaa></tvshow>", "A/S01E01.mkv")
    let series = try #require(library.titles.first)
    let episode =
      #"{"season_number":1,"episode_number":1,"episode_id":"\#(series.id)-s1e1","title":"Pilot","synopsis":"S"}"#
    let known = #"{"title":"B","cast":["C"],"ratings":{"DE":"6","FR":"12","GB":"18"},"episodes":[\#(episode)]}"#
    let merged = series.merged(with: try JSON(parsing: known), replaces: true)
    #expect(merged["title"] == "A" && merged["cast"]?.array == ["C"] && merged["episodes"]?[0]?.text == episode)
    #expect(merged["ratings"]?.text == #"{"DE":"FSK 16","FR":"12"}"#)
  }

  @Test(arguments: ["Tides S02E12.5", "Tides.S02E12.5.Recap", "Tides 2x12.5 - Recap", "[G] Tides - 12.5 [1080p]"])
  func aFractionalEpisodeNumberIsRefused(name: String) {
    let library = read("Tides/\(name).mkv", kind: .shows)
    #expect(library.titles.isEmpty && library.problems.map { $0.why.contains("fraction") } == [true])
  }

  @Test(arguments: ["Tides.S02E12.5.1.x264", "Tides.S02E12.720p", "Tides.S02E12.3.Wishes", "Tides.S02E12.4K"])
  func otherNumbersMayFollowAnEpisodes(name: String) {
    #expect(read("Tides/\(name).mkv", kind: .shows).summary == ["Tides 2x12"])
  }

  @Test func aFolderDoesNotOverrideAClearName() {
    let shows = read(
      "Comedy/A Season 2/A S02E05.mkv", "Comedy/B Season 1/B S01E03.mkv", "[G] C - 01 ~ 24 [1080p]/[G] C - 03.mkv",
      "D The Complete Series/Season 1/S01E01.mkv", "E/E (1963) S01E01.mkv", "E/E (2005) S01E02.mkv", kind: .shows)
    #expect(shows.summary == ["A 2x5", "B 1x3", "C 1x3", "D 1x1", "E 1963 1x1", "E 2005 1x2"])
    let films = read("Tides Collection (1979-1997)/Ebb (1986).mkv", "The Big Short (2015)/The-Big-Short.mkv")
    #expect(films.summary == ["Ebb 1986", "The Big Short 2015"])
    #expect(read("Heat.1995.1080p/grp-heat.mkv", "Heat.1995.1080p/GRP.mp4").notes.count == 2)
  }

  @Test func subtitlesFindTheirVideo() {
    let library = read(
      "B.mp4", "B.II.mp4", "B.II.en.srt", "b-Danish.srt", "B 2.srt", "C (2001)/c.mkv", "C (2001)/Subs/2_French.srt",
      "C (2001)/C (2001).de.srt", "C (2001)/Subs/c.it.srt", "D/D S01E01.mkv", "D/Subs/D S01E01/English.srt")
    let tracks = library.titles.map { $0.videos[0].subtitles.map(\.track.name) }
    #expect(tracks.sorted { $0[0] < $1[0] } == [["da"], ["de", "fr", "it"], ["en"], ["en"]])
    #expect(library.refused == ["B 2.srt"])
  }

  @Test func titlesKeepTheIDsOfEarlierImports() {
    let library = read("Metropolis (1927).mkv", "Salt 2018 1080p.mkv", "Hood [1973].mkv", "Hood [2018].mkv")
    #expect(library.titles.map(\.id).contains("metropolis-1927-2e124108"))
    #expect(Array(library.formerIDs().values) == ["salt-2018-1080p-68529dc2"])
  }
}

extension Library {
  /// Each title with its year, rating and episodes.
  fileprivate var summary: [String] {
    titles.map { title in
      let json = title.merged(with: nil, replaces: false)
      let episodes = json["episodes"]?.array?.map {
        [$0["season_number"], $0["episode_number"]].compactMap { $0?.text }
      }
      let details = [json["title"]?.string, json["release_year"]?.text, json["maturity_rating"]?.string]
      return (details.compactMap { $0 } + (episodes ?? []).map { $0.joined(separator: "x") }).joined(separator: " ")
    }.sorted()
  }

  fileprivate var refused: [String] { problems.compactMap { $0.path.split(separator: "/").last.map(String.init) } }
}

// What is read of a Jellyfin library: names, NFO files, folders.

import Base
import Encoding
import Glibc
import Media
import Testing

@testable import marquee

@Suite struct LibraryTests {
  @Test(arguments: [
    ("Metropolis (1927) [imdbid-tt0017136] - 1080p", "Metropolis", 1927), ("Blade Runner 2049", "Blade Runner 2049", 0),
    ("2001.A.Space.Odyssey.1968.1080p", "2001 A Space Odyssey", 1968), ("七人の侍 (1954)", "七人の侍", 1954),
    ("--a\u{1B}b\n$(c) %2F?", "a b $(c) %2F?", 0),
  ])
  func namesSayTitleAndYear(text: String, title: String, year: Int) {
    let name = LibraryName(text)
    #expect(name.title == title && Int(name.year ?? 0) == year)
    #expect(VideoID.problem(with: name.id(type: "movie")) == nil)
  }

  @Test(arguments: [
    ("", "und"), (".default.eng.forced", "en.forced"), (".hi", "hi"), (".en.hi", "en.sdh"), (".SDH.pt-BR", "pt-br.sdh"),
  ])
  func tagsSayTheTrack(tags: String, track: String) { #expect(SubtitleTrack(tags: tags[...])?.name == track) }

  @Test func anNFOIsRead() throws {
    let text = """
      \u{FEFF}<movie><set><title>No</title></set><title> Tom &amp;\n Jerry</title><year>0</year><plot/>
      <premiered>1940-02-10</premiered><mpaa>US:Rated R for noise</mpaa><outline><![CDATA[a <b>]]></outline>
      <genre>A / B</genre><actor><name>Tom</name><role>Cat</role></actor></movie>
      https://example.org/1
      """
    #expect(
      JSON.object(try NFO(Array(text.utf8)).members(or: LibraryName("x"))).text
        == #"{"title":"Tom & Jerry","release_year":1940,"maturity_rating":"R","synopsis":"a <b>","#
        + #""genres":["A","B"],"cast":["Tom"]}"#)
  }

  @Test func hostileXMLIsRefused() {
    for text in [
      #"<!DOCTYPE m [<!ENTITY a SYSTEM "file:///etc/passwd">]><movie><title>&a;</title></movie>"#,
      #"<!DOCTYPE m [<!ENTITY a "a"><!ENTITY b "&a;&a;">]><movie>&b;</movie>"#, "<movie><title>a</movie>",
      String(repeating: "<a>", count: 100_000),
    ] { #expect(throws: CommandFailure.self) { try NFO(Array(text.utf8)) } }
  }

  @Test func foldersBecomeTitles() throws {
    let root = "/tmp/marquee-library-\(getpid())"
    defer { Files.removeFolder(root) }
    for name in [
      "A (1990)/A (1990) - 1080p.mkv", "A (1990)/A (1990) - 720p.mkv", "A (1990)/Folder.JPG", "A (1990)/extras/x.mkv",
      "B.mp4", "B.II.mp4", "B.II.en.srt", "B-trailer.mp4", "poster.jpg", "C/Season 1/s01e02.mkv", "C/Season 1/odd.mkv",
      "C/Specials/C S00E01.mkv", "D.S01E01.Pilot.mkv", "E-cd1.avi",
    ] {
      try Files.makeFolders(Files.folder(of: "\(root)/\(name)"))
      try Files.write(name, to: "\(root)/\(name)")
    }
    try #require(symlink(root, "\(root)/loop") == 0 && mkfifo("\(root)/B.nfo", 0o600) == 0)
    let library = Library(root)
    let found = library.titles.map {
      "\($0.id.dropLast(9)) \($0.videos.count) \($0.artwork.count) \($0.videos[0].subtitles.count)"
    }
    #expect(found == ["a-1990 1 1 0", "b 1 0 0", "b-ii 1 0 1", "c 2 0 0", "d 1 0 0"])
    let refused = library.problems.compactMap { $0.path.split(separator: "/").last }
    #expect(refused == ["B.nfo", "loop", "E-cd1.avi", "A (1990) - 720p.mkv", "odd.mkv"])
  }
}

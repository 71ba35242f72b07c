import Testing

@testable import Media

@Suite struct PathwayTests {
  private let steering = SteeredManifest(
    edges: [Pathway(id: "a", origin: "http://a"), Pathway(id: "b", origin: "http://b")], origin: "http://n", pass: "P")

  @Test func aPlaylistRepeatsItsVariantsForEachPathway() {
    let playlist = """
      #EXTM3U

      #EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID="audio",NAME="en",URI="../p/1.m3u8"
      #EXT-X-STREAM-INF:BANDWIDTH=1,AUDIO="audio"
      ../q/2.m3u8

      """
    let lines = steering.applied(to: playlist).split(separator: "\n")
    #expect(lines[1] == #"#EXT-X-CONTENT-STEERING:SERVER-URI="http://n/api/v1/steering?edges=a,b",PATHWAY-ID="a""#)
    #expect(lines.count == 11)
    #expect(
      lines.suffix(3) == [
        #"#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID="origin-audio",NAME="en",URI="http://n/media/P/p/1.m3u8","#
          + #"STABLE-RENDITION-ID="r0""#,
        #"#EXT-X-STREAM-INF:BANDWIDTH=1,AUDIO="origin-audio",PATHWAY-ID="origin",STABLE-VARIANT-ID="v1""#,
        "http://n/media/P/q/2.m3u8",
      ])
  }

  @Test func anMPDGetsABaseURLForEachPathway() {
    let lines = steering.applied(to: "<MPD a>\n<Period/>\n</MPD>").split(separator: "\n")
    #expect(lines[1] == #"  <BaseURL serviceLocation="a">http://a/media/P/-/</BaseURL>"#)
    #expect(lines[3].contains(#""origin">http://n/"#) && lines[5].contains(#"defaultServiceLocation="a""#))
  }

  @Test func aMediaPlaylistStaysAsItIs() {
    #expect(steering.applied(to: "#EXTM3U\n../p/1.mp4") == "#EXTM3U\n../p/1.mp4")
  }
}

// What is left of a manifest for a device.

import Testing

@testable import Media

@Suite struct DeviceTests {
  private func device(_ query: [String: String]) -> DeviceCapabilities { DeviceCapabilities { query[$0] } }

  @Test(arguments: [
    ("avc1.640028", "h264-40", "h264-32"), ("avc3.64001f", "h264-31", "h264-30"),
    ("hvc1.2.4.L153.90", "hevc-51", "hevc-50"), ("av01.0.09M.10", "av1-41", "av1-40"),
  ])
  func aLevelIsReadFromTheCodecString(codec: String, enough: String, tooLow: String) {
    #expect(device(["levels": enough]).playsVideo(codec: codec, hdr: nil))
    #expect(!device(["levels": tooLow]).playsVideo(codec: codec, hdr: nil))
  }

  @Test func theQueryIsReadAsItWasWritten() {
    let query = ["codecs": "h264,eac3", "levels": "h264-41,av1-50", "hdr": "none", "channels": "2"]
    #expect(Set(device(query).queryItems) == Set(query.map { "\($0)=\($1)" }))
    #expect(device([:]).queryItems.isEmpty && device(query).hdrFormats == [])
  }

  @Test func aLabelCannotPassForAnAttribute() {
    let line = ManifestLine(text: #"#EXT-X-MEDIA:TYPE=AUDIO,NAME="a,CHANNELS=6",CHANNELS="2",URI="b""#)
    #expect(line["CHANNELS"] == "2" && line["TYPE"] == "AUDIO" && line["AUDIO"] == nil)
  }

  @Test func surroundIsCutFromTheOneGroupOfAnOlderTitle() {
    let playlist = [
      "#EXTM3U", #"#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID="audio",CHANNELS="2",URI="a""#,
      #"#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID="audio",CHANNELS="6",URI="b""#,
      #"#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID="dolby",CHANNELS="2",URI="a""#,
      #"#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID="dolby",CHANNELS="16/JOC",URI="c""#,
      #"#EXT-X-STREAM-INF:CODECS="avc1.64001f,mp4a.40.2",RESOLUTION=64x36,AUDIO="audio""#, "v",
      #"#EXT-X-STREAM-INF:CODECS="avc1.64001f,ec-3,mp4a.40.2",RESOLUTION=64x36,AUDIO="dolby""#, "v",
    ]
    func kept(_ query: [String: String]) -> [String] {
      ManifestCut.cut(playlist.joined(separator: "\n"), maxLines: nil, for: device(query)).split(separator: "\n")
        .map(String.init)
    }
    #expect(kept(["channels": "2"]) == [0, 1, 5, 6].map { playlist[$0] })
    #expect(kept(["codecs": "h264"]) == [0, 1, 2, 5, 6].map { playlist[$0] })
  }
}

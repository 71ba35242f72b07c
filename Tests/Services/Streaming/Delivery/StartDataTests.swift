import Base
import Crypto
import Media
import MediaStore
import TestWeb
import TestWorld
import Testing
import Web

@testable import Delivery

private final class NoOtherNodes: MediaDirectory {
  func members() -> [MediaNode] { [] }
}

@Suite struct StartDataTests {
  private static let addresses = MediaAddresses(secrets: SecretRing(Site.secret), lifetimeSeconds: 600)
  private let loop = TestLoop()
  private let service: DeliveryService
  private let site: Site
  private let playback = UUID(high: 1, low: 2)

  init() {
    let others = OtherNodes(world: loop.world, directory: NoOtherNodes(), localHostID: "a", bearerTokens: nil)
    service = DeliveryService(
      world: loop.world, store: FileStore(world: loop.world, directory: "media", others: others),
      addresses: Self.addresses, uploads: "uploads", secrets: SecretRing(Site.secret), maxFileBytes: 1,
      maxUploadsBytes: 1, licences: Licences(server: nil, clock: loop.clock) { _ in nil }, edges: nil,
      streams: ScriptedAuthority(clock: loop.clock))
    site = Site(RouteTable(service.routes), loop: loop)
  }

  private func publish(_ bytes: [UInt8], type: String) -> String {
    let name = "\(Hex.encode(SHA256.digest(bytes))).\(type)"
    _ = loop.disk.put("media/\(name)", bytes)
    return name
  }

  /// A `moov` that has the mark, and segments of two seconds. Each has four bytes: its number.
  private func track(mark: UInt32, segments: UInt32) -> String {
    var writer = ByteWriter()
    writer.uint32(12)
    writer.append(utf8: "moov")
    writer.uint32(mark)
    writer.uint32(40 + 12 * segments)
    writer.append(utf8: "sidx")
    for word: UInt32 in [1 << 24, 1, 1000, 0, 0, 0, 0, segments] { writer.uint32(word) }
    for _ in 0..<segments { for word: UInt32 in [4, 2000, 0x9000_0000] { writer.uint32(word) } }
    for number in 1...segments { writer.uint32(number) }
    return publish(writer.take(), type: "mp4")
  }

  /// The tracks' marks are 1080p, 720p, AV1, English and German, counted from 0.
  private func title(segments: UInt32 = 100) -> (mpd: String, tracks: [String]) {
    let tracks = (0..<5).map { track(mark: $0, segments: segments) }
    let sets = [
      ("", #"codecs="avc1.640028" width="1920" height="1080""#),
      ("", #"codecs="avc1.64001f" width="1280" height="720""#),
      ("", #"codecs="av01.0.05M.08" width="1280" height="720""#), (#" lang="en""#, #"codecs="mp4a.40.2""#),
      (#" lang="de""#, #"codecs="mp4a.40.2""#),
    ]
    let text = zip(sets, tracks).map { set, track in
      "<AdaptationSet id=\"0\"\(set.0)>\n<Representation \(set.1)>\n<BaseURL>\(track)</BaseURL>\n"
        + "</Representation>\n</AdaptationSet>\n"
    }
    return (publish(Array("<MPD a=\"b\">\n\(text.joined())</MPD>\n".utf8), type: "mpd"), tracks)
  }

  private func path(_ file: String, maxLines: Int? = nil) -> String {
    let pass = Self.addresses.pass(for: playback, nowSeconds: loop.clock.wallSeconds)
    return Self.addresses.path(.init(file: file, maxLines: maxLines, playback: playback), pass: pass).text
  }

  private func begin(_ path: String, at milliseconds: Int64 = 0, codecs: [VideoCodec] = [], admits: Bool = true)
    -> Outcome<StartData?>
  {
    let point = StartPoint(positionMilliseconds: milliseconds, videoCodecs: codecs, audioLanguage: "de")
    let outcome = loop.world.start {
      await service.startData.startData(of: "https://tv" + path, at: point, admitsToTracks: admits)
    }
    loop.drain()
    return outcome
  }

  private func marks(_ data: StartData?) -> [UInt8] {
    data?.tracks.compactMap { $0.excerpt?.initialization.last } ?? []
  }

  @Test func itHasTheServedMPDAndTheTracksOfThePlanTheCodecAndTheLanguage() throws {
    let mpd = title().mpd
    let basic = path(mpd, maxLines: 720)
    #expect(try begin(basic).get()?.mpd == site.get(basic).text)
    #expect(try marks(begin(basic).get()) == [1, 2, 4])
    #expect(try marks(begin(path(mpd), codecs: [.hevc, .h264]).get()) == [0, 1, 4])
    #expect(try marks(begin(path(mpd), codecs: [.av1, .h264]).get()) == [2, 4])
    #expect(try marks(begin(path(mpd) + "?codecs=h264,aac", codecs: [.av1, .h264]).get()) == [0, 1, 4])
  }

  @Test(arguments: [(0, 1, 12), (1999, 1, 12), (2000, 2, 12), (3_601_000, 1801, 12), (1 << 40, 3600, 1)])
  func anExcerptBeginsAtThePositionAndStaysShort(milliseconds: Int64, number: Int, count: Int) throws {
    let track = try #require(try begin(path(title(segments: 3600).mpd), at: milliseconds).get()?.tracks.first)
    let excerpt = try #require(track.excerpt)
    #expect(excerpt.firstNumber == number && excerpt.firstTicks == 2000 * Int64(number - 1))
    #expect(excerpt.sizes == Array(repeating: 4, count: count) && excerpt.durations.count == count)
    #expect(excerpt.segmentCount == 3600 && excerpt.totalTicks == 7_200_000 && excerpt.totalBytes == 14_400)
    let bytes = try #require(loop.disk.files["media/\(track.file.name)"]).bytes.dropFirst(Int(excerpt.firstOffset))
    #expect(bytes.prefix(4).reduce(0) { $0 << 8 | Int($1) } == number)
  }

  @Test func aSlowDiskIsNotAwaitedAndTheNextStartHasTheData() throws {
    let url = path(title().mpd)
    let later = loop.disk.later
    var held: [() -> Void] = []
    loop.disk.later = { held.append($0) }
    let first = begin(url)
    #expect(first.result == nil)
    loop.pass(StartDataReader.maxWait)
    #expect(try first.get() == nil)
    loop.disk.later = later
    held.forEach(later)
    loop.drain()
    loop.disk.later = { _ in }
    #expect(try marks(begin(url).get()) == [0, 1, 2, 4])
  }

  @Test func aMissingTrackLeavesThePlayerToTheLongerWay() throws {
    let (mpd, tracks) = title()
    loop.disk.files["media/\(tracks[1])"] = nil
    let outcome = begin(path(mpd))
    loop.pass(StartDataReader.maxWait)
    #expect(try outcome.get() == nil)
  }

  @Test func everyTrackHasItsCDNURLUnlessTheDataOnlyDescribes() throws {
    let signer = CDNSigner(origin: "https://cdn", key: .shared([1]))
    let cdn = CDNManifests(signer: signer, extraSeconds: 0, parts: service.parts, world: loop.world)
    service.cdnManifests = { cdn }
    let (mpd, tracks) = title()
    let data = try #require(try begin(path(mpd) + "?cdn=1").get())
    #expect(
      data.tracks.map { $0.cdnTemplate?.prefix { $0 != "?" } } == tracks.map { "https://cdn/cdn/\($0)/$Number$.mp4" })
    #expect(try begin(path(mpd)).get()?.tracks.allSatisfy { $0.cdnTemplate == nil } == true)
    let described = try #require(try begin(path(mpd) + "?cdn=1", admits: false).get())
    #expect(described.tracks.allSatisfy { $0.cdnTemplate == nil })
    #expect(tracks.allSatisfy { described.mpd.contains("../-/\($0)") })
  }

  @Test func aSegmentsPermitAdmitsToNothingElse() throws {
    let track = title().tracks[0]
    let second = path("\(track)/2.mp4")
    #expect(try site.get(second).text == "\0\0\0\u{2}")
    let permit = second.dropLast("/\(track)/2.mp4".count)
    for other in [track, "\(track)/3.mp4", "\(track)/index.mp4", "\(track)/2.mp4/3.mp4"] {
      #expect(try site.get("\(permit)/\(other)").status >= 400, "\(other)")
    }
  }
}

// An IMF package (SMPTE ST 2067) in a shared folder. ffmpeg plays its composition and opens whatever the asset map
// names, so the map is checked here first. ffprobe cannot read a composition, so the track files describe the package.

import Base
import Crypto
import Media
import World
import XML

public struct IMFPackage: Sendable {
  private static let assetMap = "ASSETMAP.xml"
  private static let maxXMLBytes = 8 << 20
  private static let maxAssets = 2000
  private static let videoSequence = "MainImageSequence"
  private static let audioSequence = "MainAudioSequence"

  private struct TrackFile {
    let file: SharedFile
    let isVideo: Bool
    /// Whether it is the first of its track, and so describes a stream.
    let startsTrack: Bool
    /// How far into it the composition plays.
    var playedSeconds: Double
  }

  /// Resolved, as all its paths are.
  let folder: String
  /// The composition playlist, with the size and the version of all files that it plays.
  private(set) var file: SharedFile
  /// In the order of ffmpeg's streams.
  private var trackFiles: [TrackFile] = []
  /// The names of the tracks that ffmpeg skips, such as `SubtitlesSequence`.
  private let otherTracks: [String]
  private let frames: Int64
  private let rate: Rational
  private let timecode: String?

  /// Whether a path is to be read as a package: it is a folder, or an XML file.
  public static func isPackage(_ file: SharedFile) -> Bool {
    file.version == nil || file.path.lowercased().hasSuffix(".xml")
  }

  /// - Parameter given: the package's folder, or one of its XML files. A composition playlist chooses itself.
  public init(at given: SharedFile, on files: any SharedFiles) async throws(SharedFileFailure) {
    folder = given.version == nil ? given.path : String(given.path.dropLast(Self.name(of: given).count + 1))
    let reader = Reader(folder: folder, files: files)
    guard (try? await files.inspect("\(folder)/\(Self.assetMap)")) != nil else {
      let kind = given.version == nil ? "a regular file" : "a video"
      throw SharedFileFailure("is not \(kind), or an IMF package with an \(Self.assetMap)")
    }
    guard !folder.contains(",") else {
      throw Self.fault("has a comma in its path, which ffmpeg cannot read: rename it")
    }
    let map = try await reader.file(Self.assetMap)
    let assets = try Self.assets(in: await reader.xml(map))
    let (playlist, composition) = try await Self.composition(among: assets, preferring: given, reader)
    file = playlist
    guard let rate = composition.editRate else {
      throw Self.fault("has no valid EditRate in \(Self.name(of: playlist))")
    }
    self.rate = rate
    timecode = composition.all("CompositionTimecode/TimecodeStartAddress").first?.trimmedText
    let sequences = composition.all("SegmentList/Segment/SequenceList").flatMap(\.children)
    let video = sequences.filter { $0.name == Self.videoSequence }
    let played = video + sequences.filter { $0.name == Self.audioSequence }
    let ignored = [Self.videoSequence, Self.audioSequence, "MarkerSequence"]
    otherTracks = Set(sequences.map(\.name)).subtracting(ignored).sorted()
    frames = video.flatMap(\.resources).reduce(0) { min($0 + $1.sourceDuration * $1.repeatCount, 1 << 40) }
    guard frames > 0 else { throw Self.fault("has no \(Self.videoSequence) in \(Self.name(of: playlist))") }
    try await findTrackFiles(of: played, among: assets, reader, after: [map, playlist])
  }

  private mutating func findTrackFiles(
    of sequences: [XMLElement], among assets: [String: [String]], _ reader: Reader, after documents: [SharedFile]
  ) async throws(SharedFileFailure) {
    var found: [String: [SharedFile]] = [:]
    var tracks: Set<String> = []
    for sequence in sequences {
      for resource in sequence.resources {
        let id = resource.value("TrackFileId").lowercased()
        guard let paths = assets[id] else {
          throw Self.fault("lacks the asset \(id). If it is a supplemental package, merge it with its original")
        }
        if found[id] == nil { for path in paths { found[id, default: []].append(try await reader.file(path)) } }
        guard let file = found[id]?.first else { continue }
        let startsTrack = tracks.insert(sequence.value("TrackId").lowercased()).inserted
        let seconds = Double(resource.entryPoint + resource.sourceDuration) / (resource.editRate ?? rate).double
        if !startsTrack, let known = trackFiles.firstIndex(where: { $0.file.path == file.path }) {
          trackFiles[known].playedSeconds = max(trackFiles[known].playedSeconds, seconds)
        } else {
          let isVideo = sequence.name == Self.videoSequence
          trackFiles.append(TrackFile(file: file, isVideo: isVideo, startsTrack: startsTrack, playedSeconds: seconds))
        }
      }
    }
    let all = documents + found.keys.sorted().flatMap { found[$0] ?? [] }
    let version = Hex.encode(SHA256.digest(Array(all.compactMap(\.version).joined(separator: " ").utf8)))
    file = SharedFile(path: file.path, sizeBytes: all.reduce(0) { $0 + $1.sizeBytes }, version: version)
  }

  /// By ID, the paths relative to the folder.
  private static func assets(in map: XMLElement) throws(SharedFileFailure) -> [String: [String]] {
    let listed = map.all("AssetList/Asset")
    guard listed.count <= maxAssets else { throw fault("has more than \(maxAssets) assets") }
    var assets: [String: [String]] = [:]
    for asset in listed {
      for path in asset.all("ChunkList/Chunk/Path").map(\.text) {
        // ffmpeg takes URLs and Windows paths too.
        guard !path.hasPrefix("/"), !path.contains(where: ":\\".contains), !path.split(separator: "/").contains("..")
        else { throw outside(path) }
        assets[asset.value("Id").lowercased(), default: []].append(path)
      }
    }
    return assets
  }

  private static func composition(among assets: [String: [String]], preferring given: SharedFile, _ reader: Reader)
    async throws(SharedFileFailure) -> (SharedFile, XMLElement)
  {
    if given.version != nil, case let root = try await reader.xml(given), root.name == "CompositionPlaylist" {
      return (given, root)
    }
    var found: [(file: SharedFile, root: XMLElement)] = []
    for path in assets.values.joined().sorted() where path.lowercased().hasSuffix(".xml") && found.count < 2 {
      let file = try await reader.file(path)
      let root = try await reader.xml(file)
      guard root.name == "CompositionPlaylist" else { continue }
      // ffmpeg looks for the asset map beside it.
      guard file.path == "\(reader.folder)/\(name(of: file))" else { throw fault("has \(path) in a subfolder") }
      found.append((file, root))
    }
    guard let first = found.first else { throw fault("has no composition playlist in its \(assetMap)") }
    guard found.count == 1 else {
      throw fault("has several compositions. Name one as the source, such as \(name(of: first.file))")
    }
    return first
  }

  /// - Parameter probe: gives ffprobe's answer to `Probe.streams` for a track file.
  public func sourceInfo(probe: (_ path: String, _ sizeBytes: Int64) async throws -> String) async throws -> SourceInfo
  {
    let seconds = JSON.string("\(Double(frames) / rate.double)")
    var streams: [JSON] = []
    for track in trackFiles {
      let answer: String
      do { answer = try await probe(track.file.path, track.file.sizeBytes) } catch let failure as MediaFailure {
        throw MediaFailure(failure.code, "\(Self.name(of: track.file)): \(failure.details)")
      }
      let stream = try stream(of: track, in: answer)
      guard track.startsTrack else { continue }
      let own = JSON.object([
        "index": .integer(Int64(streams.count)), "duration": seconds, "nb_read_packets": .integer(frames),
        "avg_frame_rate": .string("\(rate)"), "tags": .present(["language": stream["tags"]?["language"]]),
      ])
      streams.append(own.adding(stream.members?.filter { own[$0.key] == nil } ?? []))
    }
    for name in otherTracks {
      streams.append(
        .object(["index": .integer(Int64(streams.count)), "codec_type": "data", "codec_name": .string(name)]))
    }
    let format = JSON.object([
      "format_name": "imf", "duration": seconds, "size": .integer(file.sizeBytes),
      "tags": .present(["timecode": timecode.map(JSON.string)]),
    ])
    return try SourceInfo(ffprobe: JSON.object(["streams": .array(streams), "format": format]).text)
  }

  /// - Throws: `unreadable` if the file is not what the composition takes it for.
  private func stream(of track: TrackFile, in answer: String) throws(MediaFailure) -> JSON {
    func misfit(_ words: String) -> MediaFailure { MediaFailure(.unreadable, "\(Self.name(of: track.file)) \(words)") }
    let type = track.isVideo ? "video" : "audio"
    guard
      let stream = (try? JSON(parsing: answer))?["streams"]?.array?.first(where: { $0["codec_type"]?.string == type })
    else { throw misfit("has no \(type)") }
    if track.isVideo, let own = stream["r_frame_rate"]?.string.flatMap(Rational.init(parsing:)), own != rate {
      throw misfit("has \(own) frames a second, but its composition has \(rate)")
    }
    if let seconds = stream["duration"]?.string.flatMap({ Double($0) }), seconds + 1 / rate.double < track.playedSeconds
    {
      throw misfit("ends at \(seconds) s, before the part that its composition plays")
    }
    return stream
  }

  private static func name(of file: SharedFile) -> Substring { file.path.split(separator: "/").last ?? "" }

  private static func fault(_ words: String) -> SharedFileFailure {
    SharedFileFailure("is an IMF package that \(words)")
  }

  private static func outside(_ path: String) -> SharedFileFailure {
    fault("names \(path.prefix(200)), which is outside its folder. Copy the asset into the package")
  }

  private struct Reader {
    let folder: String
    let files: any SharedFiles

    func file(_ path: String) async throws(SharedFileFailure) -> SharedFile {
      guard let file = try? await files.inspect("\(folder)/\(path)"), file.version != nil else {
        throw fault("lacks \(path.prefix(200)), or the node may not read it")
      }
      guard file.path.utf8.starts(with: "\(folder)/".utf8) else { throw outside(path) }
      return file
    }

    func xml(_ file: SharedFile) async throws(SharedFileFailure) -> XMLElement {
      guard file.sizeBytes <= maxXMLBytes else { throw fault("has more than 8 MiB in \(name(of: file))") }
      let bytes = try await files.read(file.path, maxBytes: maxXMLBytes)
      do { return try XMLElement.root(of: bytes) } catch {
        throw fault("has an error in \(name(of: file)): \(error)")
      }
    }
  }
}

extension XMLElement {
  fileprivate var trimmedText: String { text.split(whereSeparator: \.isWhitespace).joined(separator: " ") }
  fileprivate var resources: [XMLElement] { all("ResourceList/Resource") }

  fileprivate func value(_ child: String) -> String { all(child).first?.trimmedText ?? "" }

  fileprivate var editRate: Rational? { Rational(parsing: value("EditRate").replacing(" ", with: "/")) }

  // A resource's part of its track file, in edit units.
  fileprivate var entryPoint: Int64 { number("EntryPoint") ?? 0 }
  fileprivate var sourceDuration: Int64 {
    number("SourceDuration") ?? max(0, (number("IntrinsicDuration") ?? 0) - entryPoint)
  }
  fileprivate var repeatCount: Int64 { min(number("RepeatCount") ?? 1, 1 << 20) }

  private func number(_ child: String) -> Int64? { UInt32(value(child)).map(Int64.init) }
}

// A library's files, and what their names say that they are.

/// The file system, as far as a library is read from it.
public protocol LibraryDisk {
  /// In the order of their names. Links are not followed.
  func files(in folder: String) throws -> [LibraryFile]
  func read(_ path: String, maxBytes: Int) throws -> [UInt8]
}

public struct LibraryFile {
  public enum Kind {
    case regular, folder, link, other
    /// Its metadata cannot be read.
    case unreadable
  }

  let path: String
  let name: String
  public let stem: String
  /// The extension in lower case.
  let ending: String
  let kind: Kind
  let bytes: Int64

  public init(_ name: String, in folder: String, kind: Kind = .regular, bytes: Int64 = 0) {
    let dot = name.lastIndex(of: ".") ?? name.endIndex
    path = "\(folder)/\(name)"
    self.name = name
    stem = String(name[..<dot])
    ending = name[dot...].dropFirst().lowercased()
    self.kind = kind
    self.bytes = bytes
  }
}

extension LibraryFile {
  /// The containers that the encoder reads.
  private static let videoEndings = wordSet(
    """
    mkv mk3d webm mp4 m4v mov qt f4v 3gp 3g2 avi divx xvid ts m2ts mts m2t tp mpg mpeg mpe m2v wmv asf dvr-ms flv ogv
    ogm mxf dv nut ivf y4m
    """)
  private static let otherVideoEndings = wordSet("rm rmvb wtv amv bivx fli nsv nuv pva rec svq3 ty viv vp3 001")
  private static let discEndings = wordSet("iso img nrg bin ifo vob")
  private static let linkEndings = wordSet("strm asx disc")
  private static let subtitleEndings = wordSet("srt vtt ass ssa ttml dfxp itt scc stl")
  private static let otherSubtitleEndings = wordSet("sub sup smi sami mks mcc cap pac")
  private static let audioEndings = wordSet(
    "wav bwf w64 aif aiff caf flac ac3 ec3 eac3 dts thd mka m4a aac mp3 ogg opus")
  private static let extraEndings = wordSet(
    "trailer sample scene clip interview behindthescenes deleted deletedscene featurette short extra other")
  /// What file servers, operating systems and Jellyfin keep among the videos.
  private static let systemFolders = wordSet(
    "@eadir #recycle #snapshot @recycle $recycle.bin lost+found extrafanart extrathumbs"
  ).union(["system volume information"])
  /// A file of this size is taken for a video, whatever its extension.
  private static let largeBytes: Int64 = 32 << 20

  var isVideo: Bool { kind == .regular && Self.videoEndings.contains(ending) }
  var isSubtitles: Bool { kind == .regular && Self.subtitleEndings.contains(ending) }
  /// Whether it is meant as subtitles, also in a format that cannot be read.
  public var isMeantAsSubtitles: Bool {
    isSubtitles || Self.otherSubtitleEndings.contains(ending) || ["xml", "txt"].contains(ending)
  }
  var isAudio: Bool { kind == .regular && Self.audioEndings.contains(ending) }
  var isDiscFolder: Bool { kind == .folder && ["bdmv", "video_ts", "hvdvd_ts"].contains(name.lowercased()) }

  var isHidden: Bool {
    (name.hasPrefix(".") && !name.hasPrefix("..."))
      || (kind == .folder && Self.systemFolders.contains(name.lowercased()))
  }

  /// Whether the user must be told if it is left out. macOS stores a file's attributes in `._NAME`.
  var mayBeVideo: Bool {
    guard kind != .folder, !name.hasPrefix("._") else { return false }
    let endings = [Self.videoEndings, Self.otherVideoEndings, Self.discEndings, Self.linkEndings]
    return bytes >= Self.largeBytes || endings.contains { $0.contains(ending) }
  }

  /// `trailer`, `Film - Trailer`, `Film.sample`, `Film-deletedscene2`.
  var isExtra: Bool {
    let tokens = NameTokens(stem)
    let at = tokens.count - (tokens.digits(tokens.count - 1) == 1 ? 2 : 1)
    guard Self.extraEndings.contains(tokens.text(at)), tokens.gap(tokens.count).isEmpty else { return false }
    guard ["trailer", "sample"].contains(tokens.text(at)) else { return tokens.gap(at) == "-" }
    return at == 0 || [".", "_"].contains(tokens.gap(at)) || tokens.gap(at).contains("-")
  }

  /// Why it cannot be imported, and what to do.
  public var refusal: String? {
    switch kind {
    case .link: return "symbolic links are not followed: put the file itself here"
    case .unreadable: return "cannot read its metadata: check that its name is valid UTF-8"
    case .other: return "it is not a regular file"
    case .folder: return isDiscFolder ? "DVD and Blu-ray folders are not supported: remux the film to MKV" : nil
    case .regular: break
    }
    if Self.discEndings.contains(ending) { return "disc images are not supported: remux the film to MKV" }
    if Self.linkEndings.contains(ending) { return ".\(ending) files hold no video: put the video itself here" }
    if Self.otherVideoEndings.contains(ending) {
      return ".\(ending) videos are not supported: convert it to MKV or MP4"
    }
    if Self.otherSubtitleEndings.contains(ending) {
      return ".\(ending) subtitles are not supported: convert them to SRT"
    }
    return nil
  }
}

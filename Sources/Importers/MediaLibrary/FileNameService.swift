// Reads the names of files as a library import would, for the desk. It sees no file, and changes nothing.

import Base
import Web
import World

private struct FileNames: APIObject, LibraryDisk, Sendable {
  private static let maxNames = 1000
  static var blank: Self { Self() }

  var names: [String] = []
  var series: String?

  var folder: String { "/" + (series ?? "").filter { $0 != "/" } }

  mutating func list(_ field: inout APIFields) {
    field("names", &names, "At most \(Self.maxNames) names of files, as if in one folder.") {
      try $0.items(max: Self.maxNames).map { try $0.text(maxBytes: 512) }
    }
    field(
      "series", &series, "If it is given, all videos are episodes, and those without a series' name are of this one.")
  }

  /// NFO files cannot be read here.
  func files(in folder: String) -> [LibraryFile] {
    Set(names).sorted().map { LibraryFile($0, in: folder) }.filter { $0.ending != "nfo" }
  }

  func read(_ path: String, maxBytes: Int) -> [UInt8] { [] }
}

private struct NamedFiles: APIObject, Sendable {
  struct Subtitles: APIObject {
    static var blank: Self { Self() }

    var name = ""
    var track = ""

    mutating func list(_ field: inout APIFields) {
      field("name", &name)
      field("track", &track, "Such as en or en.sdh.")
    }
  }

  struct Video: APIObject {
    static var blank: Self { Self() }

    var name = ""
    var titleID = ""
    var title = ""
    var season: Int?
    var number: Int?
    var episodeTitle: String?
    var thumbnail: String?
    var subtitles: [Subtitles] = []

    mutating func list(_ field: inout APIFields) {
      field("name", &name)
      field("video_id", &titleID, "The ID that an import would give the film or the series.")
      field("title", &title, "The film's or the series'.")
      field("season_number", &season, "Absent for a film.")
      field("episode_number", &number)
      field("episode_title", &episodeTitle)
      field("thumbnail", &thumbnail, "The name of the episode's image.")
      field("subtitles", &subtitles)
    }
  }

  struct Message: APIObject {
    static var blank: Self { Self() }

    var name = ""
    var why = ""

    mutating func list(_ field: inout APIFields) {
      field("name", &name)
      field("why", &why)
    }
  }

  static var blank: Self { Self() }

  var videos: [Video] = []
  var problems: [Message] = []
  var notes: [Message] = []

  mutating func list(_ field: inout APIFields) {
    field("videos", &videos)
    field("problems", &problems, "Files that cannot be used.")
    field("notes", &notes, "Files that were left out on purpose, or read by an assumption.")
  }
}

extension NamedFiles {
  fileprivate init(_ files: FileNames) {
    let prefix = files.folder + "/"
    func name(_ path: String) -> String { String(decoding: path.utf8.dropFirst(prefix.utf8.count), as: UTF8.self) }
    func shown(_ message: LibraryMessage) -> Message {
      Message(name: name(message.path), why: message.why.replacing(prefix, with: ""))
    }
    let library = Library(files.folder, kind: files.series == nil ? nil : .shows, on: files)
    problems = library.problems.map(shown)
    notes = library.notes.map(shown)
    for title in library.titles {
      let text = title.merged(with: nil, replaces: true)["title"]?.string ?? title.id
      videos += title.videos.map { video in
        Video(
          name: name(video.path), titleID: title.id, title: text, season: video.episode?.season,
          number: video.episode?.number, episodeTitle: video.episode?.title,
          thumbnail: video.episode?.thumbnail.map(name),
          subtitles: video.subtitles.map { Subtitles(name: name($0.path), track: $0.track.name) })
      }
    }
  }
}

/// Loop-bound.
public final class FileNameService: Service {
  private let workers: any Workers

  public init(workers: any Workers) { self.workers = workers }

  public var routes: [Route] {
    [
      Route(
        .post, "/api/v1/file-names", access: .content, maxBodyBytes: 256 << 10, operation: "readFileNames",
        summary: "Says which films, episodes and subtitles some files are, by their names.",
        body: .request(FileNames.self),
        answers: [(200, "How the names were read."), (400, "The request is malformed.")],
        result: .response(NamedFiles.self)
      ) { [workers] request in
        let files = try FileNames(request: request.json)
        return WebResponse(try await workers.run { NamedFiles(files) })
      }
    ]
  }
}

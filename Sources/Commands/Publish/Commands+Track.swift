// `marquee track`: the audio and subtitles of a published title.

import Base
import CLI
import Connect
import Encoding
import LocalSystem
import Media
import MediaLibrary
import Titles
import Web
import World

extension Command {
  static var trackCommands: [Command] {
    [
      .remote(["track", "list"], "Lists a published title's audio and subtitle tracks.", positions: ["ID"]) {
        try withTracks($0) { _, _ in nil }
      },
      .remote(
        ["track", "add"], "Adds or replaces subtitles or a dub of a published title, without encoding its video.",
        positions: ["ID", "TRACK", "FILE"],
        options: [
          OptionRule(name: "--audio-map", value: "MAP", help: "The dub's channels in FILE, such as de=1-6."),
          OptionRule(name: "--in-place", help: "The dub is in a folder that the nodes share; do not upload it."),
          SubtitleEncoding.option,
        ],
        notes:
          "FILE's extension tells subtitles from audio. TRACK is a language tag. For subtitles it may end in .forced or"
          + " .sdh, and for audio in .original, .commentary or .description.", addTrack),
      .remote(
        ["track", "remove"], "Removes subtitles or an audio track from a published title and its later encodes.",
        positions: ["ID", "TYPE", "TRACK"], notes: "TYPE is audio or subtitles.", removeTrack),
      .remote(
        ["track", "restore"], "Undoes a track's removal, so that the next encode has it if its source does.",
        positions: ["ID", "TYPE", "TRACK"], notes: "TYPE is audio or subtitles.", restoreTrack),
    ]
  }

  private static func track(type: String, name: String) throws -> TitleTrack {
    if let track = TitleTrack(type: type, name: name) { return track }
    let rules = ["audio": AudioTrackName.rule, "subtitles": "a language tag, optionally with .forced or .sdh"]
    guard let rule = rules[type] else { throw UsageFailure(message: "TYPE must be audio or subtitles; not \(type)") }
    throw UsageFailure(message: "for \(type), TRACK must be \(rule); not \(name)")
  }

  private static func addTrack(_ arguments: Arguments) throws -> CommandResult {
    let source = JobSource(arguments.words[2], isInPlace: arguments.has("--in-place"))
    let file = LibraryFile(source.fileName, in: "")
    if let refusal = file.refusal { throw CommandFailure("\(source.path): \(refusal)") }
    let type = file.isMeantAsSubtitles ? "subtitles" : "audio"
    let track = try track(type: type, name: arguments.words[1])
    let audioMap = try EncodeCommand.wishes(arguments).recipe.audioMap
    try source.check()
    return try withTracks(arguments) { tracks, _ in
      switch track {
      case .subtitles(let name):
        guard source.location != .bucket else {
          throw UsageFailure(message: "subtitles must be a file on this machine")
        }
        try await tracks.send(
          subtitles: source.path, as: name, encoding: arguments.text("--encoding"), isForNextEncode: false)
      case .audio(let name):
        let job = try await tracks.start(dub: source, as: name, audioMap: audioMap)
        try await tracks.watch.wait(for: job, encoding: source.path)
      }
      return track
    }
  }

  private static func removeTrack(_ arguments: Arguments) throws -> CommandResult {
    let track = try track(type: arguments.words[1], name: arguments.words[2])
    return try withTracks(arguments) { tracks, title in
      let known = listed(title).map(\.track) + (try await tracks.uploadedSubtitles())
      guard
        known.contains(track) || ContentText.leftOutDubs(title).contains(where: { $0.contains(track.findingPrefix) })
      else {
        throw CommandFailure(
          "\(tracks.videoID) has no \(track.type) \(track.name); see marquee track list \(tracks.videoID)")
      }
      try await tracks.remove(track)
      return track
    }
  }

  private static func restoreTrack(_ arguments: Arguments) throws -> CommandResult {
    let track = try track(type: arguments.words[1], name: arguments.words[2])
    return try withTracks(arguments) { tracks, _ in
      let name = "\(track.type) \(track.name)"
      guard try await tracks.removedTracks().contains(track) else {
        throw CommandFailure("\(name) is not removed; see marquee track list \(tracks.videoID)")
      }
      try await tracks.undoRemoval(of: track)
      tracks.watch.status.say("the next encode of \(tracks.videoID) has the \(name) if its source does")
      return nil
    }
  }

  /// Runs `change` on a published title, waits until viewers get its result, and lists the tracks.
  /// - Parameter change: returns the track that it has changed.
  private static func withTracks(
    _ arguments: Arguments, change: @escaping (TitleTracks, TitleEncoding) async throws -> TitleTrack?
  ) throws -> CommandResult {
    let id = arguments.words[0]
    if let problem = VideoID.problem(with: id) { throw UsageFailure(message: "\(id): \(problem)") }
    let client = try APIClient(arguments)
    return try RealLoop.run { world in
      let tracks = TitleTracks(videoID: id, watch: EncodeWatch(client: client, world: world))
      defer { tracks.watch.status.finish() }
      let changed = try await change(tracks, TitleEncoding(response: try await tracks.encoding()))
      if changed != nil { try await tracks.waitUntilPublished() }
      let title = TitleEncoding(response: try await tracks.encoding())
      let pending = try await tracks.pendingChanges()
      var rows = listed(title)
      for track in try await tracks.uploadedSubtitles() where !rows.contains(where: { $0.track == track }) {
        rows.append((track, "not published yet"))
      }
      var lines = TextTable.lines(rows.map { [$0.track.type, $0.track.name, $0.details] })
      if lines.isEmpty { lines = ["\(id) has no audio and no subtitles"] }
      let removed = try await tracks.removedTracks()
      lines += removed.map { "removed: \($0.type) \($0.name)" }
      for change in pending {
        let words = "waiting to \(change.isRemoval ? "remove" : "add") \(change.type) \(change.track)"
        lines.append(words + (change.problem.map { ": \($0)" } ?? ""))
      }
      lines += ContentText.leftOutDubs(title)
      // A dub's job has shown its own.
      if let changed, case .subtitles = changed {
        let findings = title.quality?.value.findings.filter { $0.text.hasPrefix(changed.findingPrefix) } ?? []
        lines += findings.map { "\($0.verdict)  \($0.text)" }
      }
      let json = JSON.object([
        "audio_tracks": .array(title.audioTracks), "subtitle_tracks": .array(title.subtitleTracks),
        "changes": .array(pending.map(\.json)),
        "removed_tracks": .array(removed.map { .object(["type": .string($0.type), "track": .string($0.name)]) }),
      ])
      return CommandResult(json, lines: lines)
    }
  }

  /// An audio programme is one track, whatever its formats.
  private static func listed(_ title: TitleEncoding) -> [(track: TitleTrack, details: String)] {
    var rows: [(track: TitleTrack, details: String)] = []
    for (type, items) in [("audio", title.audioTracks), ("subtitles", title.subtitleTracks)] {
      for item in items.map(ListedTrack.init(response:)) {
        guard let track = TitleTrack(type: type, item) else { continue }
        let format = item.format + (item.isDefault == true ? " (default)" : "")
        if rows.last?.track == track {
          rows[rows.count - 1].details += ", \(format)"
        } else {
          rows.append((track, format))
        }
      }
    }
    return rows
  }
}

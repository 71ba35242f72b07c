// `marquee import --jellyfin DIR --dry-run`: how a library is understood, without a cluster.

import Base
import CLI
import Catalog
import MediaLibrary
import Text
import Titles

extension Library {
  var preview: CommandResult {
    var entries: [JSON] = []
    var lines: [String] = []
    var videoCount = 0
    for title in titles {
      let entry = title.merged(with: nil, replaces: false)
      let videos = title.videos.map { video in
        JSON.object([
          "video_id": .string(title.id(of: video)), "path": .string(video.path),
          "subtitles": .strings(video.subtitles.map(\.track.name)),
        ]).adding(video.episode?.ratingMembers ?? [])
      }
      entries.append(entry.adding([JSON.Member("video_id", .string(title.id)), JSON.Member("videos", .array(videos))]))
      lines.append(Self.heading(Title(response: entry)))
      lines += title.videos.map(Self.line)
      videoCount += videos.count
    }
    lines.append("titles: \(entries.count); videos: \(videoCount); problems: \(problems.count); notes: \(notes.count)")
    lines.append("Nothing was imported (--dry-run).")
    let json = JSON.object([
      "titles": .array(entries), "problems": .array(problems.map(\.json)), "notes": .array(notes.map(\.json)),
    ])
    return CommandResult(json, lines: lines.map(\.escapingControlsAndLayout), status: problems.isEmpty ? 0 : 1)
  }

  private static func heading(_ entry: Title) -> String {
    let year = entry.year.map { " (\($0))" } ?? ""
    let rating = entry.rating.map { "rated \($0)" } ?? "no rating"
    return "\(entry.title)\(year): \(entry.type), \(rating)"
  }

  private static func line(_ video: LibraryVideo) -> String {
    let episode = video.episode.map { "S\($0.season)E\($0.number) \($0.title): " } ?? ""
    let subtitles = video.subtitles.map(\.track.name).joined(separator: ", ")
    let rating = video.episode?.rating.map { " (rated \($0))" } ?? ""
    return "  \(episode)\(video.path)\(rating)" + (subtitles.isEmpty ? "" : " (subtitles: \(subtitles))")
  }
}

extension LibraryMessage {
  var json: JSON { .object(["path": .string(path), "why": .string(why)]) }
}

// Gives audio and subtitle tracks the names that players show in their menus, such as "English (SDH)" for `en.sdh`.
// That happens when a manifest is served, so titles of every release have them. A name from the source is kept.

import Base
import CLocale

public struct TrackNames {
  /// By a word of a stored HLS name, or by a DASH role.
  private static let notes: [Substring: String] = [
    "sdh": "SDH", "caption": "SDH", "forced": "Forced", "forced-subtitle": "Forced", "original": "Original",
    "commentary": "Commentary", "description": "Audio Description", "(surround)": "5.1", "(eac3)": "Dolby Digital Plus",
    "(atmos)": "Dolby Atmos",
  ]

  private var languages = BoundedCache<String, String>(capacity: 512)

  public init() {}

  /// - Parameter manifest: an MPD or a multivariant playlist. Other texts are returned unchanged.
  public mutating func applied(to manifest: String) -> String {
    if manifest.hasPrefix("<?xml") { return mpd(ManifestLine.all(in: manifest)).text }
    // Media playlists are long, so only the head is searched.
    let head = ManifestLine.all(in: String(decoding: manifest.utf8.prefix(200), as: UTF8.self))
    return head.first("#EXT-X-MEDIA:") == nil ? manifest : playlist(ManifestLine.all(in: manifest)).text
  }

  private mutating func playlist(_ stored: [ManifestLine]) -> [ManifestLine] {
    var lines = stored
    var taken: Set<String> = []
    for (index, line) in stored.enumerated() where line.starts(with: "#EXT-X-MEDIA:") {
      guard let old = line["NAME"], let language = line["LANGUAGE"], let group = line["GROUP-ID"] else { continue }
      // Namesakes end in ` #2`, and all audio of the first release in `-0` and so on.
      let words = old.dropFirst(language.count).split { " .-#".contains($0) }.filter { Int($0) == nil }
      let isGenerated = old.hasPrefix(language) && words.allSatisfy { Self.notes[$0] != nil }
      let wanted = isGenerated ? name(language, words) : String(old)
      // The names in a group must differ (RFC 8216, 4.3.4.1.1).
      var unique = wanted
      var number = 1
      while !taken.insert("\(group) \(unique)").inserted {
        number += 1
        unique = "\(wanted) #\(number)"
      }
      lines[index].set("NAME", to: unique)
    }
    return lines
  }

  /// Only these labels have a `lang`. The web player tells them from the source's by that, and translates its own.
  private mutating func mpd(_ stored: [ManifestLine]) -> [ManifestLine] {
    var lines = stored
    for range in stored.elements("AdaptationSet").reversed() {
      let set = Array(stored[range])
      guard let language = set[0]["lang"], set.first("<Label") == nil,
        let place = set.firstIndex(where: { $0.starts(with: "<Role ") || $0.starts(with: "<Representation ") })
      else { continue }
      let channels = set.first("<AudioChannelConfiguration ")?.number("value") ?? 0
      let label = name(language, [set[place]["value"] ?? "", channels > 2 ? "(surround)" : ""])
      let element = #"      <Label lang="\#(language)">\#(label)</Label>"#
      lines.insert(ManifestLine(text: element[...]), at: range.lowerBound + place)
    }
    return lines
  }

  private mutating func name(_ language: Substring, _ words: [Substring]) -> String {
    let tag = String(language)
    let own = languages.get(tag) ?? Self.ownName(ofLanguage: tag)
    languages.set(tag, own)
    let notes = words.compactMap { Self.notes[$0] }.joined(separator: ", ")
    guard !notes.isEmpty else { return own }
    return own.hasSuffix(")") ? "\(own.dropLast()), \(notes))" : "\(own) (\(notes))"
  }

  private static func ownName(ofLanguage tag: String) -> String {
    guard tag != "und" else { return "Original" }
    var output = [UInt16](repeating: 0, count: 128)
    let capacity = Int32(output.count)
    let length = Int(unsafe locale_own_name(tag, &output, capacity))
    let name = String(decoding: output.prefix(length), as: UTF16.self).filter { !#""<>&"#.contains($0) }
    guard let first = name.unicodeScalars.first else { return tag }
    return first.properties.titlecaseMapping + String(name.unicodeScalars.dropFirst())
  }
}

// A manifest as bytes, with blanks for the parts that differ from one playback to the next. It is parsed and rewritten
// once, as text with a placeholder in each blank. A request then only copies bytes.

import Base

public struct ManifestTemplate {
  public enum Blank: Hashable, Sendable {
    case permit(PublishedFile)
    /// Those in the manifest's own URL.
    case pass, viewer
    /// What admits a player to a track at a CDN.
    case cdnQuery(PublishedFile)
  }

  /// Hands out the placeholders of one template.
  public final class Draft {
    /// Stands before and behind a blank's number. No file can contain it, since it has half of the file's own hash. In
    /// upper case, it does not pass for a file's name.
    private let marker: String
    private var blanks: [Blank] = []
    private var placeholders: [Blank: String] = [:]

    public init(of file: PublishedFile) { marker = "~" + file.sha256.prefix(32).uppercased() }

    public func placeholder(for blank: Blank) -> String {
      if let known = placeholders[blank] { return known }
      let made = "\(marker)\(blanks.count)\(marker)"
      blanks.append(blank)
      placeholders[blank] = made
      return made
    }

    /// Turns the name of each file into its URL, relative to the manifest's own: `../PERMIT/FILE`.
    public func addressed(_ manifest: String) -> String {
      var text = ""
      // A playlist names one file again and again.
      var last = (name: Substring(), prefix: "")
      for (number, line) in ManifestLine.all(in: manifest).lazy.map(\.text).enumerated() {
        if number > 0 { text += "\n" }
        guard let name = PublishedFile.range(in: line) else {
          text += line
          continue
        }
        if line[name] != last.name, let file = PublishedFile(name: line[name]) {
          last = (line[name], "../\(placeholder(for: .permit(file)))/")
        }
        text += line[..<name.lowerBound]
        text += last.prefix
        text += line[name.lowerBound...]
      }
      return text
    }

    /// - Parameter text: with any of the placeholders that were handed out.
    public func template(of text: String) -> ManifestTemplate {
      var template = ManifestTemplate()
      var numbers: [Int: Int] = [:]
      let bytes = Array(text.utf8)
      let marker = Array(marker.utf8)
      var rest = bytes[...]
      while let start = Self.index(of: marker, in: rest), let end = Self.index(of: marker, in: rest[(start + 1)...]),
        let number = Int(String(decoding: rest[start + marker.count..<end], as: UTF8.self)),
        blanks.indices.contains(number)
      {
        // Only the blanks that the text still has need to be filled.
        let blank = numbers[number] ?? template.blanks.count
        if numbers.updateValue(blank, forKey: number) == nil { template.blanks.append(blanks[number]) }
        template.bytes += rest[..<start]
        template.places.append(Place(offset: template.bytes.count, blank: blank))
        rest = rest[(end + marker.count)...]
      }
      template.bytes += rest
      return template
    }

    private static func index(of marker: [UInt8], in bytes: ArraySlice<UInt8>) -> Int? {
      bytes.indices.first { bytes[$0] == marker[0] && bytes[$0...].starts(with: marker) }
    }
  }

  private struct Place {
    let offset: Int
    /// An index of `blanks`.
    let blank: Int
  }

  /// Each once.
  public private(set) var blanks: [Blank] = []
  private var bytes: [UInt8] = []
  private var places: [Place] = []

  public var memoryBytes: Int { bytes.capacity + places.capacity * MemoryLayout<Place>.stride + blanks.count * 160 }

  /// - Parameter values: one for each of `blanks`.
  public func filled(with values: [String]) -> [UInt8] {
    let values = values.map { Array($0.utf8) }
    var output: [UInt8] = []
    output.reserveCapacity(places.reduce(bytes.count) { $0 + values[$1.blank].count })
    var start = 0
    for place in places {
      output += bytes[start..<place.offset]
      output += values[place.blank]
      start = place.offset
    }
    output += bytes[start...]
    return output
  }
}

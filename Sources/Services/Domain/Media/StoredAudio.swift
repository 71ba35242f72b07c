// One format of an audio programme, apart from the encode that made it.

import Base

public struct StoredAudio: Sendable {
  public let file: String
  let format: AudioPlan.Format
  let channels: Int
  let track: PackedTrack

  public init(file: String, _ format: AudioPlan.Format, channels: Int, track: PackedTrack) {
    self.file = file
    self.format = format
    self.channels = channels
    self.track = track
  }

  public func replacing(file: String, track: PackedTrack) -> StoredAudio {
    StoredAudio(file: file, format, channels: channels, track: track)
  }
}

extension StoredAudio: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(file)
    writer.lengthPrefixed(format.rawValue)
    writer.count(channels)
    track.encode(to: &writer)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    let file = try reader.lengthPrefixedString()
    guard let format = AudioPlan.Format(rawValue: try reader.lengthPrefixedString()) else {
      throw .badValue("an audio format")
    }
    self.init(file: file, format, channels: try reader.count(max: 64), track: try PackedTrack(from: &reader))
  }
}

extension [StoredAudio] {
  /// The formats of one programme as tracks of a title.
  /// - Parameter number: tells programmes of one name apart.
  public func published(as name: AudioTrackName, number: Int = 0, label: String? = nil) -> [PublishedAudio] {
    let source = AudioSource(published: name, number: number, channels: last?.channels ?? 2, label: label)
    return map { audio in
      var plan = AudioPlan(source: source, format: audio.format)
      plan.isCopied = !plan.isAAC
      return PublishedAudio(name: audio.file, plan: plan, track: audio.track)
    }
  }
}

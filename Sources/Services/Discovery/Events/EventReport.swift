// One request's events, once they have been checked, and their form in a journal.

import Base
import Titles

struct EventReport {
  let batch: EventBatch
  let region: String
}

extension EventReport: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.uuid(batch.sessionID)
    for text in [region, batch.videoID, batch.device, batch.edge ?? ""] { writer.lengthPrefixed(text) }
    writer.uuid(batch.attemptID ?? batch.sessionID)
    writer.signedVarint(batch.watchedMilliseconds ?? -1)
    writer.list(batch.events) { writer, event in
      writer.lengthPrefixed(event.kind.rawValue)
      for number in [event.sequence, event.atMilliseconds, event.durationMilliseconds, event.bitrate] {
        writer.signedVarint(number)
      }
      writer.flag(event.error != nil)
      if let error = event.error { writer.lengthPrefixed(error) }
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    var batch = EventBatch.blank
    batch.sessionID = try reader.uuid()
    region = try reader.lengthPrefixedString()
    batch.videoID = try reader.lengthPrefixedString()
    batch.device = try reader.lengthPrefixedString()
    let edge = try reader.lengthPrefixedString()
    batch.edge = edge.isEmpty ? nil : edge
    batch.attemptID = try reader.uuid()
    let watched = try reader.signedVarint()
    batch.watchedMilliseconds = watched < 0 ? nil : watched
    for _ in 0..<(try reader.count(max: EventBatch.maxEvents)) {
      var event = PlaybackEvent.blank
      guard let kind = PlaybackEvent.Kind(rawValue: try reader.lengthPrefixedString()) else {
        throw .badValue("kind of event")
      }
      event.kind = kind
      event.sequence = try reader.signedVarint()
      event.atMilliseconds = try reader.signedVarint()
      guard (0...1 << 50).contains(event.atMilliseconds) else { throw .badValue("time of an event") }
      event.durationMilliseconds = try reader.signedVarint()
      event.bitrate = try reader.signedVarint()
      event.error = try reader.flag() ? try reader.lengthPrefixedString() : nil
      batch.events.append(event)
    }
    self.batch = batch
  }
}

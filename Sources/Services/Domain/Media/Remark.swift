// What an editor should know of an encode: what was not carried over, what was mended, what looks wrong.

import Base

/// What follows from a remark. The raw values are kept in rows and shown by the API.
public enum Verdict: String, CaseIterable, Sendable {
  case pass
  /// It is published, and somebody should watch it.
  case look
  /// It is not published unless an editor overrules that.
  case hold

  /// The gravest of theirs.
  public init(_ remarks: [Remark]) {
    self = Self.allCases.last { verdict in remarks.contains { $0.verdict == verdict } } ?? .pass
  }
}

public struct Remark: Hashable, Sendable {
  /// The raw values are kept in rows and shown by the API.
  public enum Code: String, CaseIterable, Sendable {
    case leftOut = "left_out"
    case cutShort = "cut_short"
    case lostFrames = "lost_frames"
    case belowTarget = "below_target"
    /// Its last word is a path to purge at a CDN.
    case purge
    case converted, mended, damaged, drift, black, frozen, silent, loudness
  }

  public static let noAudio = Remark(.silent, .look, "the title has no audio")

  public var code: Code
  public var verdict: Verdict
  /// For people.
  public var text: String
  /// Where in the title to look. Nil if it is about the whole title.
  public var atMicroseconds: Int64?

  public init(_ code: Code, _ verdict: Verdict, _ text: String, at microseconds: Int64? = nil) {
    self.code = code
    self.verdict = verdict
    self.text = text
    atMicroseconds = microseconds
  }
}

extension Remark: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    for field in [code.rawValue, verdict.rawValue, text] { writer.lengthPrefixed(field) }
    writer.signedVarint(atMicroseconds ?? -1)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    guard let code = Code(rawValue: try reader.lengthPrefixedString()),
      let verdict = Verdict(rawValue: try reader.lengthPrefixedString())
    else { throw .badValue("a finding") }
    let text = try reader.lengthPrefixedString()
    let time = try reader.signedVarint()
    self.init(code, verdict, text, at: time < 0 ? nil : time)
  }
}

/// `1:20:03`.
public func clockText(microseconds: Int64) -> String {
  let seconds = max(0, microseconds) / 1_000_000
  return "\(seconds / 3600)" + [seconds / 60 % 60, seconds % 60].map { $0 < 10 ? ":0\($0)" : ":\($0)" }.joined()
}

/// `4.0 s`, without a sign.
func secondsText(_ microseconds: Int64) -> String { decimal((abs(microseconds) + 50_000) / 100_000, unit: 10) + " s" }

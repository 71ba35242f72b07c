// The QC result of an encode. Encoding writes it, and both Encoding and Playback show it.

import Media
import Web

public struct QualityReport: APIObject, Sendable {
  public struct Finding: APIObject, Sendable {
    public static let blank = Self(code: "", verdict: "", text: "")
    public var code: String
    public var verdict: String
    public var text: String
    public var atMilliseconds: Int64?

    public init(_ remark: Remark) {
      self.init(code: remark.code.rawValue, verdict: remark.verdict.rawValue, text: remark.text)
      // Rounded up, so that it is not in the frame before.
      atMilliseconds = remark.atMicroseconds.map { ($0 + 999) / 1000 }
    }

    public init(code: String, verdict: String, text: String) {
      self.code = code
      self.verdict = verdict
      self.text = text
    }

    public mutating func list(_ field: inout APIFields) {
      field("code", &code, "The type of QC finding, such as lost_frames.")
      field("verdict", &verdict, verdictNote, kind: verdicts)
      field("text", &text)
      field("at_ms", &atMilliseconds, "Where in the title to look. Absent if the finding is about the whole title.")
    }
  }

  public struct Overruling: APIObject, Sendable {
    public static let blank = Self(editor: "", reason: "", atMilliseconds: 0)
    public var editor: String
    public var reason: String
    var atMilliseconds: Int64

    public init(editor: String, reason: String, atMilliseconds: Int64) {
      self.editor = editor
      self.reason = reason
      self.atMilliseconds = atMilliseconds
    }

    public mutating func list(_ field: inout APIFields) {
      field("by", &editor)
      field("reason", &reason)
      field("at_ms", &atMilliseconds)
    }
  }

  public static let blank = Self(verdict: "", findings: [])
  public static let note = "QC findings: what was left out, repaired or found faulty. Present after encoding."
  private static let verdicts = RouteField.Kind.oneOf(["pass", "look", "hold"])
  private static let verdictNote =
    "QC verdict. look: published, but needs review. hold: not published unless an editor overrules it."

  var verdict: String
  public var findings: [Finding]
  public var overruling: Overruling?

  public init(verdict: String, findings: [Finding]) {
    self.verdict = verdict
    self.findings = findings
  }

  public init(_ remarks: [Remark]) {
    self.init(verdict: Verdict(remarks).rawValue, findings: remarks.map(Finding.init))
  }

  /// Changes some findings, and the verdict with them.
  public mutating func replaceFindings(startingWith prefix: String, with remarks: [Remark]) {
    findings = findings.filter { !$0.text.hasPrefix(prefix) } + remarks.map(Finding.init)
    let gravest = Verdict.allCases.last { verdict in findings.contains { $0.verdict == verdict.rawValue } }
    verdict = (gravest ?? .pass).rawValue
  }

  public mutating func list(_ field: inout APIFields) {
    field("verdict", &verdict, Self.verdictNote, kind: Self.verdicts)
    field("remarks", &findings)
    field("overruled", &overruling)
  }
}

// The format of the access log: one JSON object a line.

import Base

enum AccessLogLine {
  static func text(_ request: FinishedRequest, bytes: UInt64, parent: TraceParent?) -> String {
    func nonEmpty(_ text: String?) -> JSON? {
      guard let text, !text.isEmpty else { return nil }
      return .string(text)
    }
    let line = JSON.present([
      "time": JSON.string(CivilTime.timestampText(milliseconds: request.atMilliseconds, separator: "T")),
      "request_id": JSON.string(request.id),
      "traceparent": nonEmpty(parent?.text),
      "method": nonEmpty(request.method?.rawValue),
      "route": nonEmpty(request.pattern),
      "operation": JSON.string(request.operation),
      "status": JSON.integer(Int64(request.status)),
      "bytes": JSON.integer(Int64(clamping: bytes)),
      "duration_us": JSON.integer(request.durationMicroseconds),
      "account": nonEmpty(request.account?.description),
      "problem": nonEmpty(request.problem),
    ])
    return line.text + "\n"
  }
}

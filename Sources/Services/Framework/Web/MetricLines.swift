// Prometheus' text format (version 0.0.4), with its conventions: base units, and names that end in them.

import Base

/// Lines of the format, every name with `marquee_` before it, but for those of the process.
struct MetricLines {
  private(set) var text = ""

  mutating func family(_ name: String, _ type: String, _ help: String) {
    text += "# HELP marquee_\(name) \(help)\n# TYPE marquee_\(name) \(type)\n"
  }

  mutating func sample(_ name: String, labels: KeyValuePairs<String, String> = [:], _ value: String) {
    sample(name, Self.inner(labels), value)
  }

  private mutating func sample(_ name: String, _ inner: String, _ value: String) {
    text += "marquee_\(name)\(inner.isEmpty ? "" : "{\(inner)}") \(value)\n"
  }

  /// Names of tables and members come from others.
  private static func inner(_ labels: KeyValuePairs<String, String>) -> String {
    labels.map { label in
      let value = label.value.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"").replacing("\n", with: "\\n")
      return "\(label.key)=\"\(value)\""
    }.joined(separator: ",")
  }

  mutating func counter(_ name: String, _ help: String, _ value: UInt64) {
    family(name, "counter", help)
    sample(name, "\(value)")
  }

  mutating func gauge(_ name: String, _ help: String, _ value: Int) {
    family(name, "gauge", help)
    sample(name, "\(value)")
  }

  mutating func info(_ name: String, _ help: String, _ labels: KeyValuePairs<String, String>) {
    family(name, "gauge", help)
    sample(name, labels: labels, "1")
  }

  /// What every process tells under the same names.
  mutating func process(_ name: String, _ type: String, _ help: String, _ value: String) {
    text += "# HELP process_\(name) \(help)\n# TYPE process_\(name) \(type)\nprocess_\(name) \(value)\n"
  }

  /// A whole family of quantiles in microseconds; each is its bucket's upper edge.
  mutating func summary(_ name: String, _ help: String, _ distribution: Distribution) {
    family(name, "summary", help)
    for share in [0.5, 0.9, 0.99, 0.999] {
      var left = UInt64((Double(distribution.total) * share).rounded(.up))
      var edge: UInt64 = 0
      for (bucket, count) in distribution.counts.enumerated() where left > 0 {
        left -= min(left, count)
        edge = Distribution.upperEdge(of: bucket) ?? edge
      }
      sample(name, labels: ["quantile": "\(share)"], "\(edge)")
    }
    sample("\(name)_sum", "\(distribution.sumMicroseconds)")
    sample("\(name)_count", "\(distribution.total)")
  }

  /// One series of a histogram's family.
  /// - Parameter isCoarse: with one bucket for each power of two in place of two.
  mutating func histogram(
    _ name: String, _ labels: KeyValuePairs<String, String>, _ distribution: Distribution, isCoarse: Bool = false
  ) {
    let inner = Self.inner(labels)
    var total: UInt64 = 0
    for (bucket, count) in distribution.counts.enumerated() {
      total += count
      if isCoarse, bucket % 2 == 1, bucket < distribution.counts.count - 1 { continue }
      let edge = Distribution.upperEdge(of: bucket).map { "\(Double($0) / 1_000_000)" } ?? "+Inf"
      sample("\(name)_bucket", "\(inner),le=\"\(edge)\"", "\(total)")
    }
    sample("\(name)_sum", inner, "\(Double(distribution.sumMicroseconds) / 1_000_000)")
    sample("\(name)_count", inner, "\(total)")
  }
}

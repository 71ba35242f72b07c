// Prometheus' text format (version 0.0.4), with its conventions: base units, and names that end in them.

import Base
import World

/// Lines of the format, every name with `marquee_` before it, but for those of the process.
public struct MetricLines {
  /// The end of each bucket's labels, up to its value.
  private static let bucketEnds = Distribution().counts.indices.map { bucket in
    let edge = Distribution.upperEdge(of: bucket).map { "\(Double($0) / 1_000_000)" } ?? "+Inf"
    return Array(",le=\"\(edge)\"} ".utf8)
  }

  private var writer = ByteWriter()

  public init() {}

  public var text: String { String(decoding: writer.bytes, as: UTF8.self) }

  public mutating func family(_ name: String, _ type: String, _ help: String) {
    for part in ["# HELP marquee_", name, " ", help, "\n# TYPE marquee_", name, " ", type, "\n"] {
      writer.append(utf8: part)
    }
  }

  public mutating func sample(_ name: String, labels: KeyValuePairs<String, String> = [:], _ value: String) {
    writer.append(series: name, labels)
    writer.append(labels.isEmpty ? " " : "} " as StaticString)
    writer.append(lineEnd: value)
  }

  public mutating func counter(_ name: String, _ help: String, _ value: UInt64) {
    family(name, "counter", help)
    sample(name, "\(value)")
  }

  public mutating func gauge(_ name: String, _ help: String, _ value: Int) {
    family(name, "gauge", help)
    sample(name, "\(value)")
  }

  public mutating func info(_ name: String, _ help: String, _ labels: KeyValuePairs<String, String>) {
    family(name, "gauge", help)
    sample(name, labels: labels, "1")
  }

  public mutating func gauges(_ gauges: [ServiceGauge]) {
    var last = ""
    for gauge in gauges {
      if gauge.name != last { family(gauge.name, gauge.name.hasSuffix("_total") ? "counter" : "gauge", gauge.help) }
      last = gauge.name
      sample(gauge.name, labels: gauge.label.map { [$0.name: $0.value] } ?? [:], "\(gauge.value)")
    }
  }

  /// What every process tells under the same names.
  public mutating func process(_ figures: ProcessFigures) {
    process("cpu_seconds_total", "counter", "User and system CPU time.", "\(figures.cpuSeconds)")
    process("resident_memory_bytes", "gauge", "Resident memory.", "\(figures.residentBytes)")
    process("virtual_memory_bytes", "gauge", "Virtual memory.", "\(figures.virtualBytes)")
    process("open_fds", "gauge", "Open file descriptors.", "\(figures.openFiles)")
    process("max_fds", "gauge", "Limit on open file descriptors.", "\(figures.maxOpenFiles)")
    process("start_time_seconds", "gauge", "Start time of the process, as a Unix timestamp.", "\(figures.startSeconds)")
    gauge(
      "last_crash_timestamp_seconds", "Time of the newest crash report, as a Unix timestamp; 0 if there is none.",
      Int(figures.lastCrashSeconds))
  }

  private mutating func process(_ name: String, _ type: String, _ help: String, _ value: String) {
    writer.append(utf8: "# HELP process_\(name) \(help)\n# TYPE process_\(name) \(type)\nprocess_\(name) \(value)\n")
  }

  /// A whole family of quantiles in microseconds; each is its bucket's upper edge.
  public mutating func summary(_ name: String, _ help: String, _ distribution: Distribution) {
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

  /// One series of a histogram's family. It needs at least one label.
  /// - Parameter isCoarse: with one bucket for each power of two in place of two.
  public mutating func histogram(
    _ name: String, _ labels: KeyValuePairs<String, String>, _ distribution: Distribution, isCoarse: Bool = false
  ) {
    var start = ByteWriter()
    start.append(series: "\(name)_bucket", labels)
    var total: UInt64 = 0
    for (bucket, count) in distribution.counts.enumerated() {
      total += count
      if isCoarse, bucket % 2 == 1, bucket < distribution.counts.count - 1 { continue }
      writer.append(start.bytes)
      writer.append(Self.bucketEnds[bucket])
      writer.append(lineEnd: String(total))
    }
    sample("\(name)_sum", labels: labels, "\(Double(distribution.sumMicroseconds) / 1_000_000)")
    sample("\(name)_count", labels: labels, "\(total)")
  }
}

extension ByteWriter {
  /// A sample's name and labels, without the closing brace.
  fileprivate mutating func append(series name: String, _ labels: KeyValuePairs<String, String>) {
    append("marquee_" as StaticString)
    append(utf8: name)
    for (index, label) in labels.enumerated() {
      uint8(UInt8(ascii: index == 0 ? "{" : ","))
      append(utf8: label.key)
      append("=\"" as StaticString)
      append(labelValue: label.value)
      uint8(UInt8(ascii: "\""))
    }
  }

  /// Names of tables and members come from others.
  private mutating func append(labelValue value: String) {
    func isPlain(_ byte: UInt8) -> Bool {
      byte != UInt8(ascii: "\\") && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\n")
    }
    if value.allBytes(isPlain) { return append(utf8: value) }
    for byte in value.utf8 {
      if !isPlain(byte) { uint8(UInt8(ascii: "\\")) }
      uint8(byte == UInt8(ascii: "\n") ? UInt8(ascii: "n") : byte)
    }
  }

  fileprivate mutating func append(lineEnd value: String) {
    append(utf8: value)
    uint8(UInt8(ascii: "\n"))
  }
}

extension MetricLines {
  public mutating func queues(_ world: World) {
    let meter = world.scheduler.meter
    family("shed_requests_total", "counter", "HTTP requests, password checks and replica reads refused under overload.")
    for priority in Priority.allCases {
      sample("shed_requests_total", labels: ["priority": priority.name], "\(meter.shedCount(priority))")
    }
    family("queue_delay_seconds", "gauge", "The longest recent wait for the event loop or for a password check.")
    for queue in QueueMeter.Queue.allCases {
      for priority in queue == .passwords ? [.starting] : Priority.allCases {
        let seconds = meter.longestWait(in: queue, priority, now: world.clock.now) / .seconds(1)
        sample("queue_delay_seconds", labels: ["queue": "\(queue)", "priority": priority.name], "\(seconds)")
      }
    }
  }

  public mutating func turns(_ world: World) {
    let meter = world.scheduler.turns
    family(
      "event_loop_turn_seconds", "histogram",
      "Turns of the event loop: the elapsed time of all (wall), and the CPU time of those of 2 ms or more (cpu).")
    for measure in TurnMeter.Measure.allCases {
      histogram("event_loop_turn_seconds", ["clock": "\(measure)"], meter.distribution(measure))
    }
    let longest = "event_loop_longest_turn_seconds"
    family(longest, "gauge", "The event loop's lag: its longest turn in the last five seconds or the last minute.")
    for measure in TurnMeter.Measure.allCases {
      for (window, seconds) in ["5s": 5, "1m": 60] as KeyValuePairs<String, Int64> {
        let turn = meter.longestTurn(measure, seconds: seconds, now: world.clock.now)
        sample(longest, labels: ["clock": "\(measure)", "window": window], "\(turn / .seconds(1))")
      }
    }
  }

  public mutating func backgroundJobs(_ monitor: JobMonitor) {
    let jobs = monitor.all
    let lastSuccess = "background_job_last_success_timestamp_seconds"
    family(lastSuccess, "gauge", "Unix timestamp of a background job's last success; 0 if none yet.")
    for job in jobs { sample(lastSuccess, labels: ["name": job.name], "\(job.lastSuccessSeconds)") }
    family("background_job_failures_total", "counter", "Failed runs of a background job.")
    for job in jobs { sample("background_job_failures_total", labels: ["name": job.name], "\(job.failures)") }
  }

  /// - Parameter parts: of listeners whose requests are added up.
  public mutating func requests(_ parts: [WebCounters]) {
    let counts = Dictionary(parts.flatMap { $0.byRoute.map { ($0.key, $0.value) } }, uniquingKeysWith: +)
    var durations: [String: Distribution] = [:]
    for (operation, distribution) in parts.flatMap(\.durations) {
      durations[operation, default: Distribution()] += distribution
    }
    family("http_requests_total", "counter", "HTTP requests by operation and status.")
    let byRoute = counts.sorted { ($0.key.operation, $0.key.status) < ($1.key.operation, $1.key.status) }
    for (key, count) in byRoute {
      sample("http_requests_total", labels: ["operation": key.operation, "status": "\(key.status)"], "\(count)")
    }
    counter("http_answered_bytes_total", "Bytes of HTTP response bodies.", parts.reduce(0) { $0 + $1.answeredBytes })
    family("http_request_duration_seconds", "histogram", "Time from request headers to response headers, by operation.")
    for (operation, distribution) in durations.sorted(by: { $0.key < $1.key }) {
      histogram("http_request_duration_seconds", ["operation": operation], distribution, isCoarse: true)
    }
  }
}

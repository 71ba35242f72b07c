// An HTTP client over the simulated wire: one connection a request, answers of a known length.

import Base
import TestWorld
import World

final class SimulatedFetch: Fetch {
  private unowned let process: SimulatedWorld

  init(process: SimulatedWorld) { self.process = process }

  func start(
    _ request: FetchRequest, progress: ((FetchProgress) -> Void)?,
    completion: @escaping (Result<FetchResponse, FetchFailure>) -> Void
  ) -> any FetchTransfer {
    let transfer = SimulatedTransfer(
      request, files: process.files, timers: process.world.timers, completion: completion)
    transfer.finishesOnTimeout = process.network.acceptsWhilePaused
    process.schedule(after: 0) { [process] in transfer.begin(over: process.world.wire) }
    return transfer
  }
}

private final class SimulatedTransfer: FetchTransfer, StreamHandler {
  private struct Head {
    var status: Int
    var fields: [FetchHeader]
    var bodyBytes: Int
  }

  /// Whether a timeout sends FIN, as a kernel does. A reset would cancel a request that waits in the server's socket.
  var finishesOnTimeout = false
  private let request: FetchRequest
  private let files: MemoryDisk
  private let timers: any Timers
  private var completion: ((Result<FetchResponse, FetchFailure>) -> Void)?
  private var stream: (any ByteStream)?
  private var received: [UInt8] = []
  private var head: Head?
  private var hasMoved = true

  init(
    _ request: FetchRequest, files: MemoryDisk, timers: any Timers,
    completion: @escaping (Result<FetchResponse, FetchFailure>) -> Void
  ) {
    self.request = request
    self.files = files
    self.timers = timers
    self.completion = completion
  }

  func begin(over wire: any Wire) {
    guard completion != nil else { return }
    guard request.url.hasPrefix("http://"), let slash = request.url.dropFirst(7).firstIndex(of: "/"),
      let endpoint = Endpoint(String(request.url.dropFirst(7)[..<slash]))
    else { return end(.failure(.badURL(request.url))) }
    guard let body = body() else { return end(.failure(.file("there is no such file"))) }
    let stream = wire.connect(to: endpoint, handler: self, timeout: request.connectTimeout)
    self.stream = stream
    var lines = [
      "\(request.method.rawValue) \(request.url[slash...]) HTTP/1.1", "Host: \(endpoint)", "Connection: close",
    ]
    lines += request.headers.map { "\($0.name): \($0.value)" }
    if request.method != .get, request.method != .head { lines.append("Content-Length: \(body.count)") }
    stream.withOutput {
      $0.append(utf8: lines.joined(separator: "\r\n") + "\r\n\r\n")
      $0.append(body)
    }
    if let timeout = request.timeout { timers.schedule(after: timeout) { self.end(.failure(.timedOut)) } }
    watch()
  }

  /// Nil if it is a file that is not there.
  private func body() -> [UInt8]? {
    switch request.body {
    case .none: []
    case .bytes(let bytes): bytes
    case .file(let path): files.files[files.relativePath(path)]?.bytes
    }
  }

  /// Nothing moved between two looks: it is over.
  private func watch() {
    timers.schedule(after: request.idleTimeout) { [self] in
      guard completion != nil else { return }
      guard hasMoved else { return end(.failure(.timedOut)) }
      hasMoved = false
      watch()
    }
  }

  func cancel() { end(.failure(.cancelled)) }

  private func end(_ result: Result<FetchResponse, FetchFailure>) {
    let told = completion
    completion = nil
    if finishesOnTimeout, case .failure(.timedOut) = result { stream?.finish() } else { stream?.close() }
    stream = nil
    told?(result)
  }

  // MARK: The answer

  func opened(_ stream: any ByteStream) {}

  func received(_ bytes: RawSpan) {
    hasMoved = true
    received += bytes.copied()
    if head == nil { readHead() }
    guard let head, received.count >= head.bodyBytes else { return }
    finish(head)
  }

  func closed(_ failure: WireFailure?) {
    stream = nil
    let reason = failure.map { "\($0)" } ?? "the answer ended early"
    end(.failure(head == nil && received.isEmpty ? .unreachable(reason) : .broken(reason)))
  }

  private func readHead() {
    guard let end = received.firstRange(of: Array("\r\n\r\n".utf8)) else { return }
    let lines = String(decoding: received[..<end.lowerBound], as: UTF8.self).split(separator: "\r\n")
    received.removeSubrange(..<end.upperBound)
    let fields = lines.dropFirst().compactMap { line -> FetchHeader? in
      guard let colon = line.firstIndex(of: ":") else { return nil }
      return FetchHeader(String(line[..<colon]), String(line[line.index(after: colon)...].drop { $0 == " " }))
    }
    let length = fields.first { $0.name.lowercased() == "content-length" }.flatMap { Int($0.value) }
    let hasBody = request.method != .head
    head = Head(
      status: lines.first.flatMap { Int($0.split(separator: " ")[1]) } ?? 0, fields: fields,
      bodyBytes: hasBody ? length ?? 0 : 0)
  }

  private func finish(_ head: Head) {
    guard head.bodyBytes <= request.maxBodyBytes else {
      return end(.failure(.tooLarge(maxBodyBytes: request.maxBodyBytes)))
    }
    var response = FetchResponse(
      status: head.status, headers: head.fields, body: Array(received.prefix(head.bodyBytes)),
      bodyBytes: Int64(head.bodyBytes))
    if case .file(let path) = request.sink, response.isSuccess {
      files.put(files.relativePath(path), response.body, isSynced: true)
      response.body = []
    }
    end(.success(response))
  }
}

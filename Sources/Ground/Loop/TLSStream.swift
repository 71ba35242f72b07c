// TLS as a stream in front of a socket's stream: the same calls, the same news, nothing above knows.
//
// What a tick appended is encrypted once, at the tick's end, before the sockets are sent. What was received is
// decrypted into the loop's second buffer and lent to the handler. A handshake takes its steps through the loop's
// scheduler; the socket is not read while a step waits, so a client can make the node hold only one read's bytes.
// Files are read piece by piece, as the peer takes them; what was appended after one waits for its end.
//
// Deviation: a peer that ends without close_notify is taken at its word unless the stream allows half-open
// connections (the protocols spoken here frame their messages, and many drivers just close).

import Base
import World

@safe final class TLSStream: ByteStream, StreamHandler {
  private enum Phase { case connecting, handshaking, open, ending, closed }

  private struct FilePiece {
    var file: any DiskFile
    var offset: Int64
    /// Bytes that are still to be read.
    var rest: Int64
    var completion: (_ sent: Bool) -> Void
  }

  private enum Piece {
    case bytes(ByteWriter)
    case file(FilePiece)

    var count: Int {
      switch self {
      case .bytes(let writer): writer.count
      case .file(let piece): Int(clamping: piece.rest)
      }
    }
  }

  /// Read at once from a file that is not in the page cache.
  private static let fileReadBytes = 131_072
  /// Fewer than without TLS, because each byte is encrypted on the loop.
  private static let maxFileBytesPerTurn = 1 << 20
  /// After a longer wait, a handshake is not begun for a client that has left.
  private static let maxUncheckedWait = Duration.milliseconds(500)

  let socket: SocketStream
  var handler: (any StreamHandler)?
  var allowsHalfOpen = false
  private let session: TLSSession
  private let contexts: TLSContexts
  private let isServer: Bool
  private let handshakePriority: Priority
  private var phase = Phase.connecting
  private var output = ByteWriter()
  /// Behind `output`; a file stands first.
  private var waiting: [Piece] = []
  private var isReadingFile = false
  private var isFinishing = false
  private var isDirty = false
  private var isPaused = false
  private var hasPeerEnded = false
  private var timer: TimerToken?
  private var failure: WireFailure?
  private var loop: Loop { socket.loop }

  /// - Parameter server: see `TLSSession.expect(server:checksHost:)`.
  init(_ socket: SocketStream, context: TLSContext, isServer: Bool, contexts: TLSContexts, server: String? = nil) {
    self.socket = socket
    self.contexts = contexts
    self.isServer = isServer
    // Connections between nodes must not wait behind those that anybody may open.
    handshakePriority = isServer && context.settings.authorityFile.isEmpty ? .starting : .streaming
    let checksHost = context.settings.checksHost
    session = TLSSession(context, isServer: isServer, host: checksHost && server == nil ? socket.peer.host : nil)
    if let server { session.expect(server: server, checksHost: checksHost) }
    // The end of the peer's bytes is looked at here.
    socket.allowsHalfOpen = true
  }

  var peer: Endpoint { socket.peer }
  var local: Endpoint { socket.local }
  var queuedBytes: Int { waiting.reduce(output.count + socket.queuedBytes) { $0 + $1.count } }
  var maxQueuedBytes: Int {
    get { socket.maxQueuedBytes }
    set { socket.maxQueuedBytes = newValue }
  }
  func certifies(_ address: String) -> Bool { session.certifies(address) }
  func certifies(host: UUID) -> Bool? { session.certifies(host: host) }
  var receivedBytes: UInt64 { socket.receivedBytes }
  var sentBytes: UInt64 { socket.sentBytes }

  // MARK: Output

  func withOutput(_ body: (inout ByteWriter) -> Void) {
    guard phase == .open || phase == .handshaking || phase == .connecting else { return }
    if waiting.isEmpty { body(&output) } else { appendWaiting(body) }
    markDirty()
  }

  func endRecord() { if phase == .open, waiting.isEmpty { encrypt() } }

  private func appendWaiting(_ body: (inout ByteWriter) -> Void) {
    var writer = ByteWriter()
    if case .bytes(let last)? = waiting.last {
      writer = last
      waiting.removeLast()
    }
    body(&writer)
    waiting.append(.bytes(writer))
  }

  private func markDirty() {
    if isDirty { return }
    isDirty = true
    loop.markUnsealed(self)
  }

  /// At a tick's end, before the sockets are sent.
  func seal() {
    isDirty = false
    switch phase {
    case .open:
      encrypt()
      sendWaiting()
    case .connecting, .handshaking:
      if output.count > maxQueuedBytes { fail(.outputOverflow(maxBytes: maxQueuedBytes)) }
    case .ending, .closed: output = ByteWriter()
    }
  }

  private func encrypt() {
    guard !output.isEmpty else { return }
    var isWhole = true
    socket.withOutput { isWhole = session.write(output.bytes, to: &$0) }
    if output.count > SocketStream.maxKeptBufferBytes { output = ByteWriter() } else { output.removeAll() }
    if !isWhole { fail(.security("cannot encrypt: the TLS session has failed")) }
  }

  private func drainSession() {
    if session.hasOutput { socket.withOutput { session.drain(to: &$0) } }
  }

  // MARK: Files

  func sendFile(_ file: any DiskFile, offset: Int64, count: Int64, completion: @escaping (_ sent: Bool) -> Void) {
    guard phase == .open || phase == .handshaking || phase == .connecting, offset >= 0, count >= 0 else {
      return loop.later { completion(false) }
    }
    socket.limitUnsentBytes()
    waiting.append(.file(FilePiece(file: file, offset: offset, rest: count, completion: completion)))
    markDirty()
  }

  /// Goes on with the files while the socket takes more; it says when it does again.
  private func sendWaiting() {
    var budget = Self.maxFileBytesPerTurn
    while phase == .open, socket.state == .open, !isReadingFile {
      switch waiting.first {
      case nil:
        if isFinishing { finish() }
        return
      case .bytes(let writer):
        waiting.removeFirst()
        output = writer
        encrypt()
      case .file(let piece) where piece.rest == 0:
        waiting.removeFirst()
        // An empty piece tells when the kernel has the bytes before it.
        socket.sendFile(piece.file, offset: 0, count: 0, completion: piece.completion)
      case .file(let piece):
        if socket.isBlocked {
          socket.onEmptied = { [weak self] in self?.sendWaiting() }
          return
        }
        if budget <= 0 { return loop.later { [self] in sendWaiting() } }
        budget -= TLSFileSender.pieceBytes
        send(piece)
      }
    }
  }

  private func send(_ piece: FilePiece) {
    guard let file = piece.file as? LocalFile else { return read(piece) }
    encrypt()
    switch loop.tlsFileSender.send(file, offset: piece.offset, count: piece.rest, in: session, to: socket) {
    case .sent(let bytes): advance(piece, by: bytes)
    case .notCached: read(piece)
    case .sessionBroken: fail(.security("cannot encrypt: the TLS session has failed"))
    }
  }

  private func advance(_ piece: FilePiece, by count: Int) {
    var rest = piece
    rest.offset += Int64(count)
    rest.rest -= Int64(count)
    waiting[0] = .file(rest)
  }

  private func read(_ piece: FilePiece) {
    isReadingFile = true
    let count = Int(min(piece.rest, Int64(Self.fileReadBytes)))
    piece.file.read(at: piece.offset, count: count) { [self] result in
      isReadingFile = false
      guard phase == .open else { return }
      guard case .success(let bytes) = result, bytes.count == count else { return fail(.fileUnreadable) }
      advance(piece, by: count)
      output.append(bytes)
      encrypt()
      sendWaiting()
    }
  }

  private func forgetFiles() {
    let pieces = waiting
    waiting = []
    for case .file(let piece) in pieces { loop.later { piece.completion(false) } }
  }

  // MARK: The socket's news

  func opened(_ stream: any ByteStream) {
    guard phase == .connecting else { return }
    phase = .handshaking
    timer = loop.schedule(after: contexts.handshakeTimeout) { [self] in
      refuse("no handshake within \(contexts.handshakeTimeout)")
    }
    if !isServer { scheduleStep() }
  }

  func received(_ bytes: RawSpan) {
    switch phase {
    case .handshaking:
      session.feed(bytes)
      socket.pauseReading()
      scheduleStep()
    case .open:
      session.feed(bytes)
      deliver()
    case .connecting, .ending, .closed: return
    }
  }

  /// A step costs up to a millisecond, and a thousand clients may connect at once. Begun handshakes finish first.
  private func scheduleStep() {
    let hasBegun = socket.sentBytes > 0
    let checkFrom = loop.now + Self.maxUncheckedWait
    loop.scheduler?.enqueue(Workload(hasBegun ? .streaming : handshakePriority, .handshake)) { [self] in
      if phase == .handshaking, !hasBegun, loop.now >= checkFrom, socket.hasPeerLeft { close() } else { step() }
    }
  }

  private func step() {
    guard phase == .handshaking else { return }
    let progress = session.handshake()
    drainSession()
    switch progress {
    case .wantsInput: socket.resumeReading()
    case .failed(let why): refuse(why)
    case .done:
      if let timer { loop.cancel(timer) }
      timer = nil
      phase = .open
      if !isPaused { socket.resumeReading() }
      if !output.isEmpty { markDirty() }
      handler?.opened(self)
      // The peer's first bytes may have come with its last ones of the handshake.
      deliver()
    }
  }

  private func deliver() {
    let buffer = unsafe loop.plainBuffer
    while phase == .open {
      let (count, end) = unsafe session.read(into: buffer)
      if count > 0 {
        let bytes = unsafe RawSpan(_unsafeBytes: UnsafeRawBufferPointer(rebasing: buffer[..<count]))
        handler?.received(bytes)
      }
      guard phase == .open else { return }
      // A new key's answer, or an alert.
      drainSession()
      switch end {
      case nil: continue
      case .wantsInput: return
      case .closed: return endOfInput()
      case .failed(let why):
        // A server's refusal of a certificate comes so under TLS 1.3: the client's handshake is over by then.
        contexts.warn("a TLS connection failed", why, with: peer)
        return fail(.security(why))
      }
    }
  }

  private func endOfInput() {
    if hasPeerEnded { return }
    hasPeerEnded = true
    if allowsHalfOpen { handler?.ended() } else { finish() }
  }

  /// The peer's socket sends no more.
  func ended() {
    switch phase {
    case .handshaking: refuse("the peer closed the connection during the handshake")
    case .open:
      if allowsHalfOpen, !hasPeerEnded { fail(.reset) } else { endOfInput() }
    case .connecting, .ending, .closed: return
    }
  }

  func drained() {
    if phase == .open { handler?.drained() }
  }

  func closed(_ failure: WireFailure?) {
    phase = .closed
    if let timer { loop.cancel(timer) }
    timer = nil
    output = ByteWriter()
    forgetFiles()
    let handler = handler
    self.handler = nil
    handler?.closed(self.failure ?? failure)
  }

  // MARK: Input

  func pauseReading() {
    isPaused = true
    if phase == .open { socket.pauseReading() }
  }

  func resumeReading() {
    isPaused = false
    if phase == .open { socket.resumeReading() }
  }

  // MARK: The end

  func finish() {
    guard phase == .open else { return close() }
    encrypt()
    isFinishing = true
    guard phase == .open, waiting.isEmpty else { return }
    session.shutDown()
    drainSession()
    phase = .ending
    socket.finish()
  }

  func close() {
    guard phase != .closed else { return }
    phase = .ending
    socket.close()
  }

  private func fail(_ failure: WireFailure) {
    guard phase != .ending, phase != .closed else { return }
    self.failure = failure
    close()
  }

  /// The handshake failed: the peer is told by the alert that OpenSSL has written, and the log in words.
  private func refuse(_ why: String) {
    contexts.warn("a TLS handshake failed", why, with: peer)
    failure = .security(why)
    phase = .ending
    socket.finish()
  }
}

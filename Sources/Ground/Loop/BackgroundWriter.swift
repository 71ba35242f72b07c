// Writes to a descriptor that may block, such as a full pipe or a file on a hung disk, on a thread of its own.

import Glibc
import Synchronization

public final class BackgroundWriter: Sendable {
  private struct State {
    var waiting: [UInt8] = []
    var acceptedBytes: UInt64 = 0
    var writtenBytes: UInt64 = 0
    var isBusy = false
  }

  private static let pieceBytes = 64 << 10

  private let descriptor: Int32
  private let maxBytes: Int
  private let prepare: @Sendable () -> Void
  private let state = Mutex(State())
  /// A pipe, which gets a byte whenever the thread becomes idle.
  private let idle: [Int32]
  /// It is never stopped, because its thread may be blocked when the process ends.
  private let pool = ThreadPool(threads: 1, maxQueued: 1)

  /// - Parameters:
  ///   - maxBytes: how much may wait.
  ///   - prepare: runs on the writer's thread, before it writes what has been appended.
  public init(to descriptor: Int32, maxBytes: Int, prepare: @escaping @Sendable () -> Void = {}) {
    self.descriptor = descriptor
    self.maxBytes = maxBytes
    self.prepare = prepare
    var ends: [Int32] = [-1, -1]
    _ = unsafe pipe(&ends)
    for end in ends {
      _ = fcntl(end, F_SETFL, O_NONBLOCK)
      _ = fcntl(end, F_SETFD, FD_CLOEXEC)
    }
    idle = ends
  }

  deinit { for end in idle { close(end) } }

  /// How many bytes have been written so far; nil while the thread is idle.
  public var progress: UInt64? { state.withLock { $0.isBusy ? $0.writtenBytes : nil } }

  /// - Returns: false if too much is waiting, and nothing was taken.
  public func append(_ text: String) -> Bool {
    var wasBusy = false
    let fits = state.withLock { state in
      wasBusy = state.isBusy
      state.isBusy = true
      guard Int(state.acceptedBytes - state.writtenBytes) + text.utf8.count <= maxBytes else { return false }
      state.waiting += text.utf8
      state.acceptedBytes += UInt64(text.utf8.count)
      return true
    }
    if !wasBusy, !pool.submit({ self.drain() }) { giveUp([]) }
    return fits
  }

  /// Blocks until the thread is idle, or for so long.
  public func wait(milliseconds: Int32) {
    var request = pollfd(fd: idle[0], events: Int16(POLLIN), revents: 0)
    var signals = [UInt8](repeating: 0, count: 256)
    while progress != nil, unsafe poll(&request, 1, milliseconds) == 1 { _ = unsafe read(idle[0], &signals, 256) }
  }

  private func drain() {
    defer { _ = unsafe write(idle[1], [UInt8(0)], 1) }
    while var rest = takeWaiting()?[...] {
      prepare()
      while !rest.isEmpty {
        // The descriptor may have been inherited in non-blocking mode.
        var request = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        _ = unsafe poll(&request, 1, -1)
        let piece = Array(rest.prefix(Self.pieceBytes))
        let count = unsafe write(descriptor, piece, piece.count)
        guard count > 0 else { return giveUp(rest) }
        rest.removeFirst(count)
        state.withLock { $0.writtenBytes += UInt64(count) }
      }
    }
  }

  /// After a failure, such as a full disk. The next `append` tries again.
  private func giveUp(_ unwritten: ArraySlice<UInt8>) {
    state.withLock { state in
      state.waiting.insert(contentsOf: unwritten, at: 0)
      state.isBusy = false
    }
  }

  private func takeWaiting() -> [UInt8]? {
    state.withLock { state in
      defer { state.waiting = [] }
      state.isBusy = !state.waiting.isEmpty
      return state.isBusy ? state.waiting : nil
    }
  }
}

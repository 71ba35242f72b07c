import Glibc
import Loop
import TestWorld
import Testing

@testable import Serve

@Suite struct LogOutputTests {
  @Test func linesWaitForAStalledReaderAndTheRestAreCounted() throws {
    var ends: [Int32] = [0, 0]
    try #require(pipe(&ends) == 0)
    defer { for end in ends { close(end) } }
    _ = fcntl(ends[0], F_SETFL, O_NONBLOCK)
    let loop = TestLoop()
    let writer = BackgroundWriter(to: ends[1], maxBytes: LogOutput.maxWaitingBytes)
    let output = LogOutput(to: writer, timers: loop.world.timers) { "dropped \($0)\n" }
    let lines = (0..<400).map { "\($0) " + String(repeating: "x", count: 5_000) }
    for line in lines { output.write(line + "\n") }

    var bytes: [UInt8] = []
    var piece = [UInt8](repeating: 0, count: 1 << 16)
    #expect(writer.progress != nil)
    while !bytes.suffix(16).contains(UInt8(ascii: "d")) {
      let count = read(ends[0], &piece, piece.count)
      bytes += piece[..<max(0, count)]
      withExtendedLifetime(output) { loop.pass(.seconds(1)) }
    }
    let seen = bytes.split(separator: 10).map { String(decoding: $0, as: UTF8.self) }
    let kept = seen.count - 1
    #expect((200..<400).contains(kept))
    #expect(seen == lines.prefix(kept) + ["dropped \(400 - kept)"])
  }
}

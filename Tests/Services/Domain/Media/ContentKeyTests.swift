// Every user of a host can read a process's arguments.

import Base
import Testing
import World

@testable import Media

@Suite struct ContentKeyTests {
  @Test func ffmpegGetsAKeyThroughStandardInput() {
    let key = [UInt8](0..<16)
    let tools = MediaTools(ffmpegPath: "/bin/ffmpeg", ffprobePath: "/bin/ffprobe")
    let command = FingerprintCommand.command(tools, track: "/it's/a.mp4", key: key, powersPerSecond: 8, directory: "/w")
    #expect(!command.arguments.joined().contains(Hex.encode(key)))
    #expect(command.standardInput?.contains("option decryption_key \(Hex.encode(key))\n") == true)
    #expect(command.standardInput?.contains(#"file 'file:/it'\''s/a.mp4'"#) == true)
  }
}

// Files that the command line writes, and secrets that it takes.

import Glibc
import Testing

@testable import LocalSystem

@Suite struct FilesTests {
  /// - Parameter body: gets an empty folder that is gone afterwards.
  private func withFolder(_ name: String = #function, _ body: (String) throws -> Void) throws {
    let folder = "/tmp/marquee-files-\(getpid())-\(name.prefix { $0 != "(" })"
    try Files.makeFolders(folder)
    defer { Files.removeFolder(folder) }
    try body(folder)
  }

  /// A link that somebody has put where the file is written first leads nowhere.
  @Test func writingFollowsNoLink() throws {
    try withFolder { folder in
      try Files.write("theirs", to: "\(folder)/other")
      try #require(symlink("\(folder)/other", "\(folder)/file.partial") == 0)
      try Files.write("ours", to: "\(folder)/file", mode: 0o600)
      #expect(try Files.text("\(folder)/other") == "theirs")
      #expect(try Files.text("\(folder)/file") == "ours")
      #expect(Files.link("\(folder)/file") == nil)
    }
  }

  /// What is left of a write that was cut off is in nobody's way.
  @Test func aFileIsReplaced() throws {
    try withFolder { folder in
      try Files.write("half a fi", to: "\(folder)/file.partial", mode: 0o644)
      for text in ["one", "two"] { try Files.write(text, to: "\(folder)/file", mode: 0o600) }
      #expect(try Files.text("\(folder)/file") == "two")
      #expect(Files.names(in: folder) == ["file"])
    }
  }

  @Test func anOversizeFileIsRefusedWithItsLimit() throws {
    try withFolder { folder in
      try Files.write("", to: "\(folder)/sparse")
      try #require(truncate("\(folder)/sparse", 1 << 36) == 0)
      for path in ["\(folder)/sparse", "/dev/zero"] {
        let failure = #expect(throws: FileFailure.self) { try Files.read(path, maxBytes: 1 << 20) }
        #expect(failure?.description.hasPrefix("\(path): the file is larger than the limit of 1 MiB") == true)
      }
    }
  }

  @Test func outputGoesIntoAPipeAndNeverReplacesIt() throws {
    try withFolder { folder in
      let path = "\(folder)/pipe"
      #expect(mkfifo(path, 0o600) == 0)
      let reader = open(path, O_RDONLY | O_NONBLOCK)
      defer { close(reader) }
      #expect(throws: FileFailure.self) { try Files.write("text", to: path) }
      try Files.writeOutput("text", to: path)
      var bytes = [UInt8](repeating: 0, count: 8)
      let count = read(reader, &bytes, 8)
      #expect(count == 4 && Files.type(of: path) == S_IFIFO)
    }
  }

  @Test func secretsSavedOnWindows() throws {
    try withFolder { folder in
      let path = "\(folder)/secret"
      func save(_ bytes: [UInt8]) throws {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0o600)
        defer { close(descriptor) }
        let written = write(descriptor, bytes, bytes.count)
        try #require(written == bytes.count)
      }
      let secret = Array(String(repeating: "s", count: 32).utf8)
      let mark: [UInt8] = [0xEF, 0xBB, 0xBF]
      try save(mark + secret + [0x0D, 0x0A])
      #expect(try SecretFile.firstLine(at: path) == secret)
      // Keys that work keep their bytes.
      for read in [SecretFile.key, SecretFile.tokenKeys, SecretFile.keyLine] {
        #expect(try read(path) == mark + secret)
      }
      let utf16: [UInt8] = [0xFF, 0xFE] + (secret + [0x0D, 0x0A]).flatMap { [$0, UInt8(0)] }
      try save(utf16)
      #expect(try SecretFile.firstLine(at: path) == secret)
      #expect(try SecretFile.tokenKeys(at: path) == secret)
      #expect(try SecretFile.key(at: path) == utf16)
      try save(secret + [0xE9, 0x20, 0x0A])
      #expect(try SecretFile.firstLine(at: path) == secret + [0xE9, 0x20])
    }
  }

  @Test(arguments: [(0o600, true), (0o400, true), (0o644, false), (0o604, false), (0o602, false), (0o620, false)])
  func aSecretThatOthersCanReadOrWriteIsRefused(mode: Int, isTaken: Bool) throws {
    try withFolder("secret-\(mode)") { folder in
      let path = "\(folder)/secret"
      try Files.write(String(repeating: "s", count: 32) + "\n", to: path)
      try #require(chmod(path, mode_t(mode)) == 0)
      do {
        #expect(try SecretFile.key(at: path).count == 32)
        #expect(isTaken)
      } catch {
        #expect(!isTaken)
        #expect("\(error)".contains("chmod 600 \(path)"))
      }
    }
  }
}

// A data directory names its format, and a release refuses one that is newer than its own.

import Base
import Testing

@testable import Storage

@Suite struct FormatTests {
  private func contents(_ machine: Machine) -> [String: [UInt8]] {
    var files: [String: [UInt8]] = [:]
    machine.disk.forEachFile { name, bytes in files[name] = bytes.copied() }
    return files
  }

  @Test func theFormatOnlyRises() throws {
    let machine = try Machine()
    try machine.store.markFormat(of: .initial)
    #expect(machine.store.database.format == nil)
    try machine.store.markFormat(of: .newest)
    try machine.store.markFormat(of: .initial)
    try machine.store.close()
    try machine.restart()
    #expect(machine.store.database.format == Int(FeatureLevel.newest.number))
  }

  @Test func aNewerFormatIsRefusedAndLeftAsItIs() throws {
    let machine = try Machine()
    try machine.store.putLocal([1], [2])
    try machine.store.markFormat(of: FeatureLevel(99))
    try machine.store.close()
    let before = contents(machine)
    let refusal = try #require(throws: StorageFailure.self) { try machine.restart() }
    #expect(
      refusal.description.contains("has data format 99, and this release reads formats 1 to \(FeatureLevel.newest)"))
    #expect(throws: refusal) { _ = try Salvage(.simulated(machine.disk, directory: "/data")) }
    #expect(contents(machine) == before)
  }
}

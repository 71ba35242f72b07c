// Account emails around a restore from a backup.

import TestWeb
import TestWorld
import Testing
import Web
import World

@testable import Accounts

@Suite struct EmailPauseTests {
  private let bed: AccountBed

  init() throws {
    bed = try AccountBed()
    _ = try bed.signUp()
  }

  @Test func anEmailOutlastsALongPause() throws {
    bed.letterbox.isPaused = true
    for _ in 0..<6 {
      try bed.deliver()
      bed.pass(.seconds(1800))
    }
    #expect(bed.letterbox.letters.isEmpty)
    bed.letterbox.isPaused = false
    try bed.deliver()
    #expect(bed.letterbox.letters.count == 1)
  }

  @Test func anInvitationThatARestoreDropsCanBeSentAgain() throws {
    try bed.importCustomers(["grace"], query: "invite=true")
    let restore = Restore(seconds: bed.site.loop.clock.wallSeconds)
    try bed.site.loop.run { try await self.bed.service.finish(restore) }
    #expect(try bed.importCustomers(["grace"], query: "invite=true")?["invited"] == 1)
  }

  @Test func aRestoreDropsQueuedEmails() throws {
    let restore = Restore(seconds: bed.site.loop.clock.wallSeconds)
    bed.pass(.seconds(1))
    try bed.site.loop.run { try await self.bed.service.finish(restore) }
    try bed.deliver()
    #expect(bed.letterbox.letters.isEmpty)
  }
}

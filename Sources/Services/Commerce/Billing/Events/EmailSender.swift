// Sends billing emails without letting the mail server hold up renewals. The schedule waits for an email only while the
// server keeps answering. If it goes silent, the accounts move on and their emails stay due.

import Base
import World

/// Loop-bound.
final class EmailSender {
  /// The event that an email reports.
  struct Key: Hashable {
    var account: UUID
    var event: Int64
  }

  private static let maxSilence = Duration.seconds(3)

  private let mailer: any Mailer
  private let timers: any Timers
  private var timer: TimerToken?
  private var waiting: [(key: Key, resume: (MailFailure?) -> Void)] = []
  /// Emails that the mailer has not finished, whether or not an account still waits for them.
  private var unfinished = 0
  /// Emails that the server accepted after their accounts had moved on. They are not sent again.
  private var sentLate = BoundedCache<Key, Bool>(capacity: 4096)

  init(mailer: any Mailer, timers: any Timers) {
    self.mailer = mailer
    self.timers = timers
  }

  /// Whether the mailer is still busy with emails that were given up on.
  var isStalled: Bool { unfinished > waiting.count }

  func send(_ letter: Letter, for key: Key) async -> MailFailure? {
    if sentLate.get(key) != nil {
      sentLate.remove(key)
      return nil
    }
    return await suspend { resume in
      self.waiting.append((key, resume))
      self.unfinished += 1
      if self.timer == nil { self.restartTimer() }
      self.mailer.send(letter) { self.finish(key, $0) }
    }
  }

  private func finish(_ key: Key, _ failure: MailFailure?) {
    unfinished -= 1
    if let index = waiting.firstIndex(where: { $0.key == key }) {
      waiting.remove(at: index).resume(failure)
    } else if failure == nil {
      sentLate.set(key, true)
    }
    restartTimer()
  }

  private func restartTimer() {
    if let timer { timers.cancel(timer) }
    timer = waiting.isEmpty ? nil : timers.schedule(after: Self.maxSilence) { self.giveUp() }
  }

  private func giveUp() {
    let failure = MailFailure("the mail server has not answered for \(Self.maxSilence.components.seconds) seconds")
    let released = waiting
    waiting = []
    timer = nil
    for email in released { email.resume(failure) }
  }
}

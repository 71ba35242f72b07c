// SIGHUP asks a node, an edge or a supervisor to reload. One that comes during the start waits for the handler, because
// it would otherwise end the process.

import Glibc
import Loop

public enum ReloadSignal {
  static var set: sigset_t {
    var set = sigset_t()
    unsafe sigaddset(&set, SIGHUP)
    return set
  }

  /// Call it before other threads start.
  public static func hold() { mask(SIG_BLOCK) }

  public static func handle(on loop: Loop, _ reload: @escaping () -> Void) {
    loop.onSignal(.hangUp, reload)
    mask(SIG_UNBLOCK)
  }

  private static func mask(_ change: Int32) {
    var signals = set
    unsafe pthread_sigmask(change, &signals, nil)
  }
}

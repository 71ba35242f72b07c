// Starts a thread that gets no signals, and whose crash is reported.

import CCrash
import Glibc

private final class ThreadBody: Sendable {
  let run: @Sendable () -> Void

  init(_ run: @escaping @Sendable () -> Void) { self.run = run }
}

/// - Returns: nil if the system has no more threads.
func startQuietThread(_ body: @escaping @Sendable () -> Void) -> pthread_t? {
  var thread = pthread_t()
  let argument = unsafe Unmanaged.passRetained(ThreadBody(body))
  var blocked = sigset_t()
  var before = sigset_t()
  unsafe sigfillset(&blocked)
  unsafe pthread_sigmask(SIG_SETMASK, &blocked, &before)
  let result = unsafe pthread_create(
    &thread, nil,
    { argument in
      crash_prepare_thread()
      if let argument = unsafe argument { unsafe Unmanaged<ThreadBody>.fromOpaque(argument).takeRetainedValue().run() }
      return nil
    }, argument.toOpaque())
  unsafe pthread_sigmask(SIG_SETMASK, &before, nil)
  if result != 0 { unsafe argument.release() }
  return result == 0 ? thread : nil
}

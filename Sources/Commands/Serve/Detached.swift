// Starts the nodes and edges of `marquee cluster` and `marquee host`.

import Glibc
import LocalSystem

/// A process of its own session, which outlives this one.
enum Detached {
  /// Starts it with standard input empty and both outputs appended to a log.
  /// - Returns: its process id.
  static func start(_ words: [String], log: String) throws(FileFailure) -> pid_t {
    var actions = unsafe posix_spawn_file_actions_t()
    unsafe posix_spawn_file_actions_init(&actions)
    defer { unsafe posix_spawn_file_actions_destroy(&actions) }
    unsafe posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0)
    unsafe posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, log, O_WRONLY | O_CREAT | O_APPEND, 0o644)
    unsafe posix_spawn_file_actions_adddup2(&actions, STDOUT_FILENO, STDERR_FILENO)
    var attributes = posix_spawnattr_t()
    unsafe posix_spawnattr_init(&attributes)
    defer { unsafe posix_spawnattr_destroy(&attributes) }
    let newSession: Int16 = 0x80  // POSIX_SPAWN_SETSID, which the C library hides without _GNU_SOURCE
    unsafe posix_spawnattr_setflags(&attributes, newSession | Int16(POSIX_SPAWN_SETSIGMASK))
    var held = ReloadSignal.set
    unsafe posix_spawnattr_setsigmask(&attributes, &held)

    let inherited = (try? Files.text("/proc/self/environ"))?.split(separator: "\0").map(String.init) ?? []
    let setting = "\(LogRotation.variable)="
    let environment = inherited.filter { !$0.hasPrefix(setting) } + [setting + Files.absolute(log)]
    let argv = unsafe cStrings(words)
    let envp = unsafe cStrings(environment)
    defer {
      for index in 0..<words.count { unsafe free(argv[index]) }
      for index in 0..<environment.count { unsafe free(envp[index]) }
    }
    var pid = pid_t()
    let number = unsafe posix_spawn(&pid, words[0], &actions, &attributes, argv, envp)
    guard number == 0 else { throw FileFailure(words[0], "posix_spawn", number) }
    // Linux resumes the parent a moment before the child stops showing the parent's command line.
    let own = try Files.read("/proc/self/cmdline")
    while (try? Files.read("/proc/\(pid)/cmdline")) == own { sched_yield() }
    return pid
  }

  /// Copies for a C call, nil at the end; the caller frees them.
  private static func cStrings(_ words: [String]) -> [UnsafeMutablePointer<CChar>?] {
    var copies = unsafe words.map { unsafe strdup($0) }
    unsafe copies.append(nil)
    return unsafe copies
  }

  /// Takes the exit status of a child that has ended, so that it leaves no zombie; nothing for others.
  static func reap(_ pid: pid_t) {
    var status: Int32 = 0
    unsafe waitpid(pid, &status, WNOHANG)
  }
}

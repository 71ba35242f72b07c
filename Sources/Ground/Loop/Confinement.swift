// How a process gives up most of what its user may do before it becomes another program: what takes the program over
// can then do little with it. Landlock restricts its files, and a seccomp filter denies it sockets. A restriction that
// the kernel lacks is left out.

import CUV
import Glibc
import World

public enum Confinement {
  /// Whether this machine's kernel has both Landlock and seccomp filters.
  public static let isPossible = {
    let rules = cuv_rules()
    if rules >= 0 { close(rules) }
    return rules >= 0 && cuv_can_filter_calls() != 0
  }()

  /// Replaces this process with a confined program.
  /// - Parameter words: the program's absolute path and its arguments.
  /// - Returns: why it could not, as an errno.
  public static func become(_ words: [String], in sandbox: ProcessSandbox) -> Int32 {
    -withRules(of: sandbox) { rules in
      let result = cuv_confine(rules)
      if result < 0 { return result }
      let arguments = unsafe words.map { unsafe strdup($0) } + [nil]
      unsafe execv(words[0], arguments)
      return -errno
    }
  }

  /// - Parameter body: is given Landlock's rule set, which is negative on a kernel without Landlock.
  /// - Returns: its result, or a negative errno.
  static func withRules(of sandbox: ProcessSandbox, _ body: (Int32) -> Int32) -> Int32 {
    let rules = cuv_rules()
    guard rules >= 0 else { return rules == -ENOSYS ? body(rules) : rules }
    defer { close(rules) }
    for (paths, mayWrite) in [(sandbox.reading, Int32(0)), (sandbox.writing, 1)] {
      for path in paths {
        let result = unsafe cuv_allow(rules, path, mayWrite)
        if result < 0 { return result }
      }
    }
    return body(rules)
  }
}

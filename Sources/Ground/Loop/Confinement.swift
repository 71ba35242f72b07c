// How a process gives up most of what its user may do before it becomes another program: what takes the program over
// can then do little with it. Landlock restricts its files, and a seccomp filter denies it sockets.

import CUV
import Glibc

public enum Confinement {
  /// Whether this machine's kernel has both Landlock and seccomp filters.
  public static let isPossible = {
    let rules = cuv_rules()
    if rules >= 0 { close(rules) }
    return rules >= 0 && cuv_can_filter_calls() != 0
  }()

  /// Becomes another program, which ends with this process's parent, opens no connection, and uses no files but these.
  /// A restriction that the kernel lacks is left out.
  /// - Parameters:
  ///   - words: the program's absolute path and its arguments.
  ///   - reading: files and folders that it may read and run, in whole.
  ///   - writing: folders in which it may do all.
  /// - Returns: why it could not, as an errno.
  public static func become(_ words: [String], reading: [String], writing: [String]) -> Int32 {
    let rules = cuv_rules()
    if rules >= 0 {
      for (paths, mayWrite) in [(reading, Int32(0)), (writing, 1)] {
        for path in paths {
          let result = unsafe cuv_allow(rules, path, mayWrite)
          if result < 0 { return -result }
        }
      }
    }
    let result = cuv_confine(rules)
    if result < 0 { return -result }
    let arguments = unsafe words.map { unsafe strdup($0) } + [nil]
    unsafe execv(words[0], arguments)
    return errno
  }
}

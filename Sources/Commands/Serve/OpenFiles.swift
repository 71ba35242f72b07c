// How many descriptors the process may have open. A shell's usual soft limit is 1,024, fewer than the connections that
// a node admits, so it is raised as far as the hard limit allows. Where that is too low still, fewer connections are
// admitted: beyond the limit not only `accept` fails, but storage too.

import Base
import Glibc
import Node

public enum OpenFiles {
  private static let maxDescriptors = 65_536

  /// Raises the soft limit.
  /// - Returns: the configuration with no more connections than there may be descriptors for.
  static func fit(_ configuration: Configuration, log: Logger) -> Configuration {
    var configuration = configuration
    configuration.limits = configuration.wantedLimits
    guard let allowed = raiseLimit(to: max(configuration.limits.descriptors, maxDescriptors)) else {
      return configuration
    }
    var fitted = configuration
    fitted.limits.fit(descriptors: allowed)
    if fitted != configuration {
      log.warning(
        "the open file limit is too low, so connection limits were reduced: raise ulimit -Hn",
        [
          "allowed": "\(allowed)", "wanted": "\(configuration.limits.descriptors)",
          "cql_connections": "\(fitted.limits.cqlConnections)", "http_connections": "\(fitted.limits.httpConnections)",
        ])
    }
    fitted.limits.useSpare(descriptors: allowed)
    return fitted
  }

  /// - Returns: how many descriptors there may be now; nil if that cannot be known.
  public static func raiseLimit(to wanted: Int) -> Int? {
    let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
    var limit = rlimit()
    guard unsafe getrlimit(resource, &limit) == 0 else { return nil }
    let before = limit.rlim_cur
    limit.rlim_cur = max(before, min(limit.rlim_max, rlim_t(wanted)))
    if limit.rlim_cur > before, unsafe setrlimit(resource, &limit) != 0 { limit.rlim_cur = before }
    return Int(clamping: limit.rlim_cur)
  }
}

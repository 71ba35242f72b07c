// The commit comes from the linked binary, so that a new commit recompiles no module.

import Base
import CCommit

extension Release {
  public static var commit: String { unsafe String(cString: marquee_commit()) }
}

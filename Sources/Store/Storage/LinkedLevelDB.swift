// The LevelDB that is linked into this binary. The shim replaces parts of it, which depends on its private layouts.

import CLevelDB

public enum LinkedLevelDB {
  public static var version: String { unsafe String(cString: mq_leveldb_version()) }

  /// Names a layout that differs from the shim's copy, or a replacement that is not in effect.
  public static var problem: String? {
    guard let text = unsafe mq_leveldb_self_check() else { return nil }
    return unsafe String(cString: text)
  }
}

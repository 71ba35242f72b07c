// A check that finds nothing in a broken core is no check: each test of one corrupts a state and reads what is found.

import Base

/// What a core says of itself after a change that no event makes; nil where it finds nothing.
public func corrupted<Value: Core>(_ core: Value, _ corrupt: (inout Value) -> Void) -> String? {
  var core = core
  corrupt(&core)
  do throws(BrokenInvariant) { try core.checkInvariants() } catch { return error.description }
  return nil
}

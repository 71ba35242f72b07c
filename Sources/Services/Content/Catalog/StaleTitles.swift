// The titles that a node has to read again. The latest come first, so that an edit does not wait behind an import.

import Titles

struct StaleTitles {
  /// It may repeat an ID, and hold some that are not stale any more.
  private var stack: [String] = []
  private var members = ShardedDictionary<Bool>()

  mutating func insert(_ id: String) {
    members[id] = true
    if stack.last != id { stack.append(id) }
  }

  mutating func remove(_ id: String) { members[id] = nil }

  /// They stay stale until they are removed. Empty only if none is stale.
  mutating func latest(_ limit: Int) -> [String] {
    var found: Set<String> = []
    while found.count < limit, let id = stack.popLast() {
      if members[id] != nil { found.insert(id) }
    }
    let ids = found.sorted()
    stack += ids
    return ids
  }
}

// Keeps a few accounts' viewings out of the recommender, which would show them to everybody.

import Base
import Titles

/// What one profile has made of one title.
struct Liking: Equatable, Sendable {
  /// 0 to 1.
  var weight: Float = 0
  /// False if it was only rated.
  var isWatched = false
  /// When it was last watched, since 1970; 0 for none.
  var seconds: UInt32 = 0
}

struct Audience: Sendable {
  /// By profile, then by the title's number on the shelf.
  let likings: [UUID: [Int32: Liking]]
  /// By profile. One that is missing, as in a history that was written by CQL, counts as an account of its own.
  let accounts: [UUID: UUID]

  /// The titles that enough accounts have watched.
  var sharedTitles: Set<Int32> {
    var watchers: [Int32: Set<UUID>] = [:]
    for (profileID, titles) in likings {
      for (title, liking) in titles where liking.isWatched && (watchers[title]?.count ?? 0) < ViewingRule.minAccounts {
        watchers[title, default: []].insert(accounts[profileID] ?? profileID)
      }
    }
    return Set(watchers.filter { $1.count == ViewingRule.minAccounts }.keys)
  }
}

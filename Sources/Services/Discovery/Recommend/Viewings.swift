// What a recommender learns from: who watched which title, and how much that says. Profiles leave no trace in what is
// learnt but through sums over all of them.

import Base

/// Who watched what, collected in any order.
public struct Viewings: Sendable {
  private struct Entry {
    var profile: UInt32
    var title: UInt32
    var weight: Float
    var seconds: UInt32
  }
  private var profiles: [UUID: UInt32] = [:]
  private var titles: [String: UInt32] = [:]
  private var entries: [Entry] = []

  public init() {}

  /// Notes a viewing. Of several of one title by one profile the one that says most counts.
  /// - Parameters:
  ///   - weight: what it says of the viewer's liking: 1 for a title seen to its end, less for one left early. What is
  ///     not above 0 says nothing and is left out.
  ///   - seconds: when it was watched, since 1970; 0 if that is unknown.
  public mutating func add(profile: UUID, title: String, weight: Float = 1, seconds: UInt32 = 0) {
    guard weight > 0, weight.isFinite else { return }
    let row = profiles[profile] ?? UInt32(profiles.count)
    if row == profiles.count { profiles[profile] = row }
    let column = titles[title] ?? UInt32(titles.count)
    if column == titles.count { titles[title] = column }
    entries.append(Entry(profile: row, title: column, weight: weight, seconds: seconds))
  }

  /// All of it in one order, whatever the order it came in: titles by their ids' bytes, profiles by their ids.
  func matrix() -> ViewingMatrix {
    let names = titles.keys.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    var columns = [UInt64](repeating: 0, count: names.count)
    for (place, name) in names.enumerated() { columns[Int(titles[name] ?? 0)] = UInt64(place) }
    var rows = [UInt64](repeating: 0, count: profiles.count)
    for (place, profile) in profiles.keys.sorted().enumerated() { rows[Int(profiles[profile] ?? 0)] = UInt64(place) }

    var sorted = entries.map { entry in
      (place: rows[Int(entry.profile)] << 32 | columns[Int(entry.title)], weight: entry.weight, seconds: entry.seconds)
    }
    sorted.sort { $0.place == $1.place ? ($0.weight, $0.seconds) > ($1.weight, $1.seconds) : $0.place < $1.place }
    var watched = SparseRows(columnCount: names.count)
    var times: [UInt32] = []
    var last: UInt64?
    for (place, weight, seconds) in sorted where place != last {
      if let last, last >> 32 != place >> 32 { watched.endRow() }
      watched.append(weight, at: Int(place & 0xFFFF_FFFF))
      times.append(seconds)
      last = place
    }
    if last != nil { watched.endRow() }
    return ViewingMatrix(titles: names, watched: watched, seconds: times)
  }
}

/// A row for each profile, a column for each title.
struct ViewingMatrix {
  /// Ids, in the order of their bytes.
  let titles: [String]
  let watched: SparseRows
  /// For each of its values, as in `Viewings.add`.
  let seconds: [UInt32]

  /// For each title the weights of all who watched it.
  var popularity: [Float] {
    var sums = [Float](repeating: 0, count: titles.count)
    for (column, weight) in zip(watched.columns, watched.values) { sums[Int(column)] += weight }
    return sums
  }
}

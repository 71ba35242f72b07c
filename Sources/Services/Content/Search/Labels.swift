// Genres and languages: a few names that many documents share. Most documents also share their whole set of them with
// others, so each has the number of its set, and counting or filtering looks at a set once, not at each document's.

/// For each document a short list of labels.
struct Labels: Equatable, Sendable {
  /// By number.
  var names: [String] = []
  /// Where each set begins in `values`, and the end of the last.
  var starts: [UInt32] = [0]
  /// Labels by their numbers.
  var values: [UInt16] = []
  /// The set of each document.
  var sets: [UInt16] = []

  var setCount: Int { starts.count - 1 }
  var byteCount: Int {
    starts.count * 4 + (values.count + sets.count) * 2 + names.reduce(0) { $0 + $1.utf8.count + 16 }
  }

  subscript(set: Int) -> ArraySlice<UInt16> { values[Int(starts[set])..<Int(starts[set + 1])] }

  /// The names at a document.
  func names(at document: Int) -> [String] { self[Int(sets[document])].map { names[Int($0)] } }

  /// For each set whether it has a label of each list, in any case of letters.
  func sets(holdingOneOfEach lists: [[String]]) -> [Bool] {
    let meant = lists.map { list in
      let wanted = list.map { $0.lowercased() }
      return names.map { wanted.contains($0.lowercased()) }
    }
    return (0..<setCount).map { set in meant.allSatisfy { isMeant in self[set].contains { isMeant[Int($0)] } } }
  }

  /// Adds up how many documents have which label, given how many have which set.
  func add(_ counts: [Int], to total: inout [String: Int]) {
    var sums = [Int](repeating: 0, count: names.count)
    for (set, count) in counts.enumerated() where count > 0 {
      for value in self[set] { sums[Int(value)] += count }
    }
    for (name, sum) in zip(names, sums) where sum > 0 { total[name, default: 0] += sum }
  }
}

/// Numbers labels and sets as documents come.
struct LabelsBuilder {
  private var labels = Labels()
  private var numbers: [String: UInt16] = [:]
  private var sets: [[UInt16]: UInt16] = [:]

  /// The next document's. There are no more than 65,536 documents, so sets cannot run out of numbers.
  mutating func append(_ names: [String]) {
    var values: [UInt16] = []
    for name in names {
      guard let number = number(of: name), !values.contains(number) else { continue }
      values.append(number)
    }
    let set = sets[values] ?? UInt16(labels.setCount)
    if set == labels.setCount {
      sets[values] = set
      labels.values += values
      labels.starts.append(UInt32(labels.values.count))
    }
    labels.sets.append(set)
  }

  /// Nil when there are too many: who invents labels for each title finds only the first ones.
  private mutating func number(of name: String) -> UInt16? {
    if let known = numbers[name] { return known }
    guard let next = UInt16(exactly: labels.names.count) else { return nil }
    labels.names.append(name)
    numbers[name] = next
    return next
  }

  consuming func finish() -> Labels { labels }
}

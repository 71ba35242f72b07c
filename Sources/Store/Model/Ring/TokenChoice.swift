// Which tokens nodes are given, so that each holds its share of the rows; which of its ranges are its own alone counts
// besides, for keyspaces with one copy. Drawn tokens would give some nodes twice what others have.

import Base

extension TokenRing {
  /// The tokens that members get who begin a cluster: in each datacenter at equal distances, in turn.
  public static func spread(_ members: [Member]) -> [Member] {
    let datacenters = Dictionary(grouping: members, by: \.datacenter).sorted { $0.key < $1.key }.map(\.value)
    return datacenters.enumerated().flatMap { index, members in
      spread(members, offset: Double(index) / Double(datacenters.count))
    }
  }

  /// - Parameter offset: in parts of a distance, so that no two datacenters have the same tokens.
  private static func spread(_ members: [Member], offset: Double) -> [Member] {
    // Neighbours stand on different racks, where there are several.
    let racks = Dictionary(grouping: members, by: \.rack)
    let places = racks.sorted { $0.key < $1.key }.flatMap { _, members in
      members.sorted { $0.hostID < $1.hostID }.enumerated().map { (turn: $0, member: $1) }
    }
    var members = places.sorted { ($0.turn, $0.member.rack) < ($1.turn, $1.member.rack) }.map(\.member)
    var turns: [(at: Double, member: Int)] = []
    for (index, member) in members.enumerated() {
      let phase = (Double(index) + 0.5) / Double(members.count)
      for turn in member.tokens.indices { turns.append(((Double(turn) + phase) / Double(member.tokens.count), index)) }
      members[index].tokens = []
    }
    for (place, turn) in turns.sorted(by: { $0 < $1 }).enumerated() {
      members[turn.member].tokens.append(Shares.token(at: (Double(place) + offset) / Double(turns.count)))
    }
    return members
  }

  /// The tokens of a node that comes to these members, as many as it has: it takes from those of its datacenter what
  /// makes their shares even.
  public func tokens(for newcomer: Member) -> [Token] {
    let others = members.filter { $0.datacenter == newcomer.datacenter }
    guard !others.isEmpty else { return Self.spread([newcomer])[0].tokens }
    var shares = Shares(others + [newcomer])
    for _ in newcomer.tokens { shares.cut() }
    return shares.newest
  }
}

/// What each member of a datacenter holds while the last of them is given its tokens, in parts of the whole ring.
private struct Shares {
  /// As most keyspaces ask for.
  private static let copies = 3
  /// Ranges that are looked at for each token: those of the fullest members.
  private static let candidates = 16
  /// How much of each is tried, in parts of an even range.
  private static let cuts = [0.5, 0.75, 1, 1.5]

  private typealias Place = (at: Double, owner: Int)
  private var places: [Place]
  /// Copies of one range stand in different groups: racks where there are enough, else nodes.
  private let groups: [Int]
  private let groupCount: Int
  /// What each is to have in the end: as first replica, and as one of `copies`.
  private let aims: (first: [Double], copies: [Double])
  private let newcomer: Int
  private let evenRange: Double

  init(_ members: [Member]) {
    let racks = Set(members.map(\.rack)).sorted()
    let hasRacks = racks.count >= Self.copies
    groups = members.enumerated().map { hasRacks ? racks.firstIndex(of: $1.rack) ?? 0 : $0 }
    groupCount = hasRacks ? racks.count : members.count
    let count = Double(members.reduce(0) { $0 + $1.tokens.count })
    let groups = groups
    let inGroup = members.indices.map { member in
      members.indices.filter { groups[$0] == groups[member] }.reduce(0) { $0 + members[$1].tokens.count }
    }
    let copiesInGroup = Double(min(Self.copies, groupCount)) / Double(groupCount)
    aims = (
      members.map { Double($0.tokens.count) / count },
      zip(members, inGroup).map { copiesInGroup * Double($0.tokens.count) / Double($1) }
    )
    evenRange = 1 / count
    newcomer = members.count - 1
    places = members.dropLast().enumerated().flatMap { owner, member in
      member.tokens.map { (Self.place(of: $0), owner) }
    }
    places.sort { $0 < $1 }
  }

  /// From 0 to 1.
  private static func place(of token: Token) -> Double { (Double(token) - Double(Token.min)) / 0x1p64 }

  static func token(at place: Double) -> Token {
    let token = Token(exactly: (place * 0x1p64 - 0x1p63).rounded()) ?? .max
    return token == .min ? .max : token
  }

  var newest: [Token] { places.filter { $0.owner == newcomer }.map { Self.token(at: $0.at) } }

  /// Gives the newcomer one token more, where that leaves the shares most even.
  mutating func cut() {
    let held = self.held(places)
    let fullness = groups.indices.map { held.first[$0] / aims.first[$0] + held.copies[$0] / aims.copies[$0] }
    let ranges = places.indices.filter { places[$0].owner != newcomer && length($0) > evenRange / 2 }
    let fullest = ranges.sorted { (fullness[places[$0].owner], $1) > (fullness[places[$1].owner], $0) }
    var best: (unevenness: Double, places: [Place])?
    for range in fullest.isEmpty ? [longest] : Array(fullest.prefix(Self.candidates)) {
      for part in Self.cuts {
        let begin = places[range].at - length(range)
        let at = begin + min(part * evenRange, length(range) * 0.6)
        var places = places
        places.insert((at < 0 ? at + 1 : at, newcomer), at: at < 0 ? places.endIndex : range)
        let unevenness = unevenness(places)
        if unevenness < best?.unevenness ?? .infinity { best = (unevenness, places) }
      }
    }
    if let best { places = best.places }
  }

  private var longest: Int { places.indices.max { length($0) < length($1) } ?? 0 }

  /// How long the range is that ends at a place.
  private func length(_ range: Int) -> Double {
    range == 0 ? places[0].at + 1 - places[places.count - 1].at : places[range].at - places[range - 1].at
  }

  private func unevenness(_ places: [Place]) -> Double {
    let held = held(places)
    // The newcomer has as much of its share as it has tokens.
    let progress = Double(places.count { $0.owner == newcomer }) * evenRange / aims.first[newcomer]
    return groups.indices.reduce(0) { sum, owner in
      let due = owner == newcomer ? progress : 1
      let first = held.first[owner] - aims.first[owner] * due
      let copies = held.copies[owner] - aims.copies[owner] * due
      return sum + 4 * first * first + copies * copies
    }
  }

  /// What each member holds as first replica, and as one of `copies`.
  private func held(_ places: [Place]) -> (first: [Double], copies: [Double]) {
    var first = [Double](repeating: 0, count: groups.count)
    var copies = first
    let wanted = min(Self.copies, groupCount)
    var chosen: [Int] = []
    for (index, place) in places.enumerated() {
      let length = place.at - (index == 0 ? places[places.count - 1].at - 1 : places[index - 1].at)
      first[place.owner] += length
      chosen.removeAll(keepingCapacity: true)
      var next = index
      while chosen.count < wanted, next < index + places.count {
        let owner = places[next % places.count].owner
        next += 1
        guard !chosen.contains(groups[owner]) else { continue }
        chosen.append(groups[owner])
        copies[owner] += length
      }
    }
    return (first, copies)
  }
}

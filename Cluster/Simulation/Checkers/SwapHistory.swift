// Values that are only ever changed by who names the one before (`UPDATE ... IF value = ?`). Each is written once, so
// the last one names the whole chain that led to it; and that chain must agree with the clients' clock: whoever began
// after another had ended stands behind it. That is linearizability, for such histories, at the cost of a sort.

/// By key; nil is a key without a value.
public struct SwapHistory {
  private struct Swap {
    var from: Int64?
    var span: Span
    var isApplied: Bool
  }
  private struct Look {
    var value: Int64?
    var span: Span
  }

  private var swaps: [Int32: [Int64: Swap]] = [:]
  private var looks: [Int32: [Look]] = [:]

  public init() {}

  public var keys: [Int32] { swaps.keys.sorted() }
  public var count: Int { swaps.values.reduce(0) { $0 + $1.count } }

  /// - Parameters:
  ///   - value: no other swap writes it.
  ///   - isApplied: false where nobody has said what became of it.
  public mutating func swapped(_ key: Int32, from old: Int64?, to value: Int64, _ span: Span, isApplied: Bool) {
    swaps[key, default: [:]][value] = Swap(from: old, span: span, isApplied: isApplied)
  }

  public mutating func saw(_ key: Int32, _ value: Int64?, _ span: Span) {
    looks[key, default: []].append(Look(value: value, span: span))
  }

  /// What does not fit together.
  /// - Parameter last: the value that is there in the end.
  public func problems(_ key: Int32, last: Int64?) -> [String] {
    var chain: [Int64] = []
    var at = last
    while let value = at {
      guard let swap = swaps[key]?[value], chain.count < count else {
        return ["key \(key) holds \(value), which nobody wrote"]
      }
      chain.append(value)
      at = swap.from
    }
    let places = Dictionary(uniqueKeysWithValues: chain.reversed().enumerated().map { ($1, $0 + 1) })
    var problems: [String] = []
    var events: [(span: Span, place: Int, what: String)] = []
    for (value, swap) in (swaps[key] ?? [:]).sorted(by: { $0.key < $1.key }) {
      guard let place = places[value] else {
        if swap.isApplied { problems.append("key \(key): \(value) was acknowledged and is not in the chain") }
        continue
      }
      var span = swap.span
      if !swap.isApplied { span.ended = .max }
      events.append((span, 2 * place, "the change to \(value)"))
    }
    for look in looks[key] ?? [] {
      let place = look.value.map { places[$0] } ?? 0
      guard let place else {
        problems.append("key \(key): \(look.value ?? 0) was read and is not in the chain")
        continue
      }
      events.append((look.span, 2 * place + 1, "a read of \(look.value.map(String.init) ?? "nothing")"))
    }
    return problems + disorder(events).map { "key \(key): \($0)" }
  }

  /// Whoever has ended before another began must not stand behind it.
  private func disorder(_ events: [(span: Span, place: Int, what: String)]) -> [String] {
    let byEnd = events.sorted { $0.span.ended < $1.span.ended }
    var ended = 0
    var furthest: (place: Int, what: String)?
    var problems: [String] = []
    for event in events.sorted(by: { $0.span.began < $1.span.began }) {
      while ended < byEnd.count, byEnd[ended].span.ended < event.span.began {
        if byEnd[ended].place > furthest?.place ?? -1 { furthest = (byEnd[ended].place, byEnd[ended].what) }
        ended += 1
      }
      if let furthest, furthest.place > event.place { problems.append("\(event.what) came after \(furthest.what)") }
    }
    return problems
  }
}

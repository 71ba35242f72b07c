/// The room of an array that was filled and emptied, for the next one of its kind: each event of a core fills one.
struct SpareArray<Element> {
  private var room: [Element] = []

  /// Empty.
  mutating func take() -> [Element] {
    var taken: [Element] = []
    swap(&taken, &room)
    return taken
  }

  /// - Parameter used: nobody else holds it.
  mutating func giveBack(_ used: consuming [Element]) {
    used.removeAll(keepingCapacity: true)
    room = used
  }
}

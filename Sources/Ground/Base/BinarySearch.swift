// Binary search, which the standard library lacks.

extension RandomAccessCollection where Index == Int {
  /// The index of the first element that is not `isBefore`, in a collection that has all those first.
  @inlinable
  public func partitionPoint(isBefore: (Element) -> Bool) -> Int {
    var low = startIndex
    var high = endIndex
    while low < high {
      let middle = (low + high) / 2
      if isBefore(self[middle]) { low = middle + 1 } else { high = middle }
    }
    return low
  }
}

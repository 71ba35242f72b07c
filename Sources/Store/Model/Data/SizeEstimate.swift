/// About how many partitions of a table lie in a range of tokens, and how large they are: by this, clients cut a scan
/// into even parts (Cassandra's system.size_estimates).
public struct SizeEstimate: Equatable, Sendable {
  public var partitions: Int64
  public var meanPartitionBytes: Int64

  public init(partitions: Int64, meanPartitionBytes: Int64) {
    self.partitions = partitions
    self.meanPartitionBytes = meanPartitionBytes
  }
}

// What a workload is, and the list of them all. Each has a file of its own with its tables, its history and what it
// holds that history against; whoever runs workloads (the simulator, `marquee twin`, a test) takes them from the list
// by name. The habit is FoundationDB's: fdbserver/workloads/Cycle.cpp.

import Checkers

/// One kind of load with its own promises. Its clients share one object and one loop.
protocol Workload: AnyObject {
  /// As the command line has it.
  static var name: String { get }
  /// One simulated run in so many has it; the rest of them would learn little for what it costs. 0: it is not drawn.
  static var oneRunIn: Int { get }
  init(_ runner: WorkloadRunner)
  /// Makes what the load needs, before anything breaks.
  /// - Returns: whether that was done.
  func setUp(_ client: WorkloadClient) async -> Bool
  /// One request (or one paged read) of one client, while the cluster is broken.
  func step(_ client: WorkloadClient) async
  /// Once all is healed: everything is read and held against the promises.
  func check(_ client: WorkloadClient) async
  /// The cluster suffered what may weaken a promise.
  /// - Parameter time: nanoseconds of the clients' clock.
  func suffered(_ damage: Damage, at time: Int64)
  /// Whether its promises hold where nodes' clocks are far apart.
  var bearsClockJumps: Bool { get }
  /// What was done, in numbers for the run's report.
  var figures: [(name: String, count: Int)] { get }
  /// Tables and partition keys whose replicas must hold the same bytes in the end.
  var partitions: [WorkloadPartition] { get }
}

/// Every workload. A new one is named here and nowhere else.
var workloadTypes: [any Workload.Type] {
  [
    RegisterWorkload.self, RowsWorkload.self, SetWorkload.self, BatchWorkload.self, PositionWorkload.self,
    EncodeWorkload.self, SchemaWorkload.self, SwapWorkload.self, LeaseWorkload.self,
    StreamWorkload.self, EndWorkload.self, CatalogWorkload.self, HomeWorkload.self, BillingWorkload.self,
    PurgeWorkload.self, BackupWorkload.self, IndexWorkload.self, CounterWorkload.self, HotRowWorkload.self,
  ]
}

extension Workload {
  static var oneRunIn: Int { 1 }
  var partitions: [WorkloadPartition] { [] }
}

public struct WorkloadPartition: Equatable, Sendable {
  public var table: String
  /// As it is hashed.
  public var key: [UInt8]
}

/// A workload over tables of its own, whose history is that of single cells.
protocol CellWorkload: Workload {
  /// Statements that make its tables.
  var schema: [String] { get }
  var history: CellHistory { get set }
}

extension CellWorkload {
  func setUp(_ client: WorkloadClient) async -> Bool { await client.make(schema) }
  func suffered(_ damage: Damage, at time: Int64) { history.suffered(damage, at: time) }
  var bearsClockJumps: Bool { true }
  var figures: [(name: String, count: Int)] { [(Self.name, history.keys.count)] }
}

import Base
import Ring
import Testing

@testable import Data

@Suite struct SchemaChangeTests {
  static let columns = [
    Column(name: "p", type: .uuid, kind: .partitionKey, id: 0),
    Column(name: "c", type: .timestamp, kind: .clustering, id: 1, isDescending: true),
    Column(name: "v", type: .map(.text, .frozen(.list(.int))), kind: .regular, id: 2),
  ]

  static func create(_ number: Int, in keyspace: String = "k") -> SchemaChange {
    SchemaChange(
      keyspace: keyspace, table: "t\(number)",
      .createTable(id: UUID(random: 5, UInt64(number)), columns: columns, options: TableOptions()))
  }

  static func alter(_ alteration: TableAlteration, isConditional: Bool = false) -> SchemaChange {
    SchemaChange(keyspace: "k", table: "t0", isConditional: isConditional, .alterTable(alteration))
  }

  static func added(_ name: String, _ type: CQLType = .int, _ kind: ColumnKind = .regular) -> TableAlteration {
    .addColumns([Column(name: name, type: type, kind: kind, id: 0)], ifNotExists: false)
  }

  static let makeKeyspace = SchemaChange(
    keyspace: "k", .createKeyspace(.simple(3), durableWrites: true), newSecret: [1, 2, 3])

  static let options: TableOptionsChange = {
    var options = TableOptionsChange()
    options.comment = "new"
    options.gcGraceSeconds = 0
    options.others = ["caching": "{}", "cdc": ""]
    return options
  }()

  /// One of each kind, in an order in which all apply.
  static let everyKind: [SchemaChange] = [
    makeKeyspace,
    SchemaChange(
      keyspace: "k",
      .alterKeyspace(.networkTopology(factors: ["a": 2], common: 1, datacenters: ["a", "b"]), durableWrites: false)),
    SchemaChange(
      keyspace: "k", .alterKeyspace(.networkTopology(factors: [:], common: nil, datacenters: ["a"]), durableWrites: nil)
    ),
    SchemaChange(keyspace: "k", .alterKeyspace(.simple(factor: 2), durableWrites: nil)),
    SchemaChange(keyspace: "k", .alterKeyspace(.unchanged, durableWrites: true)),
    create(0),
    alter(added("w", .frozen(.tuple([.int, .text])), .static)),
    alter(.dropColumns(["v"], timestampMicroseconds: -7, ifExists: false), isConditional: true),
    alter(.renameColumns([.init(from: "p", to: "q")], ifExists: true)),
    alter(.setOptions(options)),
    SchemaChange(keyspace: "k", table: "t0", .truncateTable),
    SchemaChange(keyspace: "k", table: "t0", isConditional: true, .dropTable),
    SchemaChange(keyspace: "k", .dropKeyspace),
  ]

  static func encode(_ change: SchemaChange) -> [UInt8] {
    var writer = ByteWriter()
    change.encode(to: &writer)
    return writer.take()
  }

  static func decode(_ bytes: [UInt8]) throws(DecodeError) -> SchemaChange {
    try bytes.withReader { (reader: inout ByteReader) throws(DecodeError) in try SchemaChange(from: &reader) }
  }

  static func cluster(_ changes: [SchemaChange]) throws -> ClusterMetadata {
    try changes.reduce(.empty) { try $0.applying($1) }
  }

  @Test(arguments: everyKind)
  func survivesAsBytes(change: SchemaChange) throws {
    let bytes = Self.encode(change)
    #expect(try Self.decode(bytes) == change)
    for length in 0..<bytes.count {
      #expect(throws: DecodeError.self) { try Self.decode(Array(bytes[..<length])) }
    }
  }

  @Test func damagedBytesNeverTrap() throws {
    var random = SeededGenerator(seed: 31)
    for change in Self.everyKind {
      for _ in 0..<300 {
        var bytes = Self.encode(change)
        bytes[random.below(bytes.count)] = UInt8(random.below(256))
        guard let damaged = try? Self.decode(bytes) else { continue }
        _ = try? Self.cluster([Self.makeKeyspace, Self.create(0), damaged])
      }
    }
  }

  @Test func everyKindIsOneEpoch() throws {
    var cluster = ClusterMetadata.empty
    for change in Self.everyKind {
      let next = try cluster.applying(change)
      #expect(next.epoch == cluster.epoch + 1)
      #expect(next.secret.bytes == [1, 2, 3])
      #expect(try ClusterMetadata(encoded: next.encoded).encoded == next.encoded)
      cluster = next
    }
    #expect(cluster.schema.keyspaces.isEmpty && cluster.schema.tablesByID.isEmpty)
  }

  @Test func onlyWhatDiffersIsReadAgain() throws {
    let known = try Self.cluster([Self.makeKeyspace, Self.create(0), Self.create(1)])
    let next = try known.applying(Self.alter(Self.added("w")))
    let read = try ClusterMetadata(encoded: next.encoded, known: known)
    #expect(read.encoded == next.encoded)
    #expect(read.schema.table("k", "t1") === known.schema.table("k", "t1"))
    #expect(read.schema.table("k", "t0")?.column(named: "w") != nil)
  }

  // MARK: - Dropped columns

  static func drop(_ name: String, at timestamp: Int64?) -> SchemaChange {
    alter(.dropColumns([name], timestampMicroseconds: timestamp, ifExists: false))
  }

  @Test func aColumnThatComesBackKeepsItsID() throws {
    let dropped = try Self.cluster([Self.makeKeyspace, Self.create(0), Self.drop("v", at: 5)])
    #expect(
      dropped.schema.table("k", "t0")?.droppedColumns == [DroppedColumn(Self.columns[2], timestampMicroseconds: 5)])
    let type = Self.columns[2].type
    let back = try dropped.applying(Self.alter(Self.added("v", type))).applying(Self.alter(Self.added("w")))
    #expect(back.schema.table("k", "t0")?.column(named: "v")?.id == 2)
    #expect(back.schema.table("k", "t0")?.column(named: "w")?.id == 3)
    #expect(try ClusterMetadata(encoded: back.encoded).schema.table("k", "t0")?.droppedColumns.count == 1)
  }

  /// Nodes of before dropped columns were kept wrote these.
  @Test func olderRecordsAreRead() throws {
    var old = ByteWriter()
    old.uint8(1)
    for text in ["k", "t0"] { old.lengthPrefixed(text) }
    old.flag(false)
    old.lengthPrefixed([])
    for code in [5, 2] as [UInt8] { old.uint8(code) }
    old.flag(true)
    old.count(1)
    old.lengthPrefixed("v")
    let change = try Self.decode(old.take())
    #expect(change == Self.alter(.dropColumns(["v"], timestampMicroseconds: nil, ifExists: true)))
    let cluster = try Self.cluster([Self.makeKeyspace, Self.create(0), change])
    let table = try #require(cluster.schema.table("k", "t0"))
    #expect(table.droppedColumns.isEmpty && table.hidesCells)
    // Another column, since nothing says what the old one was.
    #expect(try cluster.applying(Self.alter(Self.added("v"))).schema.table("k", "t0")?.column(named: "v")?.id == 3)
    // Version 2 ended a table with its options; version 3 adds the number of its dropped columns, here 0, and to the
    // whole the number of the hosts that hold rows, here 0 too.
    var record = cluster.encoded
    #expect(record.popLast() == 0)
    #expect(record.popLast() == 0)
    record[0] = 2
    #expect(try ClusterMetadata(encoded: record).encoded == cluster.encoded)
  }

  /// As Cassandra 5.0.6 answered `ADD` of the second after a `DROP` of the first.
  @Test(arguments: [
    ("ascii", "text", true), ("text", "ascii", false), ("text", "blob", true), ("int", "blob", false),
    ("smallint", "blob", true), ("bigint", "timestamp", true), ("timestamp", "bigint", true),
    ("timeuuid", "uuid", true), ("uuid", "timeuuid", false), ("int", "bigint", false),
  ])
  func whichScalarsReplaceOneAnother(old: String, new: String, isAllowed: Bool) throws {
    let (old, new) = (try #require(CQLType.scalars[old]), try #require(CQLType.scalars[new]))
    #expect(new.takesValues(of: old) == isAllowed)
    #expect(CQLType.list(new).takesValues(of: .list(old)) == isAllowed)
    #expect(CQLType.frozen(.tuple([new, .int])).takesValues(of: .frozen(.tuple([old]))) == isAllowed)
    #expect(CQLType.map(.int, new).takesValues(of: .map(.int, old)) == isAllowed)
    #expect(CQLType.set(new).takesValues(of: .set(old)) == (old == .ascii && new == .text))
    #expect(!CQLType.vector(new, dimension: 2).takesValues(of: .vector(old, dimension: 2)))
  }

  // MARK: - What others did meanwhile

  @Test func columnsOfTwoClientsGetIDsOfTheirOwn() throws {
    let cluster = try Self.cluster([
      Self.makeKeyspace, Self.create(0), Self.alter(Self.added("a")), Self.alter(Self.added("b", .text)),
    ])
    #expect(cluster.schema.table("k", "t0")?.column(named: "a")?.id == 3)
    #expect(cluster.schema.table("k", "t0")?.column(named: "b")?.id == 4)
  }

  @Test func optionsOfTwoClientsBothStay() throws {
    var time = TableOptionsChange()
    time.defaultTimeToLiveSeconds = 9
    let cluster = try Self.cluster([
      Self.makeKeyspace, Self.create(0), Self.alter(.setOptions(Self.options)), Self.alter(.setOptions(time)),
    ])
    let options = try #require(cluster.schema.table("k", "t0")?.options)
    #expect(options.comment == "new" && options.defaultTimeToLiveSeconds == 9 && options.others == ["caching": "{}"])
  }

  @Test func whatNoLongerAppliesIsAConflictOrNothing() throws {
    let cluster = try Self.cluster([Self.makeKeyspace, Self.create(0)])
    func conflict(_ change: SchemaChange) -> SchemaConflict.Reason? {
      do throws(SchemaConflict) { _ = try cluster.applying(change) } catch { return error.reason }
      return nil
    }
    let missing = SchemaChange(keyspace: "k", table: "gone", .dropTable)
    var sameID = Self.create(0)
    sameID.table = "other"
    let cases: [(SchemaChange, SchemaConflict.Reason)] = [
      (Self.makeKeyspace, .keyspaceExists), (Self.create(0), .tableExists), (missing, .tableMissing),
      (Self.create(1, in: "gone"), .keyspaceMissing), (sameID, .tableIDExists),
      (Self.alter(Self.added("v")), .columnExists), (Self.alter(Self.added("x", .counter)), .countersMixed),
      (Self.alter(.dropColumns(["p"], timestampMicroseconds: nil, ifExists: true)), .columnIsKey),
      (Self.alter(.renameColumns([.init(from: "p", to: "c")], ifExists: true)), .newNameExists),
    ]
    for (change, reason) in cases { #expect(conflict(change) == reason, "\(change)") }
    for var change in [Self.makeKeyspace, Self.create(0), missing] {
      change.isConditional = true
      #expect(try cluster.applying(change) === cluster, "\(change)")
    }
  }

  // MARK: - Cost

  /// Copies that go elsewhere are filled first; until they are read all can stay as it was.
  @Test func copiesOfAKeyspaceWithTablesMoveStepByStep() throws {
    let member = Member(hostID: UUID(high: 1, low: 1), address: "a", datacenter: "d", rack: "r", tokens: [1])
    let full = try Self.cluster([Self.makeKeyspace]).applying(Self.create(0), members: [member])
    func alter(_ factor: Int) -> SchemaChange {
      SchemaChange(keyspace: "k", .alterKeyspace(.simple(factor: factor), durableWrites: nil))
    }
    func hosts(_ change: HostsChange) -> SchemaChange { SchemaChange(keyspace: "", .hosts(change)) }
    let moving = try full.applying(alter(1))
    let transition = try #require(moving.topology.transition)
    #expect(transition.former(of: "k") == .simple(3) && transition.former(of: "l") == nil)
    #expect(try ClusterMetadata(encoded: moving.encoded).topology == moving.topology)
    #expect(throws: SchemaConflict(.membersMove)) { try moving.applying(alter(2)) }
    // Who is to get copies is away: that begins anew.
    let waiting = try moving.applying(hosts(.giveUp(since: transition.since)))
    #expect(waiting.topology.transition == Transition(try #require(transition.respread), since: waiting.epoch))
    // A dead node goes first, or an operator takes it back, or the keyspace is dropped.
    let removed = try moving.applying(hosts(.leave([member.hostID], isLost: true)))
    let takenBack = try moving.applying(alter(3))
    for cluster in [removed, takenBack] {
      #expect(cluster.schema.keyspaces["k"]?.replication == .simple(3))
      #expect(cluster.topology.transition?.respread == nil)
    }
    #expect(try moving.applying(SchemaChange(keyspace: "k", .dropKeyspace)).topology.transition == nil)
    var next = moving
    while let transition = next.topology.transition {
      next = try next.applying(hosts(.proceed(since: transition.latest)))
    }
    #expect(next.schema.keyspaces["k"]?.replication == .simple(1))
    // Without rows there is nothing to move.
    #expect(try Self.cluster([Self.makeKeyspace, alter(1)]).topology.transition == nil)
  }

  @Test func aChangeTouchesWhatItNames() throws {
    let other = SchemaChange(keyspace: "other", .createKeyspace(.simple(1), durableWrites: true))
    let tables = (0..<200).flatMap { [Self.create($0), Self.create($0 + 200, in: "other")] }
    let old = try Self.cluster([Self.makeKeyspace, other] + tables)
    let costs: [(change: SchemaChange, tables: Int)] = [
      (Self.alter(Self.added("a")), 1), (SchemaChange(keyspace: "k", table: "t0", .truncateTable), 1),
      (SchemaChange(keyspace: "k", table: "t0", .dropTable), 1), (Self.create(400), 1),
      (SchemaChange(keyspace: "k", .alterKeyspace(.simple(factor: 1), durableWrites: nil)), 0),
    ]
    for (change, count) in costs {
      let edit = try #require(try old.schema.edit(for: change, incarnation: old.epoch + 1))
      #expect(max(edit.added.count, edit.removed.count) == count, "\(change)")
      let new = try old.applying(change)
      #expect(new.schema.keyspaces["other"] === old.schema.keyspaces["other"])
      let known = Set(old.schema.tables.map(ObjectIdentifier.init))
      #expect(new.schema.tables.count { !known.contains(ObjectIdentifier($0)) } == edit.added.count, "\(change)")
      #expect(Self.encode(change).count < 200)
      let read = try ClusterMetadata(encoded: new.encoded)
      #expect(read.schema.tablesByID.mapValues(\.name) == new.schema.tablesByID.mapValues(\.name), "\(change)")
    }
  }
}

import Testing

@testable import Migration

@Suite struct SliceTests {
  @Test func `slices cover the ring once`() {
    for count in [64, 100, 16_384] {
      let slices = (0..<count).map { TokenSlice($0, of: count) }
      #expect(slices.first?.after == .min)
      #expect(slices.last?.through == .max)
      #expect(zip(slices, slices.dropFirst()).allSatisfy { $0.through == $1.after })
      #expect(slices.allSatisfy { $0.after < $0.through })
    }
  }

  @Test func `larger tables have more slices`() {
    #expect(TokenSlice.count(tableBytes: 0) == 64)
    #expect(TokenSlice.count(tableBytes: 1 << 30) == 128)
    #expect(TokenSlice.count(tableBytes: .max) == 16_384)
  }

  @Test func `what is done is read back`() throws {
    var state = MigrationState(source: "127.0.0.101:9042", target: "127.0.0.1:9042")
    state.begin(nowMicroseconds: 5)
    var slices = SliceSet(count: 66)
    for index in [0, 3, 64, 65] { slices.insert(index) }
    state.tables["k.a"] = TableState(slices: slices, isNew: true)
    state.tables["k.b"] = TableState(slices: slices, isNew: false, limitMicroseconds: 7, hasNewer: true)
    let read = try MigrationState(parsing: state.text)
    #expect(read == state)
    #expect(read.tables["k.a"]?.slices.doneCount == 4)
    #expect(read.tables["k.a"]?.slices.missing.first == 1)
  }

  @Test func `a pass that was ended goes on, the next begins anew`() {
    var state = MigrationState(source: "a", target: "b")
    state.begin(nowMicroseconds: 5)
    var slices = SliceSet(count: 64)
    slices.insert(3)
    state.tables["k.a"] = TableState(slices: slices, isNew: true)
    state.begin(nowMicroseconds: 9)
    #expect(state.pass == 1 && state.beganMicroseconds == 5 && state.tables["k.a"]?.slices.doneCount == 1)
    state.isOver = true
    state.begin(nowMicroseconds: 20)
    #expect(state.pass == 2 && state.beganMicroseconds == 20 && state.tables["k.a"]?.slices.doneCount == 0)
  }

  @Test func `what others write here is never taken for ours`() {
    var table = TableState(slices: SliceSet(count: 64), isNew: true)
    table.end(nowMicroseconds: 10)
    #expect(table.limitMicroseconds == 10 && !table.isNew)
    table.begin()
    table.hasNewer = true
    table.end(nowMicroseconds: 20)
    #expect(table.limitMicroseconds == 10)
  }

  @Test(arguments: [
    "", "{}", "[1]", #"{"format":2}"#,
    #"{"format":1,"source":"a","target":"b","pass":1,"is_over":false,"began_us":1,"#
      + #""tables":{"k.a":{"slices":-4,"done":""}}}"#,
    #"{"format":1,"source":"a","target":"b","pass":0,"is_over":false,"began_us":1,"tables":{}}"#,
  ])
  func `a damaged state is refused`(text: String) {
    #expect(throws: MigrationFailure.self) { try MigrationState(parsing: text) }
  }
}

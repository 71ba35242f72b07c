import Testing

@testable import Checkers

@Suite struct SchemaHistoryTests {
  /// Made: a; made and dropped: b; nobody knows: c.
  private func history() -> SchemaHistory {
    var history = SchemaHistory()
    for table in ["a", "b"] { history.make(table, .done) }
    history.make("c", .unknown)
    history.drops("b")
    history.drop("b", .done)
    return history
  }

  @Test func whatWasAnsweredIsHeldAgainstEachNode() {
    #expect(history().problems(nodes: [["a"], ["a"]]).isEmpty)
    #expect(history().problems(nodes: [["a", "c"], ["a", "c"]]).isEmpty)
    #expect(history().problems(nodes: [["a"], []]) == ["node 2 lacks a", "nodes 1 and 2 have different tables"])
    #expect(history().problems(nodes: [["a", "b"]]) == ["node 1 has b still"])
    #expect(history().problems(nodes: [["a"], ["a", "c"]]) == ["nodes 1 and 2 have different tables"])
  }

  @Test func whatHappensTwiceIsNoticed() {
    var history = history()
    history.make("d", .contradicted)
    history.drops("a")
    history.drop("a", .contradicted)
    #expect(history.problems(nodes: [[]]) == ["table d was made twice", "table a was lost, or dropped twice"])
  }
}

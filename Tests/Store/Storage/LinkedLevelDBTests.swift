import Storage
import Testing

@Suite struct LinkedLevelDBTests {
  @Test func theShimFitsTheLibrary() { #expect(LinkedLevelDB.problem == nil) }
}

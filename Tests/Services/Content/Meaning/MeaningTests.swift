// Nodes that share the embedding of synopses. The real model is tried in Cluster/Processes/test_search.py.

import Base
import Codec
import Synchronization
import TestCompany
import TestStore
import TestWorld
import Testing
import Titles
import Web

@testable import Meaning

/// A dimension for each of a few words.
private final class WordModel: SentenceModel {
  let hash: String
  let dimensions = 32
  let sentences = Mutex<[String]>([])

  init(hash: String = "one") { self.hash = hash }

  func embed(_ sentence: String) -> [Float] {
    sentences.withLock { $0.append(sentence) }
    return (0..<dimensions).map { sentence.contains(["cat", "dog"][$0 % 2]) ? 1 : 0 }
  }
}

@Suite struct MeaningTests {
  private let company: Company

  init() throws {
    company = try Company()
    for number in 0..<40 { try set("f\(number)", "A film about a cat. Mr. Smith has a dog.") }
  }

  private func set(_ id: String, _ synopsis: String) throws {
    try company.cql("INSERT INTO marquee.videos (video_id, synopsis) VALUES ('\(id)', '\(synopsis)')")
    company.add(title: id) { $0.synopsis = synopsis }
  }

  private func node(_ number: Int, _ source: ModelSource) -> MeaningService {
    let made = MeaningService(
      source: source, session: company.session, shelf: company.shelf, hostID: Company.id(number),
      world: company.loop.world)
    company.serve(made)
    return made
  }

  private func node(_ number: Int, _ model: WordModel) -> MeaningService {
    node(number, ModelSource(version: { "1" }, load: { .success(model) }))
  }

  private func matches(_ text: String, on node: MeaningService) throws -> Int? {
    try company.loop.run { await node.likenesses(to: text) }?.count { $0 > 0.9 }
  }

  @Test func theNearestOfManySentencesIsFoundWithItsExactCosine() {
    func vector(_ seed: Int) -> [Int8] {
      (0..<100).map { Int8(truncatingIfNeeded: XXH3.hash(Array("\(seed) \($0)".utf8))) / 2 }
    }
    var vectors = PlotVectors(dimensions: 100)
    for number in 0..<4000 { vectors.set(vector(2 * number) + vector(2 * number + 1), of: number) }
    vectors.set(vector(9000), of: 70)
    for (seed, number) in [(9000, 70), (143, 71), (7999, 3999)] {
      let query = zip(vector(seed), vector(-1)).map { $0 / 2 + $1 / 2 }
      let exact = zip(query, vector(seed)).reduce(0) { $0 + Float($1.0) * Float($1.1) } / (400 * 400)
      let found = vectors.likenesses(to: query)
      #expect(found[number] == exact && found.max() == exact)
    }
  }

  @Test func eachSentenceIsEmbeddedOnceAndAnEditIsFollowed() throws {
    let models = [WordModel(), WordModel()]
    let nodes = [node(1, models[0]), node(2, models[1])]
    company.pass(seconds: 15)
    let counts = models.map { $0.sentences.withLock(\.count) }
    #expect(counts.reduce(0, +) == 80 && !counts.contains(0))
    try set("f3", "Now it is only about a cat.")
    company.shelf.set(nil, as: "f4")
    company.pass(seconds: 5)
    for node in nodes { #expect(try [matches("cat", on: node), matches("dog", on: node)] == [39, 38]) }

    let later = WordModel()
    let restarted = node(3, later)
    let other = WordModel(hash: "two")
    _ = node(4, other)
    company.pass(seconds: 15)
    #expect(later.sentences.withLock(\.isEmpty) && other.sentences.withLock(\.count) == 77)
    #expect(try matches("dog", on: restarted) == 38)
  }

  @Test func anotherNodeTakesOverTheTitlesOfOneThatIsGone() throws {
    let nodes = [node(1, WordModel()), node(2, WordModel())]
    company.pass(seconds: 15)
    company.stop(nodes[0])
    for number in 40..<60 { try set("f\(number)", "Another film about a dog.") }
    company.pass(seconds: 90)
    #expect(try matches("dog", on: nodes[1]) == 60)
  }

  @Test func aMissingOrDamagedModelIsReported() throws {
    let plain = node(1, .none)
    try company.loop.run { await plain.review() }
    #expect(plain.findings.isEmpty)
    let damaged = node(2, ModelSource(version: { "1" }, load: { .failure(ModelFailure("model.onnx is short")) }))
    _ = node(3, WordModel())
    company.pass(seconds: 5)
    try company.loop.run { await plain.review() }
    #expect(plain.findings.count == 1 && damaged.findings.first?.text.contains("model.onnx is short") == true)
    #expect(try matches("cat", on: plain) == nil && matches("cat", on: damaged) == nil)
  }

  @Test func wordsAreSplitIntoTheLongestPieces() throws {
    let vocabulary = "[PAD] [UNK] [CLS] [SEP] cafe un ##believ ##able ##a , 東".replacing(" ", with: "\r\n")
    let pieces = try #require(WordPiece(vocabulary: Array(vocabulary.utf8)))
    #expect(pieces.tokens(of: "Unbelievable,CAFÉ 東京 unx") == [2, 5, 6, 7, 9, 4, 10, 1, 1, 3])
    #expect(pieces.tokens(of: String(repeating: "un ", count: 500)).count == 128)
  }
}

// A model that turns a sentence into a vector, so that sentences of like meaning lie close together.

import CONNX
import ICU

public protocol SentenceModel: Sendable {
  /// Tells its vectors from those of any other.
  var hash: String { get }
  var dimensions: Int { get }
  /// A vector of any length; empty if the model fails. It blocks for some milliseconds.
  func embed(_ sentence: String) -> [Float]
}

extension SentenceModel {
  /// Scaled to the length `PlotVectors.scale`, and rounded.
  func vector(of sentence: String) -> [Int8]? {
    let values = embed(sentence)
    let length = values.reduce(0) { $0 + $1 * $1 }.squareRoot()
    guard values.count == dimensions, length > 0, length.isFinite else { return nil }
    return values.map { Int8(clamping: Int(($0 / length * PlotVectors.scale).rounded())) }
  }

  /// One after another, for its first sentences. Very short ones say nothing of a plot.
  func vectors(ofSynopsis text: String) -> [Int8] {
    text.sentences(limit: PlotVectors.maxSentences).filter { $0.utf8.count >= 12 }.compactMap(vector).flatMap(\.self)
  }
}

public struct ModelFailure: Error, Sendable {
  public let message: String

  public init(_ message: String) { self.message = message }
}

/// A BERT model in ONNX Runtime, whose tokens' vectors are averaged.
@safe public final class ONNXModel: SentenceModel {
  private static let maxDimensions = 1024

  public let hash: String
  public let dimensions: Int
  private let wordPiece: WordPiece
  /// As a number, which is Sendable: the runtime lets any number of threads use a session.
  private let address: UInt
  private var handle: OpaquePointer? { unsafe OpaquePointer(bitPattern: address) }

  public init(library: [UInt8], model: [UInt8], vocabulary: [UInt8], hash: String) throws(ModelFailure) {
    guard let wordPiece = WordPiece(vocabulary: vocabulary) else {
      throw ModelFailure("its vocabulary lacks [CLS], [SEP] or [UNK]")
    }
    var message = [CChar](repeating: 0, count: 256)
    guard let handle = unsafe connx_open(library, library.count, model, model.count, &message, message.count) else {
      throw ModelFailure(String(decoding: message.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self))
    }
    dimensions = unsafe Self.embed(wordPiece.tokens(of: "A film."), handle).count
    guard dimensions > 0 else {
      unsafe connx_close(handle)
      throw ModelFailure("it is no BERT model with last_hidden_state of up to \(Self.maxDimensions) dimensions")
    }
    self.hash = hash
    self.wordPiece = wordPiece
    address = UInt(bitPattern: handle)
  }

  deinit { unsafe connx_close(handle) }

  public func embed(_ sentence: String) -> [Float] { unsafe Self.embed(wordPiece.tokens(of: sentence), handle) }

  private static func embed(_ tokens: [Int64], _ handle: OpaquePointer?) -> [Float] {
    var sum = [Float](repeating: 0, count: maxDimensions)
    let count = unsafe connx_embed(handle, tokens, tokens.count, &sum, maxDimensions)
    return Array(sum.prefix(count))
  }
}

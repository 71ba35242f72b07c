// The folder with ONNX Runtime and a sentence model, as `marquee tools install --search-model` leaves it.

import Base
import Crypto
import LocalSystem
import Meaning

public struct ModelFolder: Sendable {
  public static let name = "search-model"
  public static let library = "libonnxruntime.so"
  public static let model = "model.onnx"
  public static let vocabulary = "vocab.txt"
  /// As `sha256sum` writes it.
  public static let sums = "SHA256SUMS"
  public static let maxFileBytes = 512 << 20

  public let path: String

  public init(_ path: String) { self.path = path }

  /// It is looked for as the media tools are.
  static let source = ModelSource(version: { installed.version }, load: { Result(catching: installed.load) })

  private static var installed: ModelFolder { ModelFolder(ToolLocator.path("", name)) }

  private var version: String? {
    guard Files.isFolder(path) else { return nil }
    return [Self.library, Self.model, Self.vocabulary, Self.sums].map { name in
      (try? Files.version("\(path)/\(name)")).map { "\($0)" } ?? ""
    }.joined(separator: " ")
  }

  /// Checks each file against its sum before any of it is run.
  public func load() throws(ModelFailure) -> any SentenceModel {
    let lines = String(decoding: try read(Self.sums), as: UTF8.self).split(separator: "\n")
    func checked(_ name: String) throws(ModelFailure) -> (bytes: [UInt8], sum: String) {
      let bytes = try read(name)
      let sum = Hex.encode(SHA256.digest(bytes))
      guard lines.contains("\(sum)  \(name)") else {
        throw ModelFailure("\(path)/\(name) does not have the SHA-256 in \(Self.sums)")
      }
      return (bytes, sum)
    }
    let model = try checked(Self.model)
    let vocabulary = try checked(Self.vocabulary)
    return try ONNXModel(
      library: checked(Self.library).bytes, model: model.bytes, vocabulary: vocabulary.bytes,
      hash: "\(model.sum.prefix(16))\(vocabulary.sum.prefix(8))")
  }

  private func read(_ name: String) throws(ModelFailure) -> [UInt8] {
    do { return try Files.read("\(path)/\(name)", maxBytes: Self.maxFileBytes) } catch {
      throw ModelFailure("\(error)")
    }
  }
}

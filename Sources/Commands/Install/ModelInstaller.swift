// `marquee tools install --search-model`. The files are collected, checked and tried in a staging folder, which then
// replaces the installed one.

import CLI
import LocalSystem
import Meaning
import Serve

struct ModelInstaller {
  private static let repository = "sentence-transformers/all-MiniLM-L6-v2"
  private static let modelFiles = [
    (
      name: ModelFolder.model, path: "onnx/model_quint8_avx2.onnx",
      sha256: "b941bf19f1f1283680f449fa6a7336bb5600bdcd5f84d10ddc5cd72218a0fd21"
    ),
    (
      name: ModelFolder.vocabulary, path: "vocab.txt",
      sha256: "07eced375cec144d27c900241f3e339478dec958f92fddbc551f295c992038a3"
    ),
  ]
  private static let runtimeLicences = [
    ("LICENSE-onnxruntime", "onnxruntime/LICENSE"), ("NOTICES-onnxruntime", "onnxruntime/ThirdPartyNotices.txt"),
  ]
  /// The model's repository has no licence file. Its card names Apache 2.0, whose text Debian has.
  private static let card = "README-model.md"
  private static let modelLicence = (name: "LICENSE-model", path: "/usr/share/common-licenses/Apache-2.0")

  /// Check a newer one for telemetry, which 1.32 sends from Linux too.
  private static var runtime: ToolPin? {
    let sums = [
      "x86_64": (
        wheel: "a166b78ee04f3a37fa1ef82034b6a3ce96d9684e582d4d30b296de83e9998bb5",
        file: "aa4079d18f4ea7a5f3a94d80cd4bbe0f2740436626622d64d793803a20381083"
      ),
      "aarch64": (
        wheel: "8d66f9ceb29909c70839e4e4fb3435c7b490050d8f162bd5f3aba4ca01ee517f",
        file: "23a37c2994bc273e1d59a4f49af6cba5bf1cfbc29f04907ec27df375aba50a7d"
      ),
    ]
    let machine = ToolPin.thisMachine
    return sums[machine].map {
      ToolPin(
        name: ModelFolder.library, machine: machine, requirement: "onnxruntime==1.28.0", wheelSHA256: $0.wheel,
        member: "onnxruntime/capi/libonnxruntime.so.1.28.0", sha256: $0.file,
        pipOptions: ["--python-version", "3.11"])
    }
  }

  /// The folder given with `--from`. What it lacks is downloaded.
  private let source: String?
  private let isUnpinned: Bool
  private let tools: String
  private var target: String { "\(tools)/\(ModelFolder.name)" }

  init(source: String?, isUnpinned: Bool) throws {
    if source == nil, isUnpinned { throw UsageFailure(message: "--unpinned needs --from DIR") }
    self.source = source
    self.isUnpinned = isUnpinned
    tools = try ToolInstaller.installFolder()
  }

  func run() throws {
    if let source, let missing = Self.modelFiles.first(where: { !Files.exists("\(source)/\($0.name)") }) {
      throw CommandFailure("\(source) has no file named \(missing.name). --from needs model.onnx and vocab.txt.")
    }
    try ToolInstaller.stage(for: tools, megabytes: 150, install)
    let name = isUnpinned ? "your model" : "\(Self.repository) (Apache 2.0, for English)"
    Console.line("Installed ONNX Runtime (MIT) and \(name) in \(target)")
    Console.line("This machine's nodes load it within seconds, and then embed the synopses.")
  }

  private func install(in staging: String, _ download: ToolDownload) async throws {
    let folder = "\(staging)/\(ModelFolder.name)"
    try Files.makeFolders(folder)
    func copy(_ path: String, as name: String) throws {
      try Files.copyProgram(path, to: "\(folder)/\(name)", maxBytes: ModelFolder.maxFileBytes)
    }
    let names = [ModelFolder.library, ModelFolder.model, ModelFolder.vocabulary, Self.card, Self.modelLicence.name]
    for name in names + Self.runtimeLicences.map(\.0) {
      if let source, Files.exists("\(source)/\(name)") { try copy("\(source)/\(name)", as: name) }
    }
    if source == nil {
      let hub = ProcessEnvironment.nonEmpty("HF_ENDPOINT") ?? "https://huggingface.co"
      for (name, path) in Self.modelFiles.map({ ($0.name, $0.path) }) + [(Self.card, "README.md")] {
        try await download.fetch(url: "\(hub)/\(Self.repository)/resolve/main/\(path)", to: "\(folder)/\(name)")
      }
      if Files.exists(Self.modelLicence.path) { try copy(Self.modelLicence.path, as: Self.modelLicence.name) }
    }
    if !Files.exists("\(folder)/\(ModelFolder.library)") {
      guard let pin = Self.runtime else {
        throw CommandFailure("ONNX Runtime is pinned for x86-64 and arm64. Use --from DIR with libonnxruntime.so.")
      }
      for (name, member) in [(pin.name, pin.member)] + Self.runtimeLicences where !Files.exists("\(folder)/\(name)") {
        try copy(try await download.fetch(pin, member: member), as: name)
      }
    }
    try writeSums(in: folder)
    do { _ = try ModelFolder(folder).load() } catch {
      throw CommandFailure("the model does not run here: \(error.message). Nothing was changed.")
    }
    try Files.makeFolders(tools)
    if Files.exists(target) { try Files.move(target, to: "\(staging)/replaced") }
    try Files.move(folder, to: target)
  }

  private func writeSums(in folder: String) throws {
    let pinned = Self.modelFiles.map { ($0.name, $0.sha256) } + [(ModelFolder.library, Self.runtime?.sha256 ?? "none")]
    var lines = ""
    for (name, wanted) in pinned {
      let found = try Files.sha256("\(folder)/\(name)", maxBytes: ModelFolder.maxFileBytes)
      guard found == wanted || isUnpinned else {
        throw CommandFailure(
          "\(name) has SHA-256 \(found), but the pinned one is \(wanted). Copy the pinned files from another machine"
            + " and use --from DIR, or add --unpinned for your own.")
      }
      lines += "\(found)  \(name)\n"
    }
    try Files.write(lines, to: "\(folder)/\(ModelFolder.sums)")
  }
}

// `marquee tools install`. The tools are collected and checked in a staging folder, and moved into place only when all
// three are good.

import CLI
import Glibc
import LocalSystem
import Media
import World

struct ToolInstaller {
  struct DiskFull: Error {}

  static let maxProgramBytes = 1 << 30

  private let target: String
  /// The folder given with `--from`; nil downloads the tools.
  private let source: String?
  private let checksHashes: Bool
  private var parent: String { Files.folder(of: target) }

  init(source: String?, isUnpinned: Bool) throws {
    if source == nil, isUnpinned { throw UsageFailure(message: "--unpinned needs --from DIR") }
    guard source != nil || !ToolPin.all.isEmpty else {
      throw CommandFailure(
        "the pinned tools are for x86-64 and arm64. Put builds for this machine into a folder, and use --from DIR.")
    }
    target = try Self.installFolder()
    self.source = source
    // Before arm64 had pins, --from took any build there without --unpinned.
    checksHashes = source == nil || (ToolPin.isTested && !isUnpinned)
  }

  func run() throws {
    if let source, let missing = ToolPin.names.first(where: { (try? Files.size("\(source)/\($0)")) == nil }) {
      throw CommandFailure(
        "\(source) has no file named \(missing). --from needs a folder with ffmpeg, ffprobe and packager.")
    }
    if source == nil, ToolPin.all.allSatisfy(isInstalled) {
      Console.line("ffmpeg, ffprobe and packager are already installed in \(target)")
    } else {
      try Self.stage(for: target, megabytes: 600, install)
      Console.line("Installed ffmpeg, ffprobe and packager in \(target)")
      Console.line("Restart any running nodes to use them.")
    }
    if source == nil, !ToolPin.isTested { Console.complain("warning: the tools for arm64 are untested") }
    for name in ToolPin.names {
      let found = ToolLocator.path("", name)
      guard found != "\(target)/\(name)" else { continue }
      Console.complain("warning: \(found) is found first. Remove it to use the installed \(name).")
    }
  }

  private func isInstalled(_ pin: ToolPin) -> Bool {
    (try? Files.sha256("\(target)/\(pin.name)", maxBytes: Self.maxProgramBytes)) == pin.sha256
  }

  static func installFolder() throws -> String {
    guard let folder = ToolLocator.installFolder else {
      throw CommandFailure("there is no folder to install into. Set HOME or XDG_DATA_HOME.")
    }
    return folder
  }

  /// Runs `work` with an empty folder beside the target, which is removed afterwards. One runs at a time.
  static func stage(
    for target: String, megabytes: Int, _ work: @escaping (_ staging: String, ToolDownload) async throws -> Void
  ) throws {
    let parent = Files.folder(of: target)
    let staging = "\(target).partial"
    let full = CommandFailure("the disk of \(parent) is full. Free \(megabytes) MB there, and try again.")
    do {
      try ProgramRunner.with { runner in
        // Nodes may run as another user than the one who installs.
        umask(0o022)
        try Files.makeFolders(parent)
        let lock = try FileLock(parent)
        defer { lock.release() }
        // A killed run may have left it.
        Files.removeFolder(staging)
        defer { Files.removeFolder(staging) }
        let download = ToolDownload(runner: runner, folder: "\(staging)/download")
        try Files.makeFolders(download.folder)
        try await work(staging, download)
      }
    } catch is DiskFull {
      throw full
    } catch let failure as FileFailure {
      if [ENOSPC, EDQUOT].contains(failure.number) { throw full }
      throw CommandFailure("\(failure). Check that path and its permissions, and try again.")
    }
  }

  private func install(in staging: String, _ download: ToolDownload) async throws {
    let runner = download.runner
    let programs = "\(staging)/tools"
    try Files.makeFolders(programs)
    for name in ToolPin.names {
      let pin = ToolPin.all.first { $0.name == name }
      var origin = "\(source ?? "")/\(name)"
      if source == nil, let pin { origin = try await download.fetch(pin) }
      let program = "\(programs)/\(name)"
      try Files.copyProgram(origin, to: program, maxBytes: Self.maxProgramBytes)
      if source == nil { Files.remove(origin) }
      if checksHashes, let pin { try checkHash(of: program, pin) }
      try await checkThatItRuns(program, name, runner)
    }
    guard Files.exists(target) else { return try Files.move(programs, to: target) }
    // File by file, so that a running node never finds one missing.
    for name in ToolPin.names { try Files.move("\(programs)/\(name)", to: "\(target)/\(name)") }
  }

  private func checkHash(of program: String, _ pin: ToolPin) throws {
    let found = try Files.sha256(program, maxBytes: Self.maxProgramBytes)
    guard found != pin.sha256 else { return }
    throw CommandFailure(
      "\(origin(of: pin.name)) has SHA-256 \(found), but the pinned one is \(pin.sha256). "
        + "Copy the pinned tools from another machine and use --from DIR, or add --unpinned for your own builds.")
  }

  /// Runs it as a node does, under Landlock.
  private func checkThatItRuns(_ program: String, _ name: String, _ runner: ProgramRunner) async throws {
    func refusal(because cause: String) -> String {
      "\(origin(of: name)) does not run as \(name) here (\(cause)). Use a build for this architecture "
        + "whose libraries are installed, and check that \(parent) is not mounted noexec."
    }
    func ask(_ options: String...) async throws -> ProgramRunner.Outcome {
      let command = ProcessCommand(
        arguments: [program] + options, limits: ProcessLimits(wallTime: .seconds(120)),
        sandbox: MediaTools.sandbox(for: program, clip: program, directory: nil))
      return try await runner.run(command, ifMissing: refusal(because: "it cannot be executed"))
    }
    let version = try await ask(name == "packager" ? "--version" : "-version")
    guard version.status.isSuccess, version.mentions("\(name) version") else {
      throw CommandFailure(refusal(because: version.lastLine))
    }
    guard name == "ffmpeg" else { return }
    for (list, feature) in [("-encoders", "libx264"), ("-filters", "libvmaf")] {
      guard try await ask("-hide_banner", list).mentions(" \(feature) ") else {
        throw CommandFailure("\(origin(of: name)) lacks \(feature). Use a build configured with --enable-\(feature).")
      }
    }
  }

  private func origin(of name: String) -> String {
    source.map { "\($0)/\(name)" } ?? "\(name) of \(ToolPin.all.first { $0.name == name }?.requirement ?? "")"
  }
}

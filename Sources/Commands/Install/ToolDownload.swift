// Gets the pinned tools out of their wheels. pip downloads them, so its configuration applies: the index, a
// proxy, credentials and CA certificates.

import CLI
import LocalSystem
import World

struct ToolDownload {
  /// Debian's python3-venv brings pip only as a wheel, which Python can import as it is.
  private static let pip = """
    import glob, runpy, sys
    sys.path += glob.glob("/usr/share/python-wheels/pip-*.whl")
    runpy.run_module("pip", run_name="__main__", alter_sys=True)
    """
  private static let unzip = "import sys, zipfile; zipfile.ZipFile(sys.argv[1]).extract(sys.argv[2])"
  private static let get = """
    import shutil, sys, urllib.request
    with urllib.request.urlopen(sys.argv[1], timeout=120) as source, open(sys.argv[2], "wb") as file:
        shutil.copyfileobj(source, file)
    """
  private static let offline = "or copy the tools from another machine and use --from DIR."
  private static let installPip = "Install pip (apt-get install python3 python3-pip-whl), \(offline)"

  let runner: ProgramRunner
  /// An empty folder for wheels and temporary files.
  let folder: String

  /// - Parameter member: another file of the wheel than the pinned one.
  /// - Returns: the path of the extracted file, whose hash is not checked yet.
  func fetch(_ pin: ToolPin, member: String? = nil) async throws -> String {
    let member = member ?? pin.member
    let wheels = "\(folder)/\(pin.wheelSHA256)"
    if !Files.exists(wheels) { try await download(pin, to: wheels) }
    guard let wheel = Files.names(in: wheels).first else {
      throw CommandFailure("pip saved no file for \(pin.requirement). Check `pip config list`, \(Self.offline)")
    }
    let outcome = try await python(Self.unzip, ["\(wheels)/\(wheel)", member])
    guard outcome.status.isSuccess else { throw failure(outcome, pin) }
    return "\(folder)/\(member)"
  }

  private func download(_ pin: ToolPin, to wheels: String) async throws {
    Console.out("Downloading \(pin.requirement)\n")
    let requirements = "\(folder)/requirements.txt"
    try Files.write("\(pin.requirement) --hash=sha256:\(pin.wheelSHA256)\n", to: requirements)
    let options = [
      "download", "--quiet", "--no-input", "--no-color", "--disable-pip-version-check", "--no-cache-dir", "--no-deps",
      "--retries", "2", "--only-binary", ":all:", "--ignore-requires-python", "--require-hashes",
    ]
    let outcome = try await python(
      Self.pip, options + pin.pipOptions + ["--dest", wheels, "--requirement", requirements])
    guard outcome.status.isSuccess else { throw failure(outcome, pin) }
  }

  /// Python follows the proxy variables and the system's CA certificates.
  func fetch(url: String, to path: String) async throws {
    Console.out("Downloading \(url)\n")
    let outcome = try await python(Self.get, [url, path])
    if outcome.mentions("No space left") { throw ToolInstaller.DiskFull() }
    guard outcome.status.isSuccess else {
      throw CommandFailure("cannot download \(url) (\(outcome.lastLine)). Check the network, \(Self.offline)")
    }
  }

  private func python(_ program: String, _ arguments: [String]) async throws -> ProgramRunner.Outcome {
    let variables = try Files.text("/proc/self/environ").split(separator: "\0").map { String($0.prefix { $0 != "=" }) }
    // Python imports from its working directory, so that must not be the user's.
    let command = ProcessCommand(
      arguments: ["python3", "-c", program] + arguments, environment: ["TMPDIR": folder], inherited: variables,
      workingDirectory: folder, limits: ProcessLimits(fileSizeBytes: ToolInstaller.maxProgramBytes))
    return try await runner.run(command, ifMissing: "python3 was not found. \(Self.installPip)")
  }

  private func failure(_ outcome: ProgramRunner.Outcome, _ pin: ToolPin) -> any Error {
    if outcome.mentions("No space left") || outcome.mentions("quota exceeded") { return ToolInstaller.DiskFull() }
    if outcome.mentions("No module named pip") { return CommandFailure("pip was not found. \(Self.installPip)") }
    if outcome.mentions("DO NOT MATCH THE HASHES") {
      return CommandFailure(
        "the download of \(pin.requirement) does not have the pinned SHA-256 \(pin.wheelSHA256). "
          + "Use another package index (PIP_INDEX_URL), \(Self.offline)")
    }
    if outcome.mentions("CERTIFICATE_VERIFY_FAILED") {
      return CommandFailure(
        "pip does not trust the package index's certificate. Name its CA in PIP_CERT, \(Self.offline)")
    }
    if outcome.mentions("connection broken") || outcome.mentions("ConnectionPool") {
      return CommandFailure(
        "pip cannot reach its package index. Check the network and `pip config list`, \(Self.offline)")
    }
    return CommandFailure(
      "pip cannot get \(pin.requirement) (\(outcome.lastLine)). Check `pip config list`, \(Self.offline)")
  }
}

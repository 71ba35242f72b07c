// `marquee rekey`: gives published titles new keys.

import Base
import CLI
import Connect
import Encoding
import LocalSystem
import Media
import Web

enum RekeyCommand {
  static var command: Command {
    .remote(
      ["rekey"], "Gives a published title new keys, one for each tier, without its master.", positions: ["[ID]"],
      options: [
        OptionRule(name: "--all", help: "Every encrypted film and episode."),
        OptionRule(name: "--without-tiers", help: "Every one that has a single key for all tracks."),
        OptionRule(name: "--end-streams", help: "Refuse the old keys and files, also to streams and downloads."),
        OptionRule(name: "--dry-run", help: "With --all or --without-tiers: list those titles, and change nothing."),
      ], notes: TitleSelection.notes, run)
  }

  private static func run(_ arguments: Arguments) throws -> CommandResult {
    let id = try TitleSelection.videoID(in: arguments, orOneOf: ["--all", "--without-tiers"])
    var wish = RekeyRequest.blank
    wish.endsStreams = arguments.has("--end-streams")
    let client = try APIClient(arguments)
    return try RealLoop.run { [wish] world in
      let watch = EncodeWatch(client: client, world: world)
      defer { watch.status.finish() }
      var jobs = TitleJobs(watch: watch, verb: "rekeyed") { RekeyRoutes.rekey.call($0, input: wish) }
      var result: CommandResult
      if let id {
        _ = try await jobs.run(id)
        result = jobs.result(["\(id) has new keys"])
      } else {
        let keys = arguments.has("--all") ? nil : "single"
        let none = keys == nil ? "no title is encrypted" : "every encrypted title has keys by tier"
        result = try await jobs.runAll(isDryRun: arguments.has("--dry-run"), ifNone: none) {
          RekeyRoutes.list.call(query: ["after": $0, "keys": keys])
        }
      }
      return jobs.finished.isEmpty ? result : withAdvice(result, after: jobs.finished)
    }
  }

  private static func withAdvice(_ result: CommandResult, after jobs: [EncodeJob]) -> CommandResult {
    let findings = jobs.flatMap { $0.quality?.value.findings ?? [] }
    let named = findings.filter { $0.code == Remark.Code.purge.rawValue }.flatMap {
      $0.text.split(separator: " ").suffix(1)
    }
    let paths = Set(named).sorted(by: >).map(String.init)
    var lines = [result.text, "Streams and downloads that have begun finish on the old files."]
    if !paths.isEmpty {
      lines[1] = "Within a minute, nodes and edges refuse the old keys and files. Then purge these at your CDN, if any:"
      lines += paths.map {
        $0 == "/cdn/*" ? "\($0) (for earlier files of a title that changed in the last two days)" : $0
      }
    }
    let json = result.json.adding([JSON.Member("purge", .strings(paths))])
    return CommandResult(json, lines: lines, status: result.status)
  }
}

// `marquee convert`: gives published titles an `avc1` ladder.

import Base
import CLI
import Connect
import Encoding
import LocalSystem
import Web

enum ConvertCommand {
  static var command: Command {
    .remote(
      ["convert"], "Gives a published title an avc1 ladder, without its master.", positions: ["[ID]"],
      options: [
        OptionRule(name: "--all", help: "Convert every film and episode that has no avc1 ladder."),
        OptionRule(name: "--dry-run", help: "With --all: list those titles, and convert nothing."),
      ], notes: TitleSelection.notes, run)
  }

  private static func run(_ arguments: Arguments) throws -> CommandResult {
    let id = try TitleSelection.videoID(in: arguments, orOneOf: ["--all"])
    let client = try APIClient(arguments)
    return try RealLoop.run { world in
      let watch = EncodeWatch(client: client, world: world)
      defer { watch.status.finish() }
      var jobs = TitleJobs(watch: watch, verb: "converted") { ConversionRoutes.convert.call($0) }
      guard let id else {
        return try await jobs.runAll(isDryRun: arguments.has("--dry-run"), ifNone: "every title has an avc1 ladder") {
          ConversionRoutes.list.call(query: ["after": $0])
        }
      }
      guard try await jobs.run(id) else { return jobs.result(["\(id) already has an avc1 ladder"]) }
      let title = try await TitleTracks(videoID: id, watch: watch).encoding()
      return jobs.result(["\(id) now has an avc1 ladder"] + ContentText.renditions(title))
    }
  }
}

// `marquee launch`, `brand`, `legal` and `language`: what makes a cluster its operator's own service.

import Base
import Branding
import CLI
import Connect
import Launch
import LocalSystem
import Web

extension Command {
  public static var launchCommands: [Command] {
    let checklist = LaunchService.checklist.command("the checklist") {
      let answer = try $0.send()
      let items = answer.value.items
      let rows = items.flatMap { item in
        [[item.isDone ? "done" : "to do", item.name, item.detail]] + (item.remedy.map { [["", "", $0]] } ?? [])
      }
      return CommandResult(
        answer.json, lines: TextTable.lines(rows) + ["\(items.count { $0.isDone }) of \(items.count) done"])
    }
    return [checklist] + BrandCommands.all + LegalCommands.all + LanguageCommands.all
  }

  fileprivate static func branding(_ arguments: Arguments) throws -> BrandingReport {
    try LaunchService.branding.call().send("the branding", arguments).value
  }
}

extension OperationCall {
  /// - Parameter bytes: the body, if it is not the file that `name` names.
  fileprivate func upload(_ name: String, bytes: [UInt8]? = nil, _ arguments: Arguments) throws -> Answer {
    var call = self
    call.body = .bytes(try bytes ?? Files.read(name, maxBytes: 20 << 20))
    call.timeout = .seconds(150)
    return try call.send(name, arguments)
  }
}

private enum BrandCommands {
  private static let fields = IdentitySettings.fields.map(\.name)
  private static let images = ["logo", "icon"]

  static var all: [Command] {
    [
      LaunchService.branding.command("the branding", summary: "Shows the service's name, colours, images and contrast.")
      {
        result(try $0.send().json)
      },
      LaunchService.setIdentity.command(
        "the identity", summary: "Sets the service's name, colours, logo or icon.",
        options: [
          OptionRule(name: "--logo", value: "FILE", help: "A PNG, JPEG or WebP image that suits the background."),
          OptionRule(name: "--icon", value: "FILE", help: "A square image, ideally of 512 pixels."),
        ], notes: "What you leave out stays as it is. Colours with too little contrast are refused.", set),
      .remote(
        ["brand", "reset"], "Returns a part of the identity to its default.", positions: ["PART"],
        notes: "PART is name, tagline, accent, background, logo or icon.", reset),
    ]
  }

  private static func set(_ given: OperationArguments<IdentitySettings, BrandingReport>) throws -> CommandResult {
    let arguments = given.arguments
    let files = images.compactMap { kind in arguments.text("--" + kind).map { (kind, $0) } }
    guard !given.members.isEmpty || !files.isEmpty else {
      throw UsageFailure(message: "give an option, such as --name")
    }
    // A mistyped path changes nothing.
    for (_, file) in files { _ = try Files.size(file) }
    var json = JSON.null
    if !given.members.isEmpty {
      var whole = given
      whole.members = try Command.branding(arguments).identity.apiMembers
      for change in given.members { whole.set(change.key, to: change.value) }
      json = try whole.send().json
    }
    for (kind, file) in files { json = try LaunchService.setImage.call(kind).upload(file, arguments).json }
    return result(json)
  }

  private static func reset(_ arguments: Arguments) throws -> CommandResult {
    let part = arguments.words[0]
    if images.contains(part) {
      return result(try LaunchService.removeImage.call(part).send("the \(part)", arguments).json)
    }
    guard fields.contains(part) else {
      throw UsageFailure(message: "PART must be one of \((fields + images).joined(separator: ", ")), not \(part)")
    }
    let others = try Command.branding(arguments).identity.apiMembers.filter { $0.key != part }
    let call = LaunchService.setIdentity.call(input: IdentitySettings(response: .object(others)))
    return result(try call.send("the identity", arguments).json)
  }

  private static func result(_ json: JSON) -> CommandResult {
    let report = BrandingReport(response: json)
    let values: [String?] = fields.map { report.identity.json[$0]?.string } + [report.logoPath, report.iconPath]
    let rows = zip(fields + images, values).map { [$0, $1 ?? "(default)"] }
    let checks = report.contrast.map { [$0.subject, "\($0.ratio):1", "\($0.minimum):1"] }
    let contrast = TextTable.text(["CONTRAST", "RATIO", "MINIMUM"], checks, orElse: "")
    return CommandResult(json, lines: TextTable.lines(rows) + ["", contrast])
  }
}

private enum LegalCommands {
  private static let pages = "PAGE is terms, privacy or contact."

  static var all: [Command] {
    [
      .remote(["legal", "list"], "Lists the versions of the terms, privacy and contact pages.") { arguments in
        let versions = try Command.branding(arguments).legal
        let rows = versions.map { [$0.page.rawValue, "\($0.version)", TextTable.time($0.publishedMilliseconds)] }
        let text = TextTable.text(["PAGE", "VERSION", "PUBLISHED"], rows, orElse: "no page is published")
        return CommandResult(.object(["legal": versions.apiJSON]), text)
      },
      LaunchService.publishLegalText.command(
        "the page", summary: "Publishes a Markdown file as a legal page's next version.", positions: ["PAGE", "FILE"],
        options: [OptionRule(name: "--dry-run", help: "Only checks the file.")],
        notes: pages + " Earlier versions are kept.\n\nWith all as PAGE, the file has the three pages in that order,"
          + " and each starts with a line such as `# Terms of use`."
      ) { try $0[0] == "all" ? publishAll($0.arguments) : publish($0.arguments) },
      LaunchService.legalText.command("the page", summary: "Prints a legal page's Markdown.", notes: pages) {
        _ = try page($0[0])
        let text = try $0.send()
        return CommandResult(text.json, text.value.markdown)
      },
    ]
  }

  private static func page(_ word: String) throws -> LegalPage {
    guard let page = LegalPage(rawValue: word) else {
      throw UsageFailure(message: "PAGE must be terms, privacy or contact, not \(word)")
    }
    return page
  }

  private static func publish(_ arguments: Arguments) throws -> CommandResult {
    let page = try page(arguments.words[0])
    let operation = arguments.has("--dry-run") ? LaunchService.previewLegalText : LaunchService.publishLegalText
    let text = try operation.call(page.rawValue, query: ["encoding": arguments.text("--encoding")]).upload(
      arguments.words[1], arguments)
    return CommandResult(text.json, lines: lines(of: text.value, page: page))
  }

  private static func lines(of text: LegalText, page: LegalPage, subject: String = "the file") -> [String] {
    let outcome = text.version.map { "\(page.path) shows version \($0)" } ?? "\(subject) can be published"
    return text.warnings.map { "warning: \($0)" } + [outcome]
  }

  /// All three are checked before one is published.
  private static func publishAll(_ arguments: Arguments) throws -> CommandResult {
    let file = try LegalFile(path: arguments.words[1], encoding: arguments.text("--encoding"))
    func send(_ operation: Operation<NoContent, LegalText>) throws -> [OperationCall<NoContent, LegalText>.Answer] {
      try file.parts.map {
        try operation.call($0.page.rawValue).upload($0.heading, bytes: Array($0.markdown.utf8), arguments)
      }
    }
    let previews = try send(LaunchService.previewLegalText)
    let results = arguments.has("--dry-run") ? previews : try send(LaunchService.publishLegalText)
    let outcomes = zip(file.parts, results).flatMap { part, text in
      lines(of: text.value, page: part.page, subject: part.page.rawValue).map { "\(part.heading): \($0)" }
    }
    return CommandResult(.object(["pages": .array(results.map(\.json))]), lines: file.warnings + outcomes)
  }
}

private enum LanguageCommands {
  static var all: [Command] {
    [
      .remote(["language", "list"], "Lists the languages that viewers can choose.") { arguments in
        let languages = try Command.branding(arguments).languages
        let rows = languages.map {
          [$0.language, $0.isUploaded ? "uploaded" : "built in", "\($0.translated) of \($0.total)"]
        }
        let text = TextTable.text(["LANGUAGE", "SOURCE", "TEXTS"], rows, orElse: "")
        return CommandResult(.object(["languages": languages.apiJSON]), text)
      },
      LaunchService.languageTemplate.command(
        "the template", summary: "Writes every text to an XLIFF file, for translation.", positions: ["TAG", "FILE"],
        notes: "TAG is a language such as fr or pt-BR. Its current translations are filled in.", template),
      LaunchService.addLanguage.command(
        "the language", summary: "Adds or replaces a language from an XLIFF file.", positions: ["FILE"],
        notes: "Texts without a translation are shown in English.", add),
      LaunchService.removeLanguage.command("the language", summary: "Removes an uploaded language.", positions: ["TAG"])
      {
        try $0.send()
        return CommandResult("removed", $0[0], "removed: \($0[0])")
      },
    ]
  }

  private static func template(_ given: OperationArguments<NoContent, LanguageFile>) throws -> CommandResult {
    let file = given[1]
    guard !Files.exists(file) else {
      throw CommandFailure("\(file) exists, and may hold translations; name a new file")
    }
    let template = try given.send().value
    try Files.writeOutput(template.xliff, to: file)
    return CommandResult(
      .object(["language": .string(template.language), "file": .string(file)]),
      "wrote \(file); translate it, then run `marquee language add \(file)`")
  }

  private static func add(_ given: OperationArguments<NoContent, LanguageReport>) throws -> CommandResult {
    let answer = try given.call.upload(given[0], given.arguments)
    let report = answer.value
    let rest = report.translated < report.total ? "; the others are shown in English" : ""
    let outcome = "\(report.language): \(report.translated) of \(report.total) texts are translated\(rest)"
    return CommandResult(answer.json, lines: (report.warnings ?? []).map { "warning: \($0)" } + [outcome])
  }
}

// Decides which field each column of a catalogue fills, and remembers that for the report.

import Records

/// How a column, or a key of the JSON records, was understood.
public struct ColumnUse: Equatable, Sendable {
  public var name: String
  /// Nil if it is ignored.
  public var field: String?
  /// The first value that is not empty.
  public var example: String?
}

/// The user's own choices, such as `Nr=video_id,Score=ignore`.
public struct ColumnMapping {
  private static let ignore = "ignore"

  /// By `Field.key`; a nil target ignores the column.
  fileprivate var targets: [String: Target?] = [:]

  public init(_ text: String = "") throws(RecordFailure) {
    for pair in text.split(separator: ",") {
      let sides = pair.split(separator: "=").map(\.withoutPadding)
      guard sides.count == 2, sides[1] == Self.ignore || Target.named(sides[1]) != nil else {
        let fields = Field.allCases.map(\.rawValue).joined(separator: ", ")
        throw RecordFailure("expected COLUMN=FIELD, not \(pair); FIELD is \(Self.ignore) or one of \(fields)")
      }
      targets.updateValue(Target.named(sides[1]), forKey: Self.key(sides[0]))
    }
  }

  /// A name such as "#" has no letters.
  fileprivate static func key(_ name: String) -> String { Field.key(name).isEmpty ? name : Field.key(name) }

  func target(of name: String) -> Target? { targets[Self.key(name)] ?? Target.guessed(from: name.withoutPadding) }

  func fields(of names: [String]) -> [Field] { names.compactMap { target(of: $0)?.field } }
}

final class Columns {
  struct Plan {
    /// For each name; nil where the column is ignored.
    var targets: [Target?] = []
    /// For each name, its index in `uses`.
    var uses: [Int?] = []
    /// For each name; nil where the column is read, or ignored by name.
    var kinds: [ColumnScreen.Kind?] = []
    var problem: String?

    func has(_ field: Field) -> Bool { targets.contains { $0?.field == field } }
  }

  private static let maxUses = 1000
  private static let maxPlans = 64
  /// Finds the cells of ignored columns that may limit where, when or to whom a title is shown.
  private static let screen = ColumnScreen(
    harmlessWords: """
      id ids nr number index row position rank title name original sort year startyear endyear release released air
      aired added created updated modified timestamp budget revenue gross boxoffice runtime duration length minutes
      season seasons episode language languages spoken audio subtitles sprache langue idioma genre genres keywords tag
      tags tagline overview description cast crew director writer writers producer composer studio company companies
      publisher network networks collection belongs homepage url link path poster backdrop video format quality
      resolution color colour aspectratio popularity views likes reviews metascore userrating userratings awards
      oscars wins nominations width height w h averagerating
      """,
    fillerWords: "date at by of to first last num total user movie film episodes imdb tmdb",
    harmlessSubjects: "production origin filming imdb tmdb average avg critic score star stars vote votes count",
    stopStems: "embargo blackout holdback restrict block withdraw takedown takendown hidden draft private unlisted"
      + " unpublish inactive disabled delet removed archived banned exclu adult explicit nsfw mature premium gesperrt",
    permitWords: "active enabled available visible published public live approved cleared licensed status state"
      + " aktiv sichtbar veröffentlicht",
    termStems: "territor geofenc license licenc licensing lizenz window expir availab verfügbar disponib visibility"
      + " until validfrom validto enddate startdate golive publishat publishdate sunset sunrise certif classific"
      + " maturity advisory parental agerating agelimit minage freigabe allowed",
    termWords: "country countries region regions market markets geo land länder pays rights start starts end ends from"
      + " publish plan plans tier tiers access age ages rating ratings rated audience kids fsk bbfc mpaa kijkwijzer",
    stopValues: "draft unpublished withdrawn embargoed takendown")

  private(set) var uses: [ColumnUse] = []
  private let mapping: ColumnMapping
  private let warnings: Findings
  private var indexes: [String: Int] = [:]
  /// A table has one set of names, but JSON records may each have their own.
  private var plans: [[String]: Plan] = [:]

  init(_ mapping: ColumnMapping, warnings: Findings) {
    self.mapping = mapping
    self.warnings = warnings
  }

  func plan(for names: [String]) -> Plan {
    if let plan = plans[names] { return plan }
    var wanted = names.map(mapping.target)
    // Without another name, the original title is the name.
    if !wanted.contains(where: { $0?.field == .title }),
      let index = wanted.firstIndex(where: { $0?.field == .originalTitle && $0?.rank != 0 })
    {
      wanted[index]?.field = .title
    }
    var best: [[String]: Int] = [:]
    var plan = Plan()
    for case (let index, let target?) in wanted.enumerated() {
      let rank = best[target.slot].flatMap { wanted[$0]?.rank } ?? .max
      if target.rank < rank { best[target.slot] = index }
    }
    for (index, name) in names.enumerated() {
      var target = wanted[index]
      // Every rating column counts, unless the user has chosen one.
      if let own = target, let other = best[own.slot], other != index,
        ![.rating, .adult].contains(own.field) || wanted[other]?.rank == 0
      {
        if wanted[other]?.rank != own.rank {
          target = nil
        } else if !own.field.isList {
          plan.problem =
            "The columns \"\(names[other].shortened)\" and \"\(name.shortened)\" are both \(own.name). Rename one."
        }
      }
      plan.targets.append(target)
      plan.kinds.append(target == nil ? kind(ofIgnored: name) : nil)
      plan.uses.append(note(name, field: target?.name))
    }
    if plans.count == Self.maxPlans { plans = [:] }
    plans[names] = plan
    return plan
  }

  /// Nil if the user has ignored it by name.
  func kind(ofIgnored name: String) -> ColumnScreen.Kind? {
    guard mapping.targets[ColumnMapping.key(name)] == nil else { return nil }
    let kind = Self.screen.kind(ofColumn: name)
    // A second column for a field, such as a release date beside the year.
    return kind == .unknown && mapping.target(of: name) != nil ? .harmless : kind
  }

  /// - Throws: if a cell that is not imported could restrict its title.
  static func check(ignored cell: RecordCell, of name: String, _ kind: ColumnScreen.Kind?) throws(Refusal) {
    guard let kind, screen.matters(cell, in: kind, mattersIfUnknown: RestrictionShape.matches) else { return }
    let subject = cell.shown == nil ? "It is not imported, but its empty cell" : "Its value is not imported, but"
    throw Refusal(
      "Column \"\(name.shortened)\": \(subject) could restrict the title. Map the column to a field, or pass"
        + " \(ColumnScreen.option(ignoring: ColumnScreen.list([name]))). For licence terms, import drafts and add their"
        + " windows first.", example: cell.shown)
  }

  /// - Returns: the column's index in `uses`.
  @discardableResult
  func note(_ name: String, field: String?) -> Int? {
    let name = name.shortened
    let key = "\(name)=\(field ?? "")"
    if indexes[key] == nil, uses.count < Self.maxUses {
      indexes[key] = uses.count
      uses.append(ColumnUse(name: name, field: field))
    }
    return indexes[key]
  }

  func noteExample(_ cell: RecordCell, of use: Int?) {
    if let use, uses[use].example == nil { uses[use].example = cell.shown?.shortened }
  }

  /// Reports, once, the columns whose values were not imported and the choices that matched no column.
  func finish() {
    let ignored = uses.filter {
      $0.field == nil && $0.example != nil && mapping.targets[ColumnMapping.key($0.name)] == nil
    }
    if !ignored.isEmpty {
      let names = ignored.map { "\"\($0.name)\"" }.joined(separator: ", ")
      warnings.add("Ignored columns: \(names). To import one, pass --columns COLUMN=FIELD.")
    }
    for key in Set(mapping.targets.keys).subtracting(uses.map { ColumnMapping.key($0.name) }).sorted() {
      warnings.add("--columns names \"\(key)\", but the file has no such column.")
    }
  }
}

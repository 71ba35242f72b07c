// Builds a title's JSON from a record's cells.

import Base
import Catalog
import Records
import Viewers

struct TitleBuilder {
  static let idOffer = "To make IDs from the names, pass --make-ids."
  /// A larger object is passed on as it is, and refused by the title's checks.
  private static let maxMembers = 1000
  private static let neverCleared: Set<Field> = [.id, .title, .type, .state, .episodeOf, .listedAs, .adult]
  /// What other catalogues write under "status" for a title that is simply out.
  private static let productionStatuses: Set = [
    "released", "ended", "continuing", "running", "returningseries", "canceled", "active", "available", "public",
  ]
  private static let nestedNumbers: Set = ["season_number", "episode_number", "duration_ms", "from_ms", "to_ms"]
  private static let nestedNames: [Field: [String]] = [
    .episodes: ["season_number", "episode_number", "episode_id", "title", "synopsis", "duration_ms"],
    .markers: ["kind", "from_ms", "to_ms", "episode_id"], .translations: ["title", "synopsis", "artwork"],
  ]
  private static let nestedAliases = [
    "season": "season_number", "episode": "episode_number", "number": "episode_number", "id": "episode_id",
    "videoid": "episode_id", "name": "title", "description": "synopsis", "overview": "synopsis", "plot": "synopsis",
  ]

  let columns: Columns
  let conventions: CellReader.Conventions
  let warnings: Findings
  /// Whether a null inside a value clears that part.
  let keepsNulls: Bool

  func title(_ record: Record, plan: Columns.Plan) throws(Refusal) -> JSON {
    if let problem = record.problem { throw Refusal(problem) }
    for (cell, use) in zip(record.cells, plan.uses) { columns.noteExample(cell, of: use) }
    if let problem = plan.problem { throw Refusal(problem) }
    var title = JSON.object([])
    for (index, cell) in record.cells.enumerated() {
      guard let target = plan.targets[index] else {
        try Columns.check(ignored: cell, of: record.names[index], plan.kinds[index])
        continue
      }
      func described(_ message: String) -> String { "Column \"\(record.names[index].shortened)\": \(message)" }
      let reader = CellReader(target: target, cell: cell, conventions: conventions) { message in
        warnings.add(described(message), line: record.line, example: cell.shown)
      }
      var episodes: [JSON] = []
      do {
        guard let value = try reader.value(), !Self.isMilderRating(value, target, in: title) else { continue }
        if target.field == .episodes { episodes = value.array ?? [] }
        if target.field == .adult, value == .bool(false) { continue }
        title = Self.merging(
          target.path.isEmpty ? cleaned(value, of: target.field) : value, at: target.slot[...], title)
      } catch {
        guard Self.mayBeLeftOut(cell, target) else {
          if case .unreadable = cell { throw Refusal(described(error.message)) }
          throw Refusal(described(error.message), example: cell.shown)
        }
        if target.field == .state, !Self.productionStatuses.contains(Field.key(cell.shown ?? "")) {
          try Columns.check(ignored: cell, of: record.names[index], .status)
        }
        reader.warn("\(error.message) The value is left out.")
      }
      try checkIgnoredMembers(of: episodes)
    }
    title = derivingFromName(title, plan: plan, line: record.line)
    // The catalogue may have the title already, so only a row without an ID must have a name.
    let field = conventions.makesIDs ? Field.title : .id
    if title[Field.id.member] == nil {
      let offer = field == .id && title[Field.title.member] != nil ? " \(Self.idOffer)" : ""
      guard plan.has(field) else {
        throw Refusal(
          "\(field.member) is missing. If it has another name, pass --columns NAME=\(field.member).\(offer)")
      }
      throw Refusal("\(field.member) is empty, but every title needs one.\(offer)")
    }
    return clearing(title, by: record, plan: plan)
  }

  /// An episode's own rating or state needs a row of its own, and must not be dropped from the series' list.
  private func checkIgnoredMembers(of episodes: [JSON]) throws(Refusal) {
    let known = Self.nestedNames[.episodes] ?? []
    for member in episodes.lazy.flatMap({ $0.members ?? [] })
    where !known.contains(member.key) && Self.nestedAliases[Field.key(member.key)] == nil {
      let name = "\(Field.episodes.rawValue).\(member.key)"
      try Columns.check(ignored: .value(member.value), of: name, columns.kind(ofIgnored: name))
    }
  }

  /// Adds null for each field that the record clears, unless another column has given it a value.
  private func clearing(_ title: JSON, by record: Record, plan: Columns.Plan) -> JSON {
    var title = title
    for case (let cell, let target?) in zip(record.cells, plan.targets) where cell.shown == nil {
      let isExplicit = cell == .value(.array([])) || (record.hasExplicitNulls && cell == .value(.null))
      if isExplicit, target.field == .title, title[Field.title.member] == nil {
        warnings.add("A title's name cannot be cleared, so it is kept.", line: record.line)
      }
      guard isExplicit || conventions.clearsEmpty, !target.isVague, !Self.neverCleared.contains(target.field) else {
        continue
      }
      // A translation cannot be without its title.
      let slot = target.field == .translations && target.path.last == "title" ? target.slot.dropLast() : target.slot
      let parent = slot.dropLast().reduce(title as JSON?) { $0 == .null ? $0 : $0?[$1] }
      guard parent != .null, parent?[slot[slot.count - 1]] == nil else { continue }
      title = Self.merging(.null, at: slot[...], title)
    }
    return title
  }

  /// Whether a member of an episode, or of an object such as `ratings`, goes to the node.
  private func isKept(_ member: JSON.Member) -> Bool {
    RecordCell.value(member.value).shown != nil || (keepsNulls && member.value == .null)
  }

  private func derivingFromName(_ title: JSON, plan: Columns.Plan, line: Int) -> JSON {
    guard var name = title[Field.title.member]?.string else { return title }
    var title = title
    // An export has no year for a title without one, but always a state, and must import unchanged.
    let isExport = plan.targets.contains { $0?.field == .state && $0?.isVague == false }
    if !plan.has(.year), !isExport, let dated = CatalogName.splittingYear(name) {
      warnings.add(
        "The year is taken out of the name, unless it is an episode's. To keep it there, add a year column.",
        line: line, example: name)
      title = Self.merging(.string(name), at: [ImportLine.datedTitle], title)
      name = dated.name
      // The ID is made from the name before this, so that a list that was imported earlier replaces its titles.
      let shown = CatalogName.withArticlesInFront(name)
      title = Self.merging(.object(["title": .string(shown), "release_year": .integer(dated.year)]), at: [], title)
    }
    guard conventions.makesIDs, title[Field.id.member] == nil else { return title }
    let id = CatalogName.id(name: name, year: title[Field.year.member]?.integer)
    return Self.merging(.string(id), at: [Field.id.member], title)
  }

  /// The strictest of several rating columns counts.
  private static func isMilderRating(_ value: JSON, _ target: Target, in title: JSON) -> Bool {
    guard target.field == .rating, let earlier = title[Field.rating.member]?.string else { return false }
    return value.string.map { Maturity(rating: $0) <= Maturity(rating: earlier) } ?? true
  }

  private static func mayBeLeftOut(_ cell: RecordCell, _ target: Target) -> Bool {
    // A stored rating, or its series', may be milder than the one that cannot be read.
    if target.field == .rating, case .unreadable = cell { return false }
    // Other catalogues use these names for counts: 24 episodes, 1,500 ratings.
    let isCount = [.episodes, .ratings].contains(target.field) && cell.shown.flatMap(TypedNumber.value) != nil
    return target.isVague || isCount || target.field == .popularity
  }

  /// Lists from several columns are joined, and so are the fields of objects.
  private static func merging(_ value: JSON, at path: ArraySlice<String>, _ old: JSON?) -> JSON {
    guard let name = path.first else {
      if let items = old?.array, let more = value.array { return .array(items + more) }
      guard let old, let members = value.members, members.count <= maxMembers else { return value }
      return members.reduce(old) { merging($1.value, at: [$1.key], $0) }
    }
    var members = old?.members ?? []
    if let index = members.firstIndex(where: { $0.key == name }) {
      members[index].value = merging(value, at: path.dropFirst(), members[index].value)
    } else {
      members.append(JSON.Member(name, merging(value, at: path.dropFirst(), nil)))
    }
    return .object(members)
  }

  /// Applies the rules for columns inside episodes, markers, translations, ratings and artwork.
  private func cleaned(_ value: JSON, of field: Field) -> JSON {
    switch field {
    case .episodes, .markers: return .array((value.array ?? []).map { nested($0, in: field) })
    case .translations, .ratings, .artwork:
      let members = (value.members ?? []).filter(isKept).map { member in
        JSON.Member(member.key, field == .translations ? nested(member.value, in: field) : Self.text(member.value))
      }
      return .object(members)
    default: return value
    }
  }

  private func nested(_ object: JSON, in field: Field) -> JSON {
    guard let members = object.members, members.count <= Self.maxMembers, let known = Self.nestedNames[field] else {
      return object
    }
    var result: [JSON.Member] = []
    for member in members where isKept(member) {
      var name: String? = member.key
      if !known.contains(member.key) {
        let key = Field.key(member.key)
        name = known.first { Field.key($0) == key } ?? Self.nestedAliases[key]
      }
      guard let name, known.contains(name), name == member.key || object[name] == nil,
        !result.contains(where: { $0.key == name })
      else {
        columns.noteExample(.value(member.value), of: columns.note("\(field.rawValue).\(member.key)", field: nil))
        continue
      }
      result.append(JSON.Member(name, Self.nestedValue(member.value, named: name)))
    }
    return .object(result)
  }

  private static func nestedValue(_ value: JSON, named name: String) -> JSON {
    guard nestedNumbers.contains(name) else { return text(value) }
    let number = value.number ?? value.string.flatMap { TypedNumber.value($0.withoutPadding) }
    return number.flatMap { Int64(exactly: $0) }.map(JSON.integer) ?? value
  }

  private static func text(_ value: JSON) -> JSON { value.integer.map { .string(String($0)) } ?? value }
}

/// Why a record is not imported.
struct Refusal: Error {
  var message: String
  var example: String?

  init(_ message: String, example: String? = nil) {
    self.message = message
    self.example = example
  }
}

// Changes to some fields of a title, as a JSON merge patch (RFC 7396): an absent field is kept, and null clears it.

import Base
import Titles
import Web

/// The schema of a patch.
public struct TitlePatch: APIObject {
  public static var blank: Self { Self() }

  public func list(_ field: inout APIFields) {
    for known in Title.fields {
      var value: JSON?
      field(known.name, &value, known.note, kind: .nullable(Self.patch(of: known.kind)), format: known.format)
    }
  }

  /// Maps and objects are merged too.
  private static func patch(of kind: RouteField.Kind) -> RouteField.Kind {
    switch kind {
    case .map(let value): return .map(of: .nullable(patch(of: value)))
    case .object(var fields, let name?):
      for index in fields.indices { fields[index].isRequired = false }
      return .object(fields, name: { name() + "Patch" })
    default: return kind
    }
  }
}

extension JSON {
  /// With these members in place of those of the same names.
  func setting(_ changes: [Member]) -> JSON {
    let named = Set(changes.map(\.key))
    return .object((members ?? []).filter { !named.contains($0.key) } + changes)
  }

  func applying(patch: JSON) -> JSON {
    guard let changes = patch.members else { return patch }
    let named = Set(changes.map(\.key))
    let old = Dictionary((members ?? []).map { ($0.key, $0.value) }) { first, _ in first }
    let changed = changes.filter { $0.value != .null }.map {
      Member($0.key, (old[$0.key] ?? .null).applying(patch: $0.value))
    }
    return .object((members ?? []).filter { !named.contains($0.key) } + changed)
  }
}

extension Title {
  /// Only the named fields are checked, so a title that plain CQL wrote past their limits can still be edited.
  /// - Parameter mergesEpisodes: whether each episode in the patch's list keeps the fields that it lacks there.
  func applying(patch: JSON, mergesEpisodes: Bool) throws(Problem) -> Title {
    let named = patch.members ?? []
    // Clearing the state would publish the title.
    let cleared = Set(named.filter { $0.value == .null }.map(\.key)).subtracting(["video_id", "state"])
    var result = cleared.isEmpty ? self : Title(response: .object(apiMembers.filter { !cleared.contains($0.key) }))
    var changes = named.map { member in
      JSON.Member(member.key, merged(member, name: patch["title"] ?? .string(title), mergesEpisodes: mergesEpisodes))
    }
    let keepsName = patch["title"] == nil
    if keepsName { changes.append(JSON.Member("title", "x")) }
    try result.read(RequestValue(.object(changes)))
    if keepsName { result.title = title }
    return result
  }

  private func merged(_ change: JSON.Member, name: JSON, mergesEpisodes: Bool) -> JSON {
    switch change.key {
    case "artwork": return artwork.apiJSON.applying(patch: change.value)
    case "ratings": return ratings.apiJSON.applying(patch: change.value)
    case "translations": return Self.naming(translations.apiJSON.applying(patch: change.value), name)
    case "episodes" where mergesEpisodes: return change.value.array.map { .array(completing($0)) } ?? change.value
    default: return change.value
    }
  }

  /// Many films keep their name in another language, so a translation that has none gets the title's own.
  private static func naming(_ translations: JSON, _ name: JSON) -> JSON {
    guard let languages = translations.members else { return translations }
    return .object(
      languages.map { one in
        let lacksName = one.value.members?.isEmpty == false && one.value["title"] == nil
        return lacksName ? JSON.Member(one.key, one.value.setting([JSON.Member("title", name)])) : one
      })
  }

  /// Adds to each episode that it lists already the fields that the given one lacks.
  func completing(_ given: [JSON]) -> [JSON] {
    let listed = Dictionary(episodes.map { ($0.id, $0) }) { first, _ in first }
    return given.map { episode in
      episode["episode_id"]?.string.flatMap { listed[$0] }?.json.applying(patch: episode) ?? episode
    }
  }

  /// Checks a line of an import without the stored title, which may supply whatever the line lacks.
  public init(checking line: JSON) throws(Problem) {
    let request = try TitleRequest(importing: line, replaces: false)
    var stored = Title(id: request.id, title: "x")
    if line["episodes"]?.array?.isEmpty == false { stored.type = "series" }
    for language in line["translations"]?.members ?? [] {
      stored.translations[language.key] = Translation(title: "x", synopsis: nil)
    }
    let ids = (line["episodes"]?.array ?? []).compactMap { $0["episode_id"]?.string }
    stored.episodes = ids.enumerated().map { Episode(season: 10_000, number: Int64($0), id: $1, title: "x") }
    self = try request.result(changing: stored, isEpisode: false)
    try checkNames()
  }
}

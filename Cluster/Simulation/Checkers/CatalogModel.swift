// Who may watch what, as the manual states it. It shares no code with the services. Times are milliseconds since 1970.

public struct CatalogModel {
  public struct Window {
    public var id = ""
    public var isBlackout = false
    public var country: String?
    public var plan: String?
    public var start: Int64?
    public var end: Int64?

    public init() {}
  }

  /// A film, a series, an episode or a trailer.
  public struct Item {
    public var state = "live"
    public var liveFrom: Int64?
    public var isAnnounced = false
    public var isDeleted = false
    public var isTakenDown = false
    /// By country, and under "" for all others.
    public var minimumAges: [String: Int] = [:]
    public var windows: [Window] = []
    /// From its first admitting window on, until an editor opens it.
    public var needsWindow = false
    /// The name of its files; nil without video.
    public var encode: String?
    /// Nil unless it is a series.
    public var episodes: [String]?
    /// It stays one when it leaves its series.
    public var isEpisode = false

    public var isClosed: Bool { needsWindow && windows.allSatisfy(\.isBlackout) }

    public init() {}
  }

  public struct Viewer: Sendable {
    let age: Int
    /// Nil for a visitor, who may be anywhere.
    let country: String?
    let plan: String

    public init(age: Int, country: String?, plan: String) {
      self.age = age
      self.country = country
      self.plan = plan
    }
  }

  /// A window is shut for this long after its start and before its end.
  public static let margin: Int64 = 10_000
  private static let unratedAge = 18

  private var items: [String: Item] = [:]

  public init() {}

  public subscript(id: String) -> Item {
    get { items[id] ?? Item() }
    set { items[id] = newValue }
  }

  public func series(of id: String) -> String? { items.first { $0.value.episodes?.contains(id) == true }?.key }

  /// Whether its name may be shown.
  public func sees(_ viewer: Viewer, _ id: String, at now: Int64) -> Bool {
    if admits(viewer, id, at: now) { return true }
    guard let series = series(of: id), self[id].isAnnounced, let date = self[id].liveFrom, now < date else {
      return false
    }
    return admits(viewer, series, at: now) && admits(viewer, id, at: date + Self.margin)
  }

  public func plays(_ viewer: Viewer, _ id: String, at now: Int64) -> Bool {
    if let episodes = self[id].episodes { return episodes.contains { plays(viewer, $0, at: now) } }
    return self[id].encode != nil && admits(viewer, id, at: now)
  }

  public func plays(_ viewer: Viewer, trailer id: String, of title: String, at now: Int64) -> Bool {
    let trailer = self[id]
    return admits(viewer, title, at: now) && trailer.state == "draft" && !trailer.isDeleted && trailer.encode != nil
      && suits(viewer, trailer, unrated: 0) && isLicensed(viewer, trailer, at: now)
  }

  /// Whether nobody at all may have its images.
  public func isSecret(_ id: String, at now: Int64) -> Bool {
    guard isPublished(self[id], at: now), !self[id].isTakenDown else { return true }
    return self[id].isEpisode && series(of: id).map { isSecret($0, at: now) } ?? true
  }

  /// When the viewer can first no longer play it; nil for never.
  public func end(_ viewer: Viewer, _ id: String, after now: Int64) -> Int64? {
    moments.filter { $0 > now && !plays(viewer, id, at: $0) }.min()
  }

  /// All at which an answer may change.
  public var moments: [Int64] {
    let edges = items.values.flatMap(\.windows).flatMap { [$0.start, $0.end] }.compactMap(\.self)
    return items.values.compactMap(\.liveFrom) + edges.flatMap { [$0 - Self.margin, $0 + Self.margin] }
  }

  public func admits(_ viewer: Viewer, _ id: String, at now: Int64) -> Bool {
    let item = self[id]
    guard isPublished(item, at: now), isLicensed(viewer, item, at: now) else { return false }
    guard item.isEpisode else { return suits(viewer, item, unrated: Self.unratedAge) }
    return suits(viewer, item, unrated: 0) && series(of: id).map { admits(viewer, $0, at: now) } == true
  }

  private func isPublished(_ item: Item, at now: Int64) -> Bool {
    item.state == "live" && !item.isDeleted && (item.liveFrom ?? 0) <= now
  }

  private func suits(_ viewer: Viewer, _ item: Item, unrated: Int) -> Bool {
    let countries = viewer.country.map { [$0] } ?? [""] + item.minimumAges.keys
    return countries.allSatisfy { (item.minimumAges[$0] ?? item.minimumAges[""] ?? unrated) <= viewer.age }
  }

  /// Tries every second within the margin. Windows begin and end on whole seconds.
  private func isLicensed(_ viewer: Viewer, _ item: Item, at now: Int64) -> Bool {
    guard !item.isTakenDown else { return false }
    guard item.needsWindow || !item.windows.isEmpty else { return true }
    return stride(from: now - Self.margin, through: now + Self.margin, by: 1000).allSatisfy { moment in
      let applying = item.windows.filter { window in
        let isThere = window.country == nil || window.country == viewer.country
        return (isThere || (window.isBlackout && viewer.country == nil)) && (window.plan ?? viewer.plan) == viewer.plan
          && ((window.start ?? 0)..<(window.end ?? .max)).contains(moment)
      }
      return !applying.contains(where: \.isBlackout) && (!applying.isEmpty || !item.needsWindow)
    }
  }
}

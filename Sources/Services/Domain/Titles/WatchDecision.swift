// The one rule for who may see, play or download a title. It reads no store and no clock. Lists give it the shelf's
// facts, and routes that sign URLs give it the store's.

import Viewers

public struct WatchDecision: Sendable {
  /// What is watched of a film or a series. Its restrictions are added to the title's.
  public enum Part: Sendable {
    case whole
    case episode(Restrictions)
    case trailer(Restrictions)
  }

  /// Nil if it may be played and downloaded.
  public private(set) var refusal: WatchRefusal?
  private let title: Restrictions
  private let part: Part
  private let viewer: Viewer?
  private let now: Int64

  /// - Parameter viewer: nil asks whether anybody may watch it.
  public init(_ title: Restrictions, _ part: Part = .whole, hasVideo: Bool = true, for viewer: Viewer?, at now: Int64) {
    self.title = title
    self.part = part
    self.viewer = viewer
    self.now = now
    refusal = refusal(at: now) ?? (hasVideo ? nil : .noVideo)
  }

  public var isPlayable: Bool { refusal == nil }

  /// Whether nothing but its video may be missing.
  public var isReleased: Bool { refusal == nil || refusal == .noVideo }

  /// Whether its name and description may be shown.
  public var isVisible: Bool {
    switch refusal {
    case nil, .noVideo, .scheduled(_, isAnnounced: true): true
    default: false
    }
  }

  /// - Throws: the refusal.
  public func permit() throws(WatchRefusal) -> WatchPermit {
    if let refusal { throw refusal }
    return WatchPermit(decision: self)
  }

  /// For a filter over many titles, which needs no more than this.
  static func refusal(ofTitle title: borrowing Restrictions, for viewer: Viewer?, at now: Int64) -> WatchRefusal? {
    guard title.state == .live, !title.isDeleted else { return .unpublished }
    guard title.liveFromMilliseconds <= now else { return .scheduled(title.liveFromMilliseconds, isAnnounced: false) }
    return refusal(byTermsOf: title, unrated: Maturity(rating: nil), for: viewer, at: now)
  }

  private func refusal(at now: Int64) -> WatchRefusal? {
    if let refusal = Self.refusal(ofTitle: title, for: viewer, at: now) { return refusal }
    switch part {
    case .whole: return nil
    case .trailer(let own):
      guard own.state == .draft, own.episodeState == nil, !own.isDeleted else { return .unpublished }
      return Self.refusal(byTermsOf: own, unrated: .kids, for: viewer, at: now)
    case .episode(let own):
      guard (own.episodeState ?? own.state) == .live, !own.isDeleted else { return .unpublished }
      let start = own.liveFromMilliseconds
      guard now < start else { return Self.refusal(byTermsOf: own, unrated: .kids, for: viewer, at: now) }
      // A date is announced only to viewers who may watch then. A licence often begins at that same moment.
      let isAdmitted = refusal(at: start + TitleRights.skewMilliseconds) == nil
      return isAdmitted ? .scheduled(start, isAnnounced: own.isAnnounced) : .unpublished
    }
  }

  private static func refusal(
    byTermsOf terms: borrowing Restrictions, unrated: Maturity, for viewer: Viewer?, at now: Int64
  ) -> WatchRefusal? {
    guard let viewer else { return terms.rights?.refusalOfEverybody(nowMilliseconds: now).map(WatchRefusal.licence) }
    guard maturity(of: terms, unrated: unrated, in: viewer.countries) <= viewer.maturity else { return .maturity }
    return terms.rights?.refusal(of: viewer, nowMilliseconds: now).map(WatchRefusal.licence)
  }

  /// The strictest among the countries in which the viewer may be.
  private static func maturity(of terms: borrowing Restrictions, unrated: Maturity, in countries: [String]) -> Maturity
  {
    let general = terms.maturity ?? unrated
    let byCountry = terms.maturityByCountry
    guard !byCountry.isEmpty else { return general }
    if countries.contains(Viewer.anywhere) { return byCountry.values.reduce(general, max) }
    return countries.lazy.map { byCountry[$0] ?? general }.max() ?? general
  }

  /// Whether an episode's own rating admits the viewer.
  static func suits(_ episode: Restrictions, _ viewer: Viewer) -> Bool {
    maturity(of: episode, unrated: .kids, in: viewer.countries) <= viewer.maturity
  }

  /// Whether an episode's rating leaves out none of the profiles that its series admits.
  static func isNoStricter(_ episode: Restrictions, than series: Restrictions) -> Bool {
    let countries = Set(episode.maturityByCountry.keys).union(series.maturityByCountry.keys)
    return (countries.map { [$0] } + [[]]).allSatisfy {
      maturity(of: episode, unrated: .kids, in: $0) <= maturity(of: series, unrated: Maturity(rating: nil), in: $0)
    }
  }

  fileprivate func firstRefusal(before limit: Int64) -> Int64? {
    var moment = now
    repeat {
      switch part {
      case .whole: moment = title.nextChange(after: moment)
      case .episode(let own), .trailer(let own):
        moment = min(title.nextChange(after: moment), own.nextChange(after: moment))
      }
    } while moment < limit && refusal(at: moment) == nil
    return moment < limit ? moment : nil
  }
}

/// Proof of a decision in the viewer's favour. `MediaSigner` signs no viewer's URL without one.
public struct WatchPermit: Sendable {
  fileprivate let decision: WatchDecision

  /// When the viewer will no longer be admitted, if nothing is edited; milliseconds since 1970.
  public func end(atLatest limit: Int64) -> Int64 { decision.firstRefusal(before: limit) ?? limit }
}

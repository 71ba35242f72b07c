// Everything that waits for a feature level, because nodes of an earlier release could not read or honour it.
// Code asks for a feature by name, never for a level. `marquee version --json` lists this table.

public enum FeatureGate: String, CaseIterable, Sendable {
  case stripeDifferences, refreshRetries, orderedEdits, adoptedBackups, keptRevocations, episodeLicensors
  case cachedTitleFacts, heartbeatJournals
  case imageVersions, reportedAttempts, watchedSources, keyTiers, viewingSequences, otherNames, news

  /// A level is closed once a release has had it. A new feature takes the number of `FeatureLevel.newest`.
  private var row: (level: UInt8, summary: StaticString) {
    switch self {
    case .stripeDifferences: (6, "More kinds of billing difference, and a limit on renewals that errors hold up")
    case .refreshRetries: (6, "Retries of a refresh that void the earlier answer")
    case .orderedEdits: (6, "Edits of titles that are always ordered, and large versions that share chunks")
    case .adoptedBackups: (6, "The adoption of a backup target by a restored cluster")
    case .keptRevocations: (6, "Undoing revocations in a restore")
    case .episodeLicensors: (6, "Viewing sums for each episode")
    case .imageVersions: (6, "Image URLs that name a version, and images by language")
    case .reportedAttempts: (6, "Failed starts that are known by a player's silence")
    case .watchedSources: (6, "Probes of edges, and steering by what players report")
    case .keyTiers: (6, "Titles with a key for audio and for each tier of resolution")
    case .viewingSequences: (6, "A recommender that knows what is watched next")
    case .otherNames: (6, "Titles' original titles and aliases, and artwork URLs by language")
    case .news: (6, "News by email, reminders, and reasons for cancelling")
    case .cachedTitleFacts: (6, "Starts that take a title's rights and encode from memory")
    case .heartbeatJournals: (6, "Heartbeats that are stored in batches, and forwarded to their node")
    }
  }

  public var level: FeatureLevel { FeatureLevel(row.level) }
  public var summary: String { row.summary.description }
}

extension FeatureLevel {
  public func allows(_ feature: FeatureGate) -> Bool { self >= feature.level }
}

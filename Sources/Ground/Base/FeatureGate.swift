// Everything that waits for a feature level, because nodes of an earlier release could not read or honour it.
// Code asks for a feature by name, never for a level. The manual's reference is generated from this table.

public enum FeatureGate: String, CaseIterable, Sendable {
  case repair, rollbackDetection, backups, snapshots, tableRenames, columnKinds, indexes, clusterFigures
  case signOutList, streamLeases, widerPriceBooks, disputeFees, quickRenditions, twoScreenLadders, edges
  case backupHistories, probingGossip, schemaRelay, machineMoves, sharedReads, textAnalyzers, viewBackfill
  case watchedStreams, versionedTakeDowns, streamsWithoutHeartbeats, eventsByMinute, ownPlans, importedSubscriptions
  case shardedBilling, shardedEmails, signInByCode, trailersAndLicensors, sharedSources, studioMasters, lateTracks
  case parallelEncodes, cpuLimitFailures, largeFleets
  case markerDetection, singleSizeRenditions
  case serviceLevels
  case crashNotices, recentFailures, diskNotices, billingClock, outageGrace
  case episodePositions, announcementsAndDeletions, checkedDownloads, restingProfiles, profilePreferences
  case providerComparison, chargeNotices, subscriptionSupport, taxDetails, morePaymentMethods, accountEmails
  case stripeDifferences
  case retention, cdnSegments, settingsComparison, indexPlans
  case refreshRetries, orderedEdits, adoptedBackups, keptRevocations, episodeLicensors

  /// A level is closed once a release has had it. A new feature takes the number of `FeatureLevel.newest`.
  private var row: (level: UInt8, summary: StaticString) {
    switch self {
    case .repair: (3, "Repair, and the purging of tombstones and expired values")
    case .rollbackDetection: (3, "The detection of a data directory that has gone back in time")
    case .backups: (3, "Backup and restore")
    case .snapshots: (3, "Snapshots across the cluster")
    case .tableRenames: (3, "Renaming tables, which the migration from format 1 needs")
    case .columnKinds: (3, "User-defined types, counters and column masks")
    case .indexes: (3, "Secondary indexes and materialized views")
    case .clusterFigures: (3, "Other nodes' figures in the console")
    case .signOutList: (3, "A list of sign-outs that every node writes")
    case .streamLeases: (3, "Heartbeats without a consensus round")
    case .widerPriceBooks: (3, "More currencies, prices and sellers' details in price books")
    case .disputeFees: (3, "Several fees for one dispute")
    case .quickRenditions: (3, "A quick first rendition")
    case .twoScreenLadders: (3, "Scoring large sources on two screens, and an alternate rendition at 720p")
    case .edges: (3, "Edge caches")
    case .backupHistories: (4, "Histories in backup targets, and backups that all nodes share")
    case .probingGossip: (4, "Gossip of constant cost")
    case .schemaRelay: (4, "Schema changes relayed from node to node")
    case .machineMoves: (4, "Machines that join in one move, and several moves at once")
    case .sharedReads: (4, "Reads and scans that nodes share")
    case .textAnalyzers: (4, "SASI's DelimiterAnalyzer and other options that split text")
    case .viewBackfill: (4, "The backfill of materialized views")
    case .watchedStreams: (4, "Heartbeats without reads")
    case .versionedTakeDowns: (4, "A version for the list of take-downs")
    case .streamsWithoutHeartbeats: (4, "Streams for players that send no heartbeats")
    case .eventsByMinute: (4, "Events in partitions by minute")
    case .ownPlans: (4, "Own plans, and price books that take effect at once")
    case .importedSubscriptions: (4, "Imported subscriptions, and their cards' mandates")
    case .shardedBilling: (4, "A queue of invoices, and a billing schedule that grows with the cluster")
    case .shardedEmails: (4, "A sharded email queue, customer imports and changes of email address")
    case .signInByCode: (4, "Sign-in by code")
    case .trailersAndLicensors: (4, "Titles' trailers and licensors")
    case .sharedSources: (4, "Sources in shared folders, and versions of sources in S3")
    case .studioMasters: (4, "Audio maps and burnt-in subtitles")
    case .lateTracks: (4, "Changing a published title's tracks")
    case .parallelEncodes: (4, "Parallel analysis and audio in encode jobs")
    case .cpuLimitFailures: (4, "A failure code for an encode's CPU limit")
    case .largeFleets: (4, "More than 500 edges, edges above 16 TiB, and check-ins by region")
    case .serviceLevels: (5, "Service levels for CQL roles")
    case .crashNotices: (5, "Other nodes' crashes in marquee status")
    case .recentFailures: (5, "Other nodes' failed requests in GET /failures")
    case .diskNotices: (5, "Other nodes' full and stalled disks in marquee status")
    case .billingClock: (5, "The pause of billing after a long stop or a jump of all clocks")
    case .outageGrace: (5, "Streams and browsing that go on without a quorum")
    case .episodePositions: (5, "Stored positions and watched marks for each episode")
    case .announcementsAndDeletions: (5, "Announced episodes, and the deletion of titles")
    case .markerDetection: (5, "The detection of intros and credits")
    case .singleSizeRenditions: (5, "Renditions of one frame size, the conversion of older ones, and 10-bit AV1")
    case .checkedDownloads: (5, "Download URLs that end with a take-down or a sign-out")
    case .restingProfiles: (5, "Profiles that lock again after a rest")
    case .profilePreferences: (5, "Playback preferences that follow a profile to every device")
    case .providerComparison: (5, "Refunds made at Stripe, and the regular comparison with Stripe")
    case .chargeNotices: (5, "Notices before charges, imported prices, and withdrawals")
    case .subscriptionSupport: (5, "Support's changes to subscriptions, and limits on promotions and trials")
    case .taxDetails: (5, "Markets for regions, buyers' details, and evidence of the country")
    case .morePaymentMethods: (5, "Link and SEPA debit")
    case .retention: (5, "The removal of expired sign-ins, finished encode tasks and old viewing history")
    case .accountEmails: (5, "Cancellation links, confirmations of erasures, and remembered bounces")
    case .cdnSegments: (5, "Segments from a CDN, at URLs that it checks itself")
    case .settingsComparison: (5, "The comparison of all nodes' settings in marquee doctor")
    case .indexPlans: (5, "Intersected indexes, indexes within a partition, and filtered or static vector indexes")
    case .stripeDifferences: (6, "More kinds of billing difference, and a limit on renewals that errors hold up")
    case .refreshRetries: (6, "Retries of a refresh that void the earlier answer")
    case .orderedEdits: (6, "Edits of titles that are always ordered, and large versions that share chunks")
    case .adoptedBackups: (6, "The adoption of a backup target by a restored cluster")
    case .keptRevocations: (6, "Undoing revocations in a restore")
    case .episodeLicensors: (6, "Viewing sums for each episode")
    }
  }

  public var level: FeatureLevel { FeatureLevel(row.level) }
  public var summary: String { row.summary.description }
}

extension FeatureLevel {
  public func allows(_ feature: FeatureGate) -> Bool { self >= feature.level }
}

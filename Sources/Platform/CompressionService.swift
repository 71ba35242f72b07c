// The services' operations whose responses are compressed, in one list so that it can be reviewed.
//
// An operation belongs here only if its response never has a secret: a token, a signed URL, a key or a code. One that
// has a viewer's account data or whose ETag serves for If-Match stays out too. `PageService` adds the app's pages.

import Web

final class CompressionService: Service {
  private static let forViewers = [
    "home", "homeRow", "firstPicks", "similarTitles", "searchTitles", "title", "myList", "ratings", "history",
  ]
  private static let forAnyone = [
    "legalPage", "sitemap", "brandAsset", "deskBrandAsset", "pageServiceWorker", "desk", "deskScreen", "supportDesk",
    "supportDeskScreen", "console", "consoleScreen",
  ]
  private static let forEditors = [
    "listTitles", "listEpisodes", "exportTitles", "titleChanges", "titleVersions", "collections", "licencesForEditors",
  ]
  private static let forOperators = [
    "licences", "edges", "delivery", "experiments", "chart", "quality", "viewingReport", "subscriberReport", "jobs",
    "legalText", "languageTemplate", "attempts", "episodeReport", "retentionReport",
  ]

  func configure(_ options: inout DispatcherOptions, for listener: RouteListener) {
    options.compressedOperations.formUnion(Self.forViewers + Self.forAnyone + Self.forEditors + Self.forOperators)
  }
}

// The operators' console, on the admin listener. Like the viewer's pages it is one document that knows nobody; its
// scripts sign in, and use the routes that the command line does.

import HTTP
import Web

enum ConsolePages {
  static var routes: [Route] {
    [
      page("/console", operation: "console"), page("/console/{screen}", operation: "consoleScreen"),
      SiteFiles.route(listener: .admin, operation: "consoleAsset"),
    ]
  }

  private static func page(_ path: String, operation: String) -> Route {
    Route(
      .get, path, access: .open, listener: .admin, operation: operation, summary: "Returns a page of the console.",
      answers: [(200, "The page.")], result: .binary
    ) { _ in WebResponse(200, app: SiteFiles.embedded.consoleShell) }
  }
}

// The operators' console and the editors' desk. Like the viewer's pages, each is one document that knows nobody; its
// scripts sign in, and use the routes that the command line does.
//
// The desk is on both listeners, and shows the screens whose routes that listener has: titles on the public one, and
// customers and the business on the admin one.

import HTTP
import Web

enum StaffPages {
  static var routes: [Route] {
    [
      console("/console", operation: "console"), console("/console/{screen}", operation: "consoleScreen"),
      SiteFiles.route(listener: .admin, operation: "consoleAsset"),
      desk("/desk", on: .admin, operation: "supportDesk"), desk("/desk", on: .api, operation: "desk"),
      desk("/desk/{screen}", on: .api, operation: "deskScreen"),
      desk("/desk/{screen}", on: .admin, operation: "supportDeskScreen"),
    ]
  }

  private static func console(_ path: String, operation: String) -> Route {
    Route(
      .get, path, access: .open, listener: .admin, operation: operation, summary: "Returns a page of the console.",
      answers: [(200, "The page.")], result: .html
    ) { _ in WebResponse(200, app: SiteFiles.embedded.consoleShell, policy: .console) }
  }

  private static func desk(_ path: String, on listener: RouteListener, operation: String) -> Route {
    Route(
      .get, path, access: .open, listener: listener, operation: operation, summary: "Returns a page of the desk.",
      answers: [(200, "The page.")], result: .html
    ) { _ in
      let document = SiteFiles.embedded.deskShell.replacing("{listener}", with: listener == .admin ? "admin" : "api")
      return WebResponse(200, app: document, policy: .desk)
    }
  }
}

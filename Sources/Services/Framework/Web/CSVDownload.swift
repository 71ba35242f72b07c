// A report as a CSV file, in place of its JSON.

import HTTP

extension RouteField {
  public static var reportFormat: RouteField {
    RouteField("format", .oneOf(["json", "csv"]), isRequired: false, "Default: json.")
  }
}

extension RequestValue {
  /// For a query with `RouteField.reportFormat`.
  public func wantsCSV() throws(Problem) -> Bool { try optional("format")?.oneOf(["json", "csv"]) == "csv" }
}

extension WebResponse {
  /// - Parameter name: without its extension. It must need no escaping.
  public init(csv: [UInt8], name: String) {
    self.init(200, contentType: "text/csv; charset=utf-8", bytes: csv)
    head.add("Content-Disposition", "attachment; filename=\"\(name).csv\"")
    head.add("Cache-Control", "no-store")
  }

  public init(csvLines lines: [String], name: String) {
    self.init(csv: Array(lines.map { $0 + "\n" }.joined().utf8), name: name)
  }
}

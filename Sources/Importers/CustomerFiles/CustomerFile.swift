// What a file of customers holds, and how it was understood.

import Accounts
import Records
import Web

public struct CustomerFile: APIObject, Sendable {
  public struct Column: APIObject, Sendable {
    public static var blank: Self { Self() }
    public var name = ""
    public var target = ""

    public mutating func list(_ field: inout APIFields) {
      field("name", &name)
      field("field", &target, "What it is read as, or ignore.")
    }
  }

  public struct Finding: APIObject, Sendable {
    public static var blank: Self { Self() }
    public var message = ""
    public var example: String?
    public var lines: [Int] = []
    public var count = 0

    public static func all(of findings: Findings) -> [Finding] {
      findings.groups.map { Finding(message: $0.message, example: $0.example, lines: $0.lines, count: $0.count) }
    }

    public mutating func list(_ field: inout APIFields) {
      field("message", &message)
      field("example", &example)
      field("lines", &lines, "The first few.")
      field("count", &count)
    }
  }

  public static var blank: Self { Self() }
  public var format = ""
  public var columns: [Column] = []
  public var problems: [Finding] = []
  public var warnings: [Finding] = []
  public var customers: [ImportedCustomer] = []

  public mutating func list(_ field: inout APIFields) {
    field("format", &format)
    field("columns", &columns)
    field("problems", &problems, "Why rows were left out.")
    field("warnings", &warnings)
    field("customers", &customers)
  }
}

// Reads a whole file of customers before any is imported: the order of day and month, and duplicates, show only then.

import Accounts
import Records
import Text

public struct CustomerReader: Sendable {
  private static let maxRows = 250_000
  private static let maxTextBytes = 32 << 20
  private static let maxShownColumns = 200
  /// A node's limit for `unread_column`.
  private static let maxUnreadBytes = 256

  /// As in `Mail=email,Notes=ignore`.
  public var columns = ""
  /// As in `plan:price_1Q=monthly`.
  public var values = ""
  public var sheet: String?
  public var encoding: String?
  public var dateOrder: TypedDate.Order?
  /// For rows without one.
  public var country: String?

  public init() {}

  /// It blocks while it reads.
  /// - Throws: `RecordFailure`.
  public func read(_ path: String, problems: Findings, warnings: Findings) throws -> CustomerFile {
    var file = CustomerFile()
    let mapping = try CustomerColumns(columns)
    let rows = try rows(at: path, mapping, describing: &file, problems: problems, warnings: warnings)
    let proven = Set(rows.compactMap(\.provenDateOrder))
    let order = dateOrder ?? (proven.count == 1 ? proven.first : nil)
    var unread: [String] = []
    for row in rows {
      do throws(CustomerRow.Refusal) {
        var customer = try row.customer(dateOrder: order, warnings: warnings)
        let names = row.unreadColumns(of: customer, dateOrder: order)
        customer.unreadColumn = names.first
        for name in names where unread.count < Self.maxShownColumns && !unread.contains(name) { unread.append(name) }
        file.customers.append(customer)
      } catch { problems.add(error.message, line: row.line, example: error.example) }
    }
    report(unread: unread, mapping, in: &file, warnings: warnings)
    file.customers = Self.withoutDuplicates(file.customers, problems: problems, warnings: warnings)
    file.problems = CustomerFile.Finding.all(of: problems)
    file.warnings = CustomerFile.Finding.all(of: warnings)
    return file
  }

  /// Gives every row that has such a column the whole file's list, so that a node refuses them with one message.
  private func report(unread: [String], _ mapping: CustomerColumns, in file: inout CustomerFile, warnings: Findings) {
    let list = ColumnScreen.list(unread)
    var shown = unread
    while ColumnScreen.list(shown).utf8.count > Self.maxUnreadBytes { shown.removeLast() }
    let shownList = ColumnScreen.list(shown)
    for index in file.customers.indices where file.customers[index].unreadColumn != nil {
      file.customers[index].unreadColumn = shownList
    }
    let ignored = file.columns.map(\.name).filter { mapping[$0] == nil }
    guard !ignored.isEmpty else { return }
    let advice = " To ignore all that could stop a charge, pass \(ColumnScreen.option(ignoring: list, after: columns))."
    warnings.add(
      "Ignored columns: \(ignored.joined(separator: ", ")). To use one, pass --columns."
        + (unread.isEmpty ? "" : advice))
  }

  private func rows(
    at path: String, _ mapping: CustomerColumns, describing file: inout CustomerFile, problems: Findings,
    warnings: Findings
  ) throws -> [CustomerRow] {
    let replacements = try CustomerValues(values)
    let layout = RecordLayout(
      headerAdvice: "Name one column email, or pass --columns NAME=email.", listNames: ["customers", "users", "data"]
    ) { $0.contains { mapping[$0] == .email } }
    var rows: [CustomerRow] = []
    var bytes = 0
    var names: [String] = []
    var fields: [CustomerField] = []
    var unread: [UnreadCustomerColumn?] = []
    var shown: [CustomerFile.Column] = []
    file.format = try RecordFile(path, encoding: encoding, sheet: sheet).read(layout, warnings: warnings) { record in
      if let problem = record.problem { return problems.add(problem, line: record.line) }
      if record.names != names {
        names = record.names
        fields = try Self.fields(of: names, mapping)
        unread = names.map { mapping[$0] == nil ? UnreadCustomerColumn($0) : nil }
        for (name, field) in zip(names.map(\.shortened), fields)
        where shown.count < Self.maxShownColumns && !shown.contains(where: { $0.name == name }) {
          shown.append(CustomerFile.Column(name: name, target: field.rawValue))
        }
      }
      var row = CustomerRow(line: record.line)
      row.texts[.country] = country
      do throws(CustomerRow.Refusal) {
        for (field, cell) in zip(fields, record.cells) where field != .ignore { try row.set(field, to: cell) }
      } catch { return problems.add(error.message, line: record.line) }
      replacements.apply(to: &row)
      row.hasRenewsColumn = fields.contains(.renews)
      let mayBeCharged = row.texts[.plan] != nil || row.texts[.stripeCustomer] != nil
      for case (let column?, let cell) in zip(unread, record.cells)
      where column.matters(cell, mayBeCharged: mayBeCharged) {
        row.unreadColumns.append(column.name)
        if column.isTrialEnd { row.trialEnds[column.name] = cell.shown?.shortened }
      }
      rows.append(row)
      bytes += row.texts.values.reduce(0) { $0 + $1.utf8.count } + row.unreadColumns.count
      guard rows.count <= Self.maxRows, bytes <= Self.maxTextBytes else {
        throw RecordFailure("The file has more than 250,000 customers, or 32 MiB of their data. Split it.")
      }
    }
    file.columns = shown
    return rows
  }

  private static func fields(of names: [String], _ mapping: CustomerColumns) throws -> [CustomerField] {
    let fields = names.map { mapping[$0] ?? .ignore }
    for field in CustomerField.allCases where field != .ignore && field != .name {
      let rivals = zip(names, fields).filter { $1 == field }.map(\.0.shortened)
      guard rivals.count < 2 else {
        throw RecordFailure(
          "The columns \"\(rivals[0])\" and \"\(rivals[1])\" could both be \(field.rawValue)."
            + " Remove one, or pass --columns NAME=\(field.rawValue).")
      }
    }
    return fields
  }

  /// Rows that contradict each other are all refused, since the wrong one could charge a customer.
  private static func withoutDuplicates(
    _ customers: [ImportedCustomer], problems: Findings, warnings: Findings
  ) -> [ImportedCustomer] {
    var seen: Set<ImportedCustomer> = []
    // An export of subscriptions also lists those that a customer had before.
    let lastDays = Dictionary(customers.lazy.map { ($0.email, $0.paidUntil ?? "") }, uniquingKeysWith: max)
    let distinct = customers.filter { customer in
      if customer.isEnding == true, (customer.paidUntil ?? "") < lastDays[customer.email, default: ""] {
        warnings.add("The customer has a later subscription, so this row is skipped.", line: customer.line)
        return false
      }
      var content = customer
      content.line = nil
      if seen.insert(content).inserted { return true }
      warnings.add("The row repeats an earlier one, and is skipped.", line: customer.line)
      return false
    }
    func keys(_ customer: ImportedCustomer) -> [String] {
      [customer.email, customer.stripeCustomer].compactMap(\.self)
    }
    let counts = Dictionary(distinct.lazy.flatMap(keys).map { ($0, 1) }, uniquingKeysWith: +)
    return distinct.filter { customer in
      guard let shared = keys(customer).first(where: { counts[$0] != 1 }) else { return true }
      let message = "Different rows have the same email address or Stripe customer. Keep one of them."
      problems.add(message, line: customer.line, example: shared)
      return false
    }
  }
}

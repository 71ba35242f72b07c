// Reads a file of customers for a client that cannot, such as the desk. It keeps nothing: the client sends the result
// to the import route of any node.

import Base
import Records
import Text
import Web
import World

/// Loop-bound.
public final class CustomerFileService: Service {
  private static let maxFileBytes = 32 << 20

  private let world: World
  private let work: String
  private var isBusy = false

  /// - Parameter work: a directory that is emptied when the node starts.
  public init(world: World, work: String) {
    self.world = world
    self.work = work
  }

  public var routes: [Route] {
    [
      Route(
        .post, "/customers/conversions", access: .operations, listener: .admin,
        maxBodyBytes: UInt64(Self.maxFileBytes), operation: "convertCustomerFile",
        summary: "Reads a CSV, xlsx or JSON file of customers, without importing it.", body: .binary,
        query: [
          RouteField("columns", .string, isRequired: false, "Maps columns to fields, as in Mail=email,Notes=ignore."),
          RouteField("values", .string, isRequired: false, "Maps values, as in plan:price_1Q=monthly,country:Eire=IE."),
          RouteField("sheet", .string, isRequired: false, "A workbook's sheet. Default: the first with customers."),
          RouteField("encoding", .string, isRequired: false, "Such as WINDOWS-1252. Default: detected."),
          RouteField("date_order", .oneOf(["dmy", "mdy"]), isRequired: false, "How 03/04/2027 is to be read."),
          RouteField("country", .string, isRequired: false, "The country of rows that have none, such as GB."),
        ],
        answers: [
          (200, "The customers, and the rows that were left out."), (413, "The file is larger than 32 MiB."),
          (422, "The file cannot be read."), (503, "Another file is being read."),
        ], result: .response(CustomerFile.self)
      ) { try await self.convert($0) }
    ]
  }

  private static func reader(_ query: RequestValue) throws(Problem) -> CustomerReader {
    var reader = CustomerReader()
    reader.columns = try query.optional("columns")?.text(maxBytes: 4096) ?? ""
    reader.values = try query.optional("values")?.text(maxBytes: 4096) ?? ""
    reader.sheet = try query.optional("sheet")?.text()
    reader.encoding = try query.optional("encoding")?.text(maxBytes: 40)
    reader.dateOrder = TypedDate.Order(rawValue: try query.optional("date_order")?.oneOf(["dmy", "mdy"]) ?? "")
    reader.country = try query.optional("country")?.country()
    return reader
  }

  private func convert(_ request: WebRequest) async throws -> WebResponse {
    let reader = try Self.reader(request.query)
    guard !isBusy else { throw Problem.busy("Another file of customers is being read.") }
    isBusy = true
    defer { isBusy = false }
    let path = "\(work)/\(world.entropy.uuid())"
    defer { world.disk.remove(path) { _ in } }
    try await world.disk.makeDirectories(work)
    try await world.disk.replace(path, with: request.body.collect(maxBytes: Self.maxFileBytes))
    let absolutePath = try world.disk.absolutePath(path)
    let result = try await world.workers.run {
      Result { try reader.read(absolutePath, problems: Findings(), warnings: Findings()).json.utf8 }
    }
    do { return WebResponse(200, json: try result.get()) } catch let failure as RecordFailure {
      let place = failure.line.map { "Line \($0): " } ?? ""
      throw Problem(422, "customer-file", "The file cannot be read", place + failure.message)
    }
  }
}

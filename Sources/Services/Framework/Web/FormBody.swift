// Form-encoded request bodies, read by the rules of OAuth (RFC 6749, section 3.2).

import Base
import HTTP

extension RouteBody {
  static let formType = "application/x-www-form-urlencoded"

  /// A form whose fields are all strings. The handler reads it with `WebRequest.form`.
  public static func form(of type: (some APIObject).Type) -> RouteBody { .form(Schema(fields: type.fields)) }
}

extension WebRequest {
  private static let maxFormBytes = 4096

  /// Ignores unknown and empty parameters, and refuses repeated ones.
  public func form<Form: APIObject>(_ type: Form.Type) async throws(Problem) -> Form {
    let contentType = head.value(of: "content-type") ?? RouteBody.formType
    guard contentType.lowercased().prefix(while: { $0 != ";" && $0 != " " }) == RouteBody.formType else {
      throw .badRequest("The body must be \(RouteBody.formType).")
    }
    let bytes: [UInt8]
    do { bytes = try await body.collect(maxBytes: Self.maxFormBytes) } catch { throw Problem(error) }
    guard let parameters = try? HTTPTarget.parameters(in: bytes[...]) else {
      throw .badRequest("The form has too many parameters, or is not percent-encoded UTF-8 text.")
    }
    guard Set(parameters.map(\.name)).count == parameters.count else {
      throw .badRequest("A parameter appears more than once.")
    }
    let members = parameters.filter { !$0.value.isEmpty }.map { JSON.Member($0.name, .string($0.value)) }
    var form = Form.blank
    try form.read(RequestValue(.object(members)))
    return form
  }
}

// JSON that another release may have written, such as a stored document. It has the schema of `Shape` and is passed on
// unchanged, so it neither loses new fields nor gains missing ones.

import Base

public struct APIVerbatim<Shape: APIObject>: APIValue {
  public let apiJSON: JSON

  public init(_ json: JSON) { apiJSON = json }

  public init(request: RequestValue) throws(Problem) {
    _ = try Shape(request: request)
    apiJSON = request.json
  }

  public var value: Shape { Shape(response: apiJSON) }

  public static func apiKind(isRequest: Bool) -> RouteField.Kind { Shape.apiKind(isRequest: isRequest) }
  public static func apiValue(_ json: JSON) -> APIVerbatim? { json.members == nil ? nil : APIVerbatim(json) }
}

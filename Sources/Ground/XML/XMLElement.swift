// XML as a tree.

public struct XMLElement: Equatable, Sendable {
  public struct Unreadable: Error, CustomStringConvertible {
    public let description: String
  }

  /// Without its namespace's prefix.
  public var name: String
  public var attributes: [String: String] = [:]
  /// What stands in it, outside its children.
  public var text = ""
  public var children: [XMLElement] = []
  /// How many UTF-8 bytes of its parent's `text` come before it.
  public var textOffset = 0

  /// The root element; what follows it is passed over, and so is what stands more than 16 deep.
  /// - Parameter bytes: the caller has bounded them.
  public static func root(of bytes: [UInt8]) throws(Unreadable) -> XMLElement { try Reader().read(bytes) }

  /// Those at a path below this one, such as `actor/name`, in the document's order.
  public func all(_ path: String) -> [XMLElement] {
    path.split(separator: "/").reduce([self]) { found, name in found.flatMap(\.children).filter { $0.name == name } }
  }
}

private final class Reader: XMLHandler {
  private static let maxDepth = 16

  private var open: [XMLElement] = []
  private var depth = 0
  private var root: XMLElement?

  func read(_ bytes: [UInt8]) throws(XMLElement.Unreadable) -> XMLElement {
    var problem = "no element found"
    do throws(XMLParser.Failure) { try XMLParser(handler: self).parse(bytes[...], isLast: true) } catch {
      switch error {
      case .refused: problem = "a DOCTYPE declaration is not allowed: remove it"
      case .malformed(let line, let reason): problem = "line \(line): \(reason)"
      }
    }
    guard let root else { throw .init(description: problem) }
    return root
  }

  func start(_ name: String, attributes: [XMLAttribute]) -> Bool {
    depth += 1
    guard depth <= Self.maxDepth else { return true }
    var element = XMLElement(name: String(name.split(separator: ":").last ?? ""))
    for (name, value) in attributes { element.attributes[name] = value }
    element.textOffset = open.last?.text.utf8.count ?? 0
    open.append(element)
    return true
  }

  func append(_ text: String) { if depth == open.count, depth > 0 { open[depth - 1].text += text } }

  func end(_ name: String) {
    depth -= 1
    guard depth < open.count, let element = open.popLast() else { return }
    if open.isEmpty { root = element } else { open[open.count - 1].children.append(element) }
  }
}

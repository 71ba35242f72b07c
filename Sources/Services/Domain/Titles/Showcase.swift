// What the home page's service offers to visitors who have no profile. Titles are named by their numbers on the shelf.

public struct Showcase: Equatable {
  public enum Heading: Equatable {
    case popular, newReleases
    case genre(String)
    /// In the visitor's language.
    case collection(String)
  }

  public struct Row: Equatable {
    public var heading: Heading
    public var titles: [Int]

    public init(_ heading: Heading, titles: [Int]) {
      self.heading = heading
      self.titles = titles
    }
  }

  public struct Billboard: Equatable {
    public var title: Int
    public var label: String

    public init(title: Int, label: String) {
      self.title = title
      self.label = label
    }
  }

  /// Nil unless editors have chosen one.
  public var billboard: Billboard?
  public var rows: [Row]

  public init(billboard: Billboard?, rows: [Row]) {
    self.billboard = billboard
    self.rows = rows
  }
}

public protocol ShowcaseSource: AnyObject {
  /// Grows when the order of the titles or the editors' choices change.
  var showcaseEpoch: Int { get }
  /// The most popular first. It may be seconds behind the shelf.
  var playableTitles: [Int] { get }
  /// Has only playable titles that one of the viewers is shown now.
  /// - Parameter viewers: of one country.
  func showcase(for viewers: [Viewer], language: String) async throws -> Showcase
}

extension Shelf {
  /// As `filter(for:)`.
  public func filter(forAnyOf viewers: [Viewer]) -> (Int) -> Bool {
    let filters = viewers.map(filter)
    return { number in filters.contains { $0(number) } }
  }
}

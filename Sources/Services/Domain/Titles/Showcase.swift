// What the home page's service offers to visitors who have no profile. Titles are named by their numbers on the shelf.

public struct Showcase {
  public enum Heading: Equatable {
    case popular, newReleases
    case genre(String)
    /// In the visitor's language.
    case collection(String)
  }

  public struct Row {
    public var heading: Heading
    public var titles: [Int]

    public init(_ heading: Heading, titles: [Int]) {
      self.heading = heading
      self.titles = titles
    }
  }

  public struct Billboard {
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
  /// Has only playable titles that `admits` accepts.
  func showcase(in country: String?, language: String, admits: (Int) -> Bool) -> Showcase
}

// The operators' side of `Branding`, and the launch checklist.

import Branding
import Media
import Web
import World

/// Loop-bound.
public final class LaunchService: Service {
  public static let tables = [SettingsTable.table, BrandFiles.table]
  static let unusable = (422, "The file cannot be used.")

  private let brand: Brand
  private let world: World
  private let converter: Converter
  private let reader: UploadReader
  private let own: OwnTexts
  private let facts: () async throws -> LaunchFacts

  /// - Parameter genres: the catalogue's, sorted.
  public init(
    brand: Brand, world: World, converter: Converter, genres: @escaping () async throws -> [String] = { [] },
    facts: @escaping () async throws -> LaunchFacts
  ) {
    own = OwnTexts(brand: brand, world: world, genres: genres)
    self.brand = brand
    self.world = world
    self.converter = converter
    self.facts = facts
    reader = UploadReader(world: world)
  }

  public var jobs: [BackgroundJob] {
    [BackgroundJob("read_brand", every: .seconds(2)) { [brand] _ in try await brand.refresh() }]
  }

  public static let checklist = Operation<NoContent, LaunchChecklist>(
    .get, "/launch", access: .operations, listener: .admin, name: "launchChecklist",
    summary: "Lists what the service still lacks before it can open.", command: ["launch"],
    answers: [(200, "The checklist.")])

  public var routes: [Route] {
    let checklist = Self.checklist.route { [brand, facts] _, _ in
      try await brand.read()
      return LaunchChecklist(brand, try await facts())
    }
    return [
      IdentityRoutes(brand: brand).routes, ImageRoutes(brand: brand, converter: converter, world: world).routes,
      LegalRoutes(brand: brand, reader: reader, world: world).routes,
      LanguageRoutes(brand: brand, reader: reader, world: world, own: own).routes, own.routes, [checklist],
    ].flatMap(\.self)
  }
}

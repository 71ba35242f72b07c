// The name and the colours.

import Branding
import Web

struct IdentityRoutes {
  let brand: Brand

  var routes: [Route] {
    [
      Route(
        .get, "/api/v1/brand", access: .open, operation: "brand",
        summary: "Returns the service's name, colours, images, legal versions and languages.",
        answers: [(200, "The service's identity.")], result: .response(ServiceIdentity.self)
      ) { request in
        try await brand.load()
        return WebResponse(ServiceIdentity(brand, origin: request.arrival.origin))
      }.forViewers(),
      LaunchService.branding.route { _, _ in
        try await brand.read()
        return BrandingReport(brand)
      },
      LaunchService.setIdentity.route { _, settings in try await set(settings) },
      Route(
        .get, "/branding/preview", access: .operations, listener: .admin, operation: "previewColors",
        summary: "Returns the themes and the contrast that two colours would give.",
        query: ["accent", "background"].map { RouteField($0, .string, isRequired: false, "As #rrggbb.") },
        answers: [(200, "The preview.")], result: .response(ThemePreview.self)
      ) { request in
        let palette = Identity(try IdentitySettings(request: request.query)).palette
        return WebResponse(
          ThemePreview(dark: palette.darkTheme, light: palette.lightTheme, contrast: palette.contrastChecks))
      },
    ]
  }

  private func set(_ settings: IdentitySettings) async throws -> BrandingReport {
    for check in Identity(settings).palette.contrastChecks {
      guard let remedy = check.remedy else { continue }
      throw Problem(
        422, "contrast", "The contrast is too low",
        "\(check.subject) would have \(check.ratio):1, and the minimum is \(check.minimum):1. \(remedy)")
    }
    try await brand.update { $0.identity = settings }
    return BrandingReport(brand)
  }
}

extension LaunchService {
  public static let branding = Operation<NoContent, BrandingReport>(
    .get, "/branding", access: .operations, listener: .admin, name: "branding",
    summary: "Returns the identity, the legal pages' versions and the languages.", command: ["brand", "show"],
    answers: [(200, "What has been set.")])
  public static let setIdentity = Operation<IdentitySettings, BrandingReport>(
    .put, "/branding/identity", access: .operations, listener: .admin, name: "setIdentity",
    summary: "Sets the name, the tagline and the colours. A field that is left out returns to its default.",
    command: ["brand", "set"], answers: [(200, "The identity is set."), (422, "The contrast is too low.")])
}

// The JSON of the operators' routes below /branding.

import Branding
import Web

public struct BrandingReport: APIObject {
  public struct Page: APIObject {
    public static var blank: Self { Self() }
    public var page = LegalPage.terms
    public var version = 0
    public var publishedMilliseconds: Int64 = 0

    public mutating func list(_ field: inout APIFields) {
      field("page", &page)
      field("version", &version)
      field("published_at_ms", &publishedMilliseconds)
    }
  }

  public static var blank: Self { Self() }
  public var identity = IdentitySettings.blank
  public var logoPath: String?
  public var iconPath: String?
  public var contrast: [ContrastCheck] = []
  public var legal: [Page] = []
  public var languages: [LanguageReport] = []

  public mutating func list(_ field: inout APIFields) {
    field("identity", &identity, "What has been set.")
    field("logo_path", &logoPath)
    field("icon_path", &iconPath)
    field("contrast", &contrast)
    field("legal", &legal, "Every version of each legal page, the oldest first.")
    field("languages", &languages)
  }
}

extension BrandingReport {
  init(_ brand: Brand) {
    identity = brand.record.identity
    logoPath = brand.identity.logoPath
    iconPath = brand.identity.iconPath
    contrast = brand.identity.palette.contrastChecks
    legal = LegalPage.allCases.flatMap { page in
      brand.record.versions(of: page).enumerated().map {
        Page(page: page, version: $0 + 1, publishedMilliseconds: $1.publishedMilliseconds)
      }
    }
    languages = brand.languages.map { LanguageReport($0, of: brand) }
  }
}

public struct LanguageReport: APIObject {
  public static var blank: Self { Self() }
  public var language = ""
  public var isUploaded = false
  public var translated = 0
  public var total = 0
  public var warnings: [String]?

  public mutating func list(_ field: inout APIFields) {
    field("language", &language, "A BCP 47 tag.")
    field("is_uploaded", &isUploaded)
    field("translated", &translated, "The other texts are shown in English.")
    field("total", &total)
    field("warnings", &warnings, "About the file that was just uploaded.")
  }
}

extension LanguageReport {
  init(_ tag: String, of brand: Brand) {
    let texts = brand.texts(of: tag)
    language = tag
    isUploaded = brand.record.languages[tag] != nil
    total = BuiltInTexts.english.count
    translated = BuiltInTexts.english.count { tag == "en" || texts[$0] != nil }
  }
}

public struct LanguageFile: APIObject {
  public static var blank: Self { Self() }
  public var language = ""
  public var xliff = ""

  public mutating func list(_ field: inout APIFields) {
    field("language", &language)
    field("xliff", &xliff, "An XLIFF 1.2 document.")
  }
}

public struct LegalText: APIObject {
  public static var blank: Self { Self() }
  public var version: Int?
  public var markdown = ""
  var html = ""
  public var warnings: [String] = []

  public mutating func list(_ field: inout APIFields) {
    field("version", &version, "Absent after a dry run.")
    field("markdown", &markdown)
    field("html", &html)
    field("warnings", &warnings)
  }
}

struct ThemePreview: APIObject {
  static var blank: Self { Self() }
  var dark: [String: Color] = [:]
  var light: [String: Color] = [:]
  var contrast: [ContrastCheck] = []

  mutating func list(_ field: inout APIFields) {
    field("dark", &dark, "The dark theme's CSS custom properties.")
    field("light", &light, "The light theme's.")
    field("contrast", &contrast)
  }
}

/// What an app needs to show the service as the web app does.
struct ServiceIdentity: APIObject {
  static var blank: Self { Self(Brand(), origin: "") }
  private var name: String
  private var tagline: String?
  private var accent: Color
  private var background: Color
  private var logoURL: String?
  private var iconURL: String?
  private var legal: [String: Int64]
  private var languages: [String]

  init(_ brand: Brand, origin: String) {
    name = brand.identity.name
    tagline = brand.identity.tagline
    accent = brand.identity.palette.accent
    background = brand.identity.palette.background
    logoURL = brand.identity.logoPath.map { origin + $0 }
    iconURL = brand.identity.iconPath.map { origin + $0 }
    legal = brand.legalVersions
    languages = brand.languages
  }

  mutating func list(_ field: inout APIFields) {
    field("name", &name)
    field("tagline", &tagline)
    field("accent", &accent)
    field("background", &background)
    field("logo_url", &logoURL)
    field("icon_url", &iconURL)
    field("legal", &legal, "The current version of each published page. The pages are at /legal/{page}.")
    field("languages", &languages)
  }
}

import Branding
import Foundation
import Testing

@testable import Pages

@Suite struct SiteFilesTests {
  private let texts = SiteFiles.embedded.files.mapValues { String(decoding: $0.bytes, as: UTF8.self) }

  private func site(_ texts: KeyValuePairs<String, String>) -> SiteFiles {
    SiteFiles(texts.map { ($0.key, Array($0.value.utf8)) })
  }

  @Test func theServiceWorkerListsThePagesAndIsTheSameInTwoVersions() {
    let versions = ["1", "2"].map { site(["service-worker.js": "{pages}", "pages.txt": "/\n/watch/\n", "app.js": $0]) }
    #expect(versions.map(\.serviceWorker) == ["/ /watch", "/ /watch"])
  }

  @Test func theWebManifestNamesWholeImages() throws {
    let icons = SiteFiles.embedded.webManifest.matches(of: /"\/assets\/(.*?)\/(.*?\.png)"/)
    #expect(icons.count >= 2)
    for icon in icons {
      let file = try #require(SiteFiles.embedded.files[String(icon.2)])
      #expect(icon.1 == SiteFiles.embedded.version && file.contentType == "image/png")
      #expect(Array(file.bytes.suffix(8).prefix(4)) == Array("IEND".utf8))
    }
  }

  @Test func onlyTheViewersAppMayPlayURLsAndRegisterAServiceWorker() {
    let viewer = ContentSecurityPolicy.viewer(origins: "https://edge").directives
    #expect(viewer.contains("media-src 'self' blob: https://edge"))
    #expect(viewer.contains("trusted-types manifest service-worker"))
    for staff in [ContentSecurityPolicy.desk, .console] {
      #expect(staff.directives.contains("media-src blob:") && staff.directives.contains("trusted-types manifest"))
    }
  }

  @Test func aChangeOfAnyFileIsAnotherAddress() {
    let versions = ["1", "2"].map { site(["index.html": "{assets}/app.js", "app.js": $0]) }
    #expect(versions[0].version != versions[1].version && versions[0].shell.contains("/\(versions[0].version)/app.js"))
  }

  @Test func eachAppIsOneScriptWithoutImports() throws {
    let site = SiteFiles.embedded
    let apps = ["app.js": site.shell, "desk/app.js": site.deskShell, "console/app.js": site.consoleShell]
    for (script, document) in apps {
      let named = document.matches(of: /"\/assets\/\w+\/(.*?)"/).map { String($0.1) }
      #expect(named.count <= 6 && named.contains(script) && named.allSatisfy { texts[$0] != nil }, "\(named)")
      #expect(try !#require(texts[script]).contains(/(from|import) ?"\.\.?\//))
    }
  }

  @Test func allFilesTogetherAreSmall() {
    #expect(SiteFiles.embedded.files.values.reduce(0) { $0 + $1.gzipped.count } < 250 << 10)
  }

  @Test func whatIsImportedIsThere() {
    for (path, text) in texts {
      for match in text.matches(of: /from "(\.\.?)\/(.*?)"/) {
        let folder = match.1 == "." ? path.split(separator: "/").dropLast().map { $0 + "/" }.joined() : ""
        #expect(texts[folder + match.2] != nil, "\(path) imports \(match.2)")
      }
    }
  }

  private func scripts() throws -> [String] {
    let site = FileManager.default.currentDirectoryPath + "/Sources/UI/Site/"
    return try FileManager.default.subpathsOfDirectory(atPath: site).filter { $0.hasSuffix(".js") }.map {
      try String(contentsOfFile: site + $0, encoding: .utf8)
    }
  }

  private func serverTexts() throws -> [Substring] {
    let sources = FileManager.default.currentDirectoryPath + "/Sources/"
    let call = try NSRegularExpression(pattern: #"(?<!\w)t\(\s*"(.*?)""#)
    return try FileManager.default.subpathsOfDirectory(atPath: sources).filter {
      $0.hasSuffix(".swift") && ($0.hasPrefix("Services/") || $0.hasPrefix("UI/"))
    }.flatMap { path -> [Substring] in
      let code = try String(contentsOfFile: sources + path, encoding: .utf8)
      return call.matches(in: code, range: NSRange(code.startIndex..., in: code)).compactMap {
        Range($0.range(at: 1), in: code).map { code[$0] }
      }
    }
  }

  @Test func noTextNamesTheProduct() { #expect(texts["frame/german.js"]?.contains("Marquee") == false) }

  @Test func everyTextHasItsGermanWithTheSameValues() throws {
    let used = Set(try scripts().flatMap { $0.matches(of: /[^\w]t\("(.*?)"/).map(\.1) }).union(try serverTexts())
    let table = try #require(texts["frame/german.js"]).matches(of: /"(.*)": "(.*)",/)
    let genres = Set(table.map(\.1).drop { $0 != "Adventure" })
    #expect(genres.count < 30 && used.symmetricDifference(table.map(\.1)) == genres && used.count > 200)
    #expect(BuiltInTexts.english.count == table.count, "a text is listed twice, or the server cannot read its line")
    for entry in table { #expect(entry.1.filter { $0 == "{" } == entry.2.filter { $0 == "{" }, "\(entry.1)") }
  }
}

// An account's invoices and credit notes. Their addresses are signed, and good for a quarter of an hour: a browser
// opens them without a token.

import Base
import Branding
import Crypto
import Ledger
import Receipts
import Web
import World

/// Loop-bound.
struct ReceiptRoutes {
  private static let audience = "marquee-receipt"
  private static let pageCount = 24

  let store: BillingStore
  let numbering: DocumentNumbering
  let brand: Brand
  let bearerTokens: BearerTokens?
  let world: World
  let printer = ReceiptPrinter()

  var routes: [Route] {
    [
      Route(
        .get, "/api/v1/billing/documents", access: .account, operation: "billingDocuments",
        summary: "Lists the account's invoices and credit notes, newest first.", query: [Cursors.field],
        answers: [(200, "A page of documents."), (400, "The cursor is invalid.")],
        result: .response(APIPage<ListedDocument>.self), handler: documents),
      Route(
        .get, "/receipts/{code}/{format}", access: .open, operation: "receipt",
        summary: "Returns an invoice or credit note. The format is html or pdf.",
        answers: [(200, "The document."), (404, "The URL is invalid or has expired.")],
        result: .file(["text/html", "application/pdf"]),
        handler: receipt),
    ]
  }

  private func numbered(_ id: UUID) async throws -> BillingRecord { try await numbering.numbered(store.read(id)) }

  /// A credit note has its invoice's.
  private func buyer(of place: Int64, in record: BillingRecord) async throws -> Buyer {
    let invoice = record.books.documents[place: place]?.corrects ?? place
    return try await BuyerTable(session: store.session).versions(of: record.id, upTo: invoice).last ?? .blank
  }

  private func documents(_ request: WebRequest) async throws -> WebResponse {
    let (id, now) = (try request.account.userID, world.clock.wallSeconds)
    let (all, cursors) = (try await numbered(id).books.documents, Cursors(of: "documents"))
    let before = try cursors.offset(request.query)
    let page = all.indices.prefix(before == 0 ? all.count : before).suffix(Self.pageCount)
    let shown = page.reversed().filter { all[$0].serial != nil }.map { index in
      let claims = BearerClaims(
        subject: "\(id)", audience: Self.audience, issuedAt: now, expiresAt: now + 900, id: "\(index + 1)")
      let (document, url) = (all[index], "\(request.arrival.origin)/receipts/\(bearerTokens?.mint(claims) ?? "")")
      return ListedDocument(
        number: document.number ?? "", day: "\(document.day)", isCreditNote: document.corrects != nil,
        total: document.total, currency: document.currency, unit: Int(Currency(document.currency)?.unit ?? 1),
        htmlURL: url + "/html", pdfURL: url + "/pdf")
    }
    let next = cursors.cursor(at: page.lowerBound > 0 ? "\(page.lowerBound)" : nil)
    return WebResponse(APIPage(shown, nextCursor: next))
  }

  /// A viewer gets here by reloading an invoice's tab.
  private func expired(_ request: WebRequest) throws -> WebResponse {
    let t = brand.translator(for: request.head)
    let words = t("The link is invalid or has expired. Open it again from your account.")
    guard request.head.value(of: "accept")?.hasPrefix("text/html") == true else { throw Problem.notFound(words) }
    return brand.plainPage(#"<p><a href="/membership">\#(words.escapedForMarkup)</a>"#, t, status: 404)
  }

  private func receipt(_ request: WebRequest) async throws -> WebResponse {
    try await brand.load()
    let (code, format) = (request.parameters["code"] ?? "", request.parameters["format"])
    guard let claims = try? bearerTokens?.verify(code, audiences: [Self.audience], nowSeconds: world.clock.wallSeconds),
      let id = UUID(claims.subject), let place = claims.id.flatMap({ Int64($0) }), format == "html" || format == "pdf",
      case let record = try await numbered(id), record.books.documents[place: place]?.serial != nil,
      let receipt = Receipt(
        of: place, in: record.books, account: id, email: try await store.session.email(of: id),
        details: try await buyer(of: place, in: record), identity: brand.identity,
        t: brand.translator(for: request.head))
    else { return try expired(request) }
    guard format == "pdf" else { return WebResponse(brandedPage: receipt.html) }
    let bytes = try await printer.pdf(of: receipt, on: world.workers)
    var response = WebResponse(200, contentType: "application/pdf", bytes: bytes)
    response.head.add("Content-Disposition", "inline; filename=\"\(receipt.fileName).pdf\"")
    response.head.add("Cache-Control", "no-store")
    return response
  }
}

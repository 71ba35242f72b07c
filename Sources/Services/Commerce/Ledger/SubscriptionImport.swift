// Starts or corrects a subscription that another system has sold. Its paid days were that system's revenue, so nothing
// is booked for them.

import Base
import Viewers

public struct SubscriptionImport {
  private let terms: ImportedTerms
  /// What `apply` has left undone.
  public private(set) var warnings: [String] = []

  private var row: ImportedSubscription { terms.row }

  public init(_ terms: ImportedTerms) { self.terms = terms }

  public mutating func apply(to books: inout Books) -> ImportedSubscription.Result {
    guard !books.standing.isErased, books.pending == nil else { return .unchanged }
    let known = books.standing.subscription
    if let known, known.isImported == true, known.state == .active {
      linkCustomer(in: &books)
      update(known, in: &books)
      return books.standing.subscription == known ? .unchanged : .extended
    }
    let mayRestart = known?.isEndedByImport == true && row.options.trustsFile && isCorrectable(books)
    guard known == nil || mayRestart else { return .unchanged }
    books.standing.country = row.country ?? books.standing.country
    linkCustomer(in: &books)
    guard let listing = terms.listing else { return .unchanged }
    let until = end(in: books)
    guard until >= books.today, !row.isEnding || terms.renewalDay != nil else { return .expired }
    start(listing, until: until, isEnding: row.isEnding, event: "subscription.started", in: &books)
    return .adopted
  }

  private func end(in books: Books) -> Day {
    terms.renewalDay ?? books.today.adding(months: 1, onDay: books.today.ofMonth)
  }

  private func start(_ listing: Listing, until: Day, isEnding: Bool, event: String, in books: inout Books) {
    var subscription = Subscription()
    subscription.state = .active
    subscription.terms = listing.plan.terms
    subscription.rate = listing.plan.price
    subscription.price = AgreedPrice(listing)
    subscription.isImported = true
    subscription.isImportedTrial = row.isTrial ? true : nil
    subscription.importedCurrency = listing.market.currency.code
    subscription.setEndingByImport(isEnding)
    subscription.firstDocument = Int64(books.documents.count) + 1
    subscription.setPeriod(months: listing.plan.terms.interval.months, until: until)
    books.standing.subscription = subscription
    books.standing.country = row.country
    let renewal = terms.renewalDay.map { " and \(isEnding ? "ends" : "renews") on \($0)" } ?? ""
    books.tell(event, "\(listing.plan.terms.name) was imported\(renewal).") {
      let charge = listing.market.tax.on(listing.plan.price, listing.market.currency)
      $0.importedNetPrice = charge.total - charge.tax
      $0.currency = listing.market.currency.code
    }
  }

  /// False once the customer or support has changed the subscription.
  private func isCorrectable(_ books: Books) -> Bool {
    guard books.standing.instruction == nil, books.documents.isEmpty, let known = books.standing.subscription else {
      return false
    }
    return known.nextTerms == nil && known.pauseMonths == 0 && (!known.isEnding || known.isEndedByImport == true)
  }

  /// A later date or a cancellation always applies, since the other system may have run on.
  private mutating func update(_ known: Subscription, in books: inout Books) {
    if let listing = terms.listing, correct(known, to: listing, in: &books) { return }
    guard !known.terms.isFree else { return }
    if let day = terms.renewalDay, day > known.nextDay {
      books.standing.subscription?.setPeriod(months: known.periodMonths, until: day)
      books.tell("subscription.extended", "An import has moved the renewal to \(day).")
    }
    if row.isEnding, !known.isEnding {
      books.standing.subscription?.setEndingByImport(true)
      books.tell("subscription.changed", "An import has cancelled the renewal.")
    }
  }

  /// - Returns: whether the row has replaced the subscription.
  private mutating func correct(_ known: Subscription, to listed: Listing, in books: inout Books) -> Bool {
    let isOtherPlan = listed.plan.terms.id != known.terms.id
    var listing = listed
    if !isOtherPlan, row.amount == nil, let own = known.price, own.currency == listed.market.currency.code,
      own.isFixed == true || row.country == books.standing.country
    {
      listing = listed.repriced(
        own.amount, isTaxIncluded: own.isTaxIncluded, source: own.isFixed == true ? .imported : .agreed)
    }
    let hasOtherTerms =
      isOtherPlan || row.country != books.standing.country || (row.amount != nil && listing.plan.price != known.rate)
    // An outdated export looks like these three.
    let isDearer = listing.plan.price > known.rate
    let isSooner = terms.renewalDay.map { $0 < known.nextDay } ?? false
    let resumes = known.isEnding && !row.isEnding
    guard hasOtherTerms || isSooner || resumes else { return false }
    guard isCorrectable(books) else {
      warnings.append("The customer or support has changed the subscription since its import. That change stays.")
      return false
    }
    let isTrusted = row.options.trustsFile
    if resumes, !isTrusted {
      warnings.append("An earlier import cancelled the renewal. If this file is right, pass --trust-file.")
    }
    if !isOtherPlan, isSooner || isDearer, !isTrusted {
      warnings.append("An earlier import renews later, or for less. If this file is right, pass --trust-file.")
      return false
    }
    guard hasOtherTerms || isTrusted else { return false }
    let until = end(in: books)
    let isEnding = row.isEnding || until < books.today || (resumes && !isTrusted)
    start(listing, until: until, isEnding: isEnding, event: "subscription.extended", in: &books)
    // An invitation may have stated other terms.
    if isDearer || isSooner { ChargeNotice.renewal.issue(in: &books) }
    return true
  }

  /// A card that the customer has entered here stays.
  private func linkCustomer(in books: inout Books) {
    var standing = books.standing
    guard let id = row.customerID, standing.setupID == nil, standing.card == nil || standing.isCardAtProvider == true
    else { return }
    standing.customerID = id
    standing.isCardAtProvider = true
    standing.card = terms.card
    if !terms.otherSubscriptions.isEmpty { standing.otherSubscriptions = terms.otherSubscriptions }
    books.standing = standing
  }
}

extension Subscription {
  fileprivate mutating func setPeriod(months: Int64, until day: Day) {
    move(to: day)
    from = day.adding(months: -months, onDay: anchor)
    until = day
  }

  fileprivate mutating func setEndingByImport(_ ends: Bool) {
    isEnding = ends
    isEndedByImport = ends ? true : nil
  }
}

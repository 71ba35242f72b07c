// Carries out what an account's books wait for. Whatever goes outside its partition (a charge, a refund, a gift's
// claim, an invoice's number, the plan in `marquee.users`, an event) is written down there first, can be done twice
// without harm, and is done by whoever comes next: the request, a webhook, or the schedule (Schedule.swift).

import AccountRecords
import Base
import Branding
import Crypto
import Emails
import Ledger
import Payments
import Receipts
import Sessions
import Viewers
import Web
import World

struct BillingOptions {
  var provider: any PaymentProvider
  /// The cluster's. Nothing is written that nodes of that level cannot read.
  var featureLevel: () -> FeatureLevel
  var hostID: UUID
  /// With this node.
  var members: () -> [ClusterMember]
  /// A price book that holds until one is published.
  var examplePrices: JSON?
  /// The company's other systems, what they know events by, and how they are reached.
  var events: (urls: [String], secret: [UInt8], fetch: any Fetch)?
  /// Nil: customers get no emails.
  var post: Post?
  var brand = Brand()
  /// As `RestoreLog` takes it.
  var restoreEpoch: () -> UInt64?
}

/// Loop-bound.
public final class BillingService {
  /// A payment of which nothing is known for so long is looked for before it is asked for again, and a purchase that is
  /// still not complete is given up.
  private static let patienceMilliseconds: Int64 = 3_600_000
  /// Steps of one account at once; the schedule goes on from there.
  private static let maxSteps = 8

  let store: BillingStore
  let codes: Codes
  private(set) lazy var reports = ReportRoute(store: store, world: world)
  let provider: any PaymentProvider
  /// Whether other systems are sent its events.
  let hasSystems: Bool
  let bearerTokens: BearerTokens?
  let world: World
  let logger: Logger
  let featureLevel: () -> FeatureLevel
  let printer = ReceiptPrinter()
  let brand: Brand
  let numbering: DocumentNumbering
  private let subscribers: [Subscriber]
  private(set) var schedule: Schedule?
  /// This node's last comparison with the provider.
  var reconciliation: Reconciliation?
  var reconciliationTask: SpawnedTask?
  /// By what the metrics call them.
  var counts: [String: [String: Int]] = [:]

  init(
    session: QuorumSession, options: BillingOptions, world: World, bearerTokens: BearerTokens?,
    logger: Logger = .silent
  ) {
    brand = options.brand
    let (strong, clock) = (session.strong, world.clock)
    (provider, self.world, self.bearerTokens, self.logger) = (options.provider, world, bearerTokens, logger)
    codes = Codes(session: strong)
    let restores = RestoreLog(session: strong, world: world, epoch: options.restoreEpoch)
    let numbers = InvoiceNumbers(session: strong)
    let queue = InvoiceQueue(
      session: session, numbers: numbers, restores: restores, clock: clock, featureLevel: options.featureLevel)
    numbering = DocumentNumbering(numbers: numbers, queue: queue)
    let systems = options.events.map { events in
      events.urls.map { Subscriber.webhook($0, secret: events.secret, fetch: events.fetch, clock: clock) }
    }
    let customer = options.post.map {
      [Subscriber.customer($0, session: session, restores: restores, world: world)]
    }
    hasSystems = systems != nil
    featureLevel = options.featureLevel
    subscribers = (systems ?? []) + (customer ?? [])
    let shards = ScheduleShards(
      session: strong, hostID: options.hostID, members: options.members, featureLevel: options.featureLevel)
    store = BillingStore(
      session: session, prices: Prices(session: strong, clock: clock, example: options.examplePrices),
      restores: restores, shards: shards, clock: clock, subscribers: subscribers.map(\.name))
    schedule = Schedule(store: store, world: world, holder: options.hostID.description) { [weak self] in
      try await self?.look(at: $0, dueBy: $1) ?? []
    }
    (provider as? TestProvider)?.deliver = { [weak self] in _ = try await self?.take(webhook: $0, signature: $1) }
  }

  func count(_ metric: String, _ label: String) { counts[metric, default: [:]][label, default: 0] += 1 }

  func report(_ failure: ProviderFailure, of account: UUID) {
    count("provider_failures", "")
    logger.warning("a call to the payment provider failed", ["account": "\(account)", "why": "\(failure)"])
  }

  // MARK: Money

  /// Does something to an account, and what follows from it.
  /// - Parameter isSettledFirst: false for who leaves: asking for that charges nobody.
  func act(on record: inout BillingRecord, isSettledFirst: Bool = true, _ action: (inout Books) throws -> Void)
    async throws
  {
    let country = record.books.standing.country
    if isSettledFirst { try await settle(&record) }
    let hasChanged = try await store.change(&record) {
      // Its first change may have to be made again, of what is stored.
      $0.books.standing.country = $0.books.standing.country ?? country
      try action(&$0.books)
    }
    if hasChanged { try await settle(&record) }
    try await mirror(record)
  }

  /// Brings its money up to date, as far as the provider answers. Every new charge and refund begins here.
  func settle(_ record: inout BillingRecord) async throws {
    // The calendar waits too, so a customer whose renewal falls due keeps the plan.
    guard !record.restore.isPaused else { return }
    for _ in 0..<Self.maxSteps {
      let hasMoved = try await store.change(&record) { $0.books.catchUp() }
      do {
        guard try await step(&record) || hasMoved else { return }
      } catch let failure as ProviderFailure {
        return report(failure, of: record.id)
      }
    }
  }

  /// - Returns: whether something has changed.
  private func step(_ record: inout BillingRecord) async throws -> Bool {
    let books = record.books
    if let digest = books.standing.claim {
      let gift = try await codes.claim(digest, for: record.id)
      return try await store.change(&record) { $0.books.take(gift: gift, claimedAs: digest) }
    }
    if books.awaitsSavedCard { return try await takeSavedCard(&record) }
    if let place = books.pending, let payment = books.payments.last {
      let outcome = try await outcome(of: payment, Reference(record.id, payment: place), books.standing)
      if let message = outcome.providerMessage { report(ProviderFailure(message), of: record.id) }
      if try await store.change(&record, { $0.books.take(outcome, ofPayment: place) }) {
        if outcome.state != .pending { count("payments", outcome.state.rawValue) }
        return true
      }
    }
    return try await stepRefunds(&record)
  }

  /// A refund that is slow, or that the provider rejects, does not hold up the others.
  private func stepRefunds(_ record: inout BillingRecord) async throws -> Bool {
    var firstFailure: ProviderFailure?
    for (place, number) in record.books.pendingRefunds {
      guard let payment = record.books.payments[place: place], let refund = payment.refunds[place: number] else {
        continue
      }
      do {
        let reference = Reference(record.id, payment: place, refund: number)
        let outcome = try await provider.refund(refund.amount, of: payment, reference)
        if try await store.change(&record, { $0.books.take(outcome, ofRefund: number, of: place) }) { return true }
      } catch let failure as ProviderFailure { firstFailure = firstFailure ?? failure }
    }
    if let firstFailure { throw firstFailure }
    return false
  }

  private func outcome(of payment: Payment, _ reference: Reference, _ standing: Standing) async throws -> Outcome {
    let isOld = payment.beganMilliseconds + Self.patienceMilliseconds < world.clock.wallMilliseconds
    // A customer who has left is not charged for a purchase that they began.
    let isGivenUp = standing.isErased || (isOld && (payment.returnURL != nil || payment.actionURL != nil))
    if let id = payment.providerID {
      return isGivenUp ? try await provider.cancel(payment: id) : try await provider.resume(payment, id: id, reference)
    }
    // After an outage the provider may have forgotten the key, and would charge again.
    if isOld || standing.isErased, let found = try await provider.find(reference, customer: standing.customerID ?? "") {
      return found
    }
    // For a while a request may still be on its way.
    if isGivenUp {
      return isOld ? Outcome(.failed, id: nil, failure: FailureCode.abandoned) : Outcome(.pending, id: nil)
    }
    return try await provider.charge(payment, reference, customer: standing.customerID ?? "")
  }

  /// Takes the card that was given on the provider's page, if one was.
  func takeCard(_ record: inout BillingRecord) async throws {
    if let setup = record.books.standing.setupID, var card = try await provider.card(ofSetup: setup) {
      // An older node would confirm the same payment without the mandate.
      if !featureLevel().allows(.importedSubscriptions) { card.needsMandate = nil }
      try await store.change(&record) { $0.books.take(card, of: setup) }
    }
    _ = try await takeSavedCard(&record)
  }

  /// An imported customer's card is looked up when it is first needed, so an import makes no call to the provider.
  private func takeSavedCard(_ record: inout BillingRecord) async throws -> Bool {
    guard let customer = record.books.standing.customerWithSavedCard else { return false }
    let card = try await provider.savedCard(of: customer)
    return try await store.change(&record) { $0.books.take(savedCard: card, of: customer) }
  }

  // MARK: Telling others

  /// Playback goes by `marquee.users`. The write has its change's time, so one that comes late undoes no later one.
  func mirror(_ record: BillingRecord) async throws {
    let standing = record.books.standing
    guard record.tasks.mirroredStamp < record.tasks.planStamp else { return }
    let update = UserTable.set(plan: standing.isErased ? nil : standing.plan, of: record.id)
    try await store.session.execute(
      update.text, update.values,
      options: SessionOptions(timestampMicroseconds: record.tasks.planStamp))
    try await AccountWatchers(session: store.strong, clock: world.clock).notify(of: record.id)
  }

  /// - Returns: by subscriber, the last event that it has had.
  private func tell(of record: BillingRecord) async throws -> [String: Int64] {
    var told = record.tasks.told
    for subscriber in subscribers
    where told[subscriber.name, default: 0] < record.books.standing.events && !subscriber.isAway {
      for (number, event) in try await store.events(of: record.id, after: told[subscriber.name] ?? 0) {
        do { try await subscriber.tell(event, number: number, of: record.id) } catch {
          count("event_failures", "")
          logger.warning(
            "a billing event could not be delivered",
            ["by": subscriber.name, "account": "\(record.id)", "why": "\(error)"])
          break
        }
        told[subscriber.name] = number
      }
    }
    return told
  }

  /// The schedule's look at an account.
  /// - Parameter rows: that have it due.
  /// - Returns: those that are of no more use.
  private func look(at id: UUID, dueBy rows: [DueRow]) async throws -> [DueRow] {
    var record = try await store.read(id)
    func isLeft(_ row: DueRow) -> Bool {
      // One of a version to come may belong to a change that is on its way; the look's own change puts an end to that.
      row.version > record.version
        || (row.milliseconds, row.version) == (record.tasks.dueMilliseconds, record.tasks.dueVersion)
    }
    guard rows.contains(where: isLeft) else { return rows }
    do { try await runTasks(&record) } catch {
      if Problem(error).status == 500 {
        logger.error("an account's billing is stuck", ["account": "\(id)", "why": "\(error)"])
      }
      throw error
    }
    return rows.filter { !isLeft($0) }
  }

  private func runTasks(_ record: inout BillingRecord) async throws {
    let knownCount = record.books.documents.count
    try await settle(&record)
    try await mirror(record)
    let before = record
    let documents = try await numbering.collectOrQueue(record, knownCount: knownCount)
    let told = try await tell(of: record)
    var isForgotten = false
    if before.books.standing.isErased, before.books.pending == nil, let customer = before.books.standing.customerID {
      isForgotten = (try? await provider.removeCustomer(customer)) != nil
    }
    try await store.change(&record) { record in
      for (index, document) in documents { record.books.documents[index] = document }
      // Unless a replay was asked for meanwhile.
      if record.tasks.told == before.tasks.told { record.tasks.told = told }
      if isForgotten { record.books.standing.customerID = nil }
      record.tasks.mirroredStamp = max(record.tasks.mirroredStamp, before.tasks.planStamp)
      record.isLookedAt = true
    }
  }
}

extension BillingService: Service {
  public static var settings: [any SettingsGroup.Type] { [BillingSettings.self] }

  public static var tables: [ServiceTable] {
    let own = BillingStore.tables + [Schedule.shardLeases, RestoreLog.table] + InvoiceNumbers.tables + Prices.tables
    return own + [LedgerSummary.table, InvoiceQueue.table, ScheduleShards.table, BillingClock.table]
      + TestProvider.tables
  }

  /// The test provider has pages of its own.
  public var routes: [Route] {
    let own = customerRoutes + receiptRoutes + [webhookRoute] + supportRoutes + priceRoutes + resumeRoutes
    return own + [reports.route, importRoute] + ((provider as? TestProvider)?.routes ?? [])
  }

  public var jobs: [BackgroundJob] {
    schedule.map { [$0.job, store.shards.job, numbering.queue.job, pauseJob, store.prices.job] } ?? []
  }

  public var findings: [ServiceFinding] {
    guard provider is TestProvider else { return pauseFindings }
    return pauseFindings + [
      ServiceFinding("billing", "anyone can get any plan with a test card", remedy: "set billing.provider: stripe")
    ]
  }

  public var gauges: [ServiceGauge] {
    func total(_ metric: String, _ help: String, by name: String? = nil, _ labels: [String] = [""]) -> [ServiceGauge] {
      labels.map { label in
        ServiceGauge("billing_\(metric)_total", help, counts[metric]?[label] ?? 0, label: name.map { ($0, label) })
      }
    }
    let late = ServiceGauge(
      "billing_late_seconds", "Seconds that the most overdue account has waited for billing.",
      schedule?.lateSeconds ?? 0)
    let paused = ServiceGauge(
      "billing_paused", "1 while billing is paused after a restore or a long stop.",
      store.restores.lastState.isPaused ? 1 : 0)
    return total("payments", "Payments completed by this node, by outcome.", by: "outcome", ["succeeded", "failed"])
      + total(
        "webhooks", "Payment provider webhooks, by outcome. A stray one reports a charge that is not in the ledger.",
        by: "outcome",
        WebhookOutcome.allCases.map(\.rawValue))
      + total("provider_failures", "Failed calls to the payment provider.")
      + total("event_failures", "Failed deliveries of billing events and emails.") + [late, paused]
  }

  public func data(about person: Person, before milliseconds: Int64) async throws -> [JSON.Member] {
    let books = try await store.read(person.userID).books
    let all = JSON.object([
      "account": books.standing.json, "documents": books.documents.json,
      "payments": books.payments.map(\.forCustomer).json,
    ])
    return [JSON.Member("billing", all)]
  }

  /// It is written for who has never paid, too: a purchase may be on its way.
  public func forget(account userID: UUID) async throws {
    var record = try await store.read(userID)
    try await act(on: &record, isSettledFirst: false) { $0.erase() }
  }
}

// An account's limits, and how to tell that they still apply.
//
// `marquee.users` has only the tier. Billing rewrites that cell whenever the plan changes, so limits that were looked
// up once apply for as long as the cell keeps its write time. A stream stores both, and heartbeats compare the time.

import Base
import Sessions
import Web
import World

public struct Entitlement: Equatable, Sendable {
  public let limits: PlanLimits
  /// The write time of `users.subscription`. Nil without billing.
  let stamp: Int64?

  public init(_ tier: Plan) { self.init(PlanLimits(tier), stamp: nil) }

  fileprivate init(_ limits: PlanLimits, stamp: Int64?) {
    self.limits = limits
    self.stamp = stamp
  }

  /// Without a stamp it is the tier's name, which every release reads.
  public var stored: String {
    guard let stamp else { return limits.tier.rawValue }
    return "\(limits.tier.rawValue) \(limits.maxStreams) \(limits.maxDownloads) \(limits.maxLines) \(stamp)"
  }

  public init?(stored: String) {
    let words = stored.utf8.split(separator: UInt8(ascii: " ")).map { String(Substring($0)) }
    guard let tier = words.first.flatMap(Plan.init(rawValue:)) else { return nil }
    let numbers = words.dropFirst().compactMap { Int($0) }
    guard numbers.count == 4 else {
      self.init(tier)
      return
    }
    var limits = PlanLimits(tier)
    limits.maxStreams = numbers[0]
    limits.maxDownloads = numbers[1]
    limits.maxLines = numbers[2]
    self.init(limits, stamp: Int64(numbers[3]))
  }
}

/// What `marquee.users` says about an account's plan.
public struct PlanCell {
  public enum Reading {
    case committed, lastKnown
  }

  /// Longer than clocks differ and a change of plan takes to reach the cell.
  private static let settledMicroseconds: Int64 = 30_000_000
  private static let noPlanOnSale = Problem(
    402, "no-plan", "The account has no plan",
    "No plans are on sale. The operator can sell them with billing.provider, give everybody one with billing.free,"
      + " or assign one with marquee account plan.")

  private let userID: UUID
  private let tier: Plan
  private let stamp: Int64?
  private let seller: (any PlanSeller)?
  fileprivate let country: String?

  /// - Parameters:
  ///   - seller: with one, a customer without a plan has none. A node's canary is no customer.
  ///   - withholdsPlans: whether the same holds without a seller.
  /// - Throws: 402 then; what the store throws.
  public init(
    _ userID: UUID, _ session: StrongSession, reading: Reading, seller: (any PlanSeller)?, withholdsPlans: Bool = false
  ) async throws {
    let isStamped = seller != nil
    let read = isStamped ? UserTable.stampedTerms(of: userID) : UserTable.terms(of: userID)
    let session = session.acting(for: .user(userID))
    let user =
      switch reading {
      case .committed: try await session.readCommitted(read)
      case .lastKnown: try read.decode(await session.atOneReplica(read.statement))
      }
    let stored = try user?.subscription
    if let seller, user != nil, stored == nil { throw seller.noPlan }
    if withholdsPlans, user != nil, stored == nil { throw Self.noPlanOnSale }
    self.userID = userID
    self.seller = seller
    tier = Plan(stored: stored)
    stamp = isStamped ? try user?.subscriptionMicroseconds : nil
    country = try user?.country
  }

  /// Asks billing, unless `known` still applies.
  public func entitlement(known: Entitlement?) async throws -> Entitlement {
    guard let stamp, let seller else { return Entitlement(tier) }
    if let known, known.stamp == stamp { return known }
    return Entitlement(try await seller.terms(of: userID, tier: tier).limits, stamp: stamp)
  }

  /// - Parameter plan: was read beside the cell, so it may be older. Nil if billing had nothing about the account.
  /// - Returns: nil if the plan may have changed between the two reads.
  fileprivate func entitlement(by plan: StampedPlan?, readAtMicroseconds: Int64) -> Entitlement? {
    guard let stamp, stamp <= (plan?.stamp ?? readAtMicroseconds - Self.settledMicroseconds) else { return nil }
    return Entitlement(PlanTerms(sold: plan?.terms, tier: tier).limits, stamp: stamp)
  }
}

/// What an account is granted, by a read at QUORUM. Billing is read at the same time, to save a round trip.
public struct Payer {
  /// How much longer a plan is taken to last if its end has come, but billing has not yet ended it.
  private static let overdueMilliseconds: Int64 = 3_600_000

  public let entitlement: Entitlement
  /// The account's, which its owner may change at will.
  public let country: String?
  /// It counts where the IP address has no country.
  public let billingCountry: String?
  /// When the plan ends, in milliseconds since 1970; `.max` if that is not known. It is always in the future.
  public let planEndMilliseconds: Int64

  /// - Throws: as `PlanCell`.
  public init(
    _ userID: UUID, _ session: StrongSession, seller: (any PlanSeller)?, withholdsPlans: Bool = false, world: World
  ) async throws {
    let began = world.clock.wallMicroseconds
    let plan = seller.map { seller in world.spawner.begin { try await seller.stampedPlan(of: userID) } }
    let reading: PlanCell.Reading = RequestContext.current?.readsLastKnown == true ? .lastKnown : .committed
    let cell = try await PlanCell(userID, session, reading: reading, seller: seller, withholdsPlans: withholdsPlans)
    let sold = try await plan?.result().get() ?? nil
    let known = plan == nil ? nil : cell.entitlement(by: sold, readAtMicroseconds: began)
    entitlement = try await cell.entitlement(known: known)
    country = cell.country
    billingCountry = sold?.billingCountry
    let end = sold?.endMilliseconds ?? .max
    let now = world.clock.wallMilliseconds
    planEndMilliseconds = end > now ? end : now + Self.overdueMilliseconds
  }
}

extension PlanSeller {
  /// The plan of an account whose row in `marquee.users` has this tier.
  public func terms(of account: UUID, tier: Plan) async throws -> PlanTerms {
    PlanTerms(sold: try await subscription(of: account)?.terms, tier: tier)
  }
}

extension PlanTerms {
  /// The tier decides, unless the subscription has one of the operator's own plans.
  fileprivate init(sold: PlanTerms?, tier: Plan) {
    self = sold.flatMap { $0.isBuiltIn ? nil : $0 } ?? PlanTerms(tier)
  }
}

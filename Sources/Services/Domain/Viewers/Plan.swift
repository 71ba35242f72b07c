// What an account may have paid for, as data: each service that asks looks here.

import Base
import Query
import Web

/// Plans, the smallest first.
public enum Plan: String, CaseIterable, Sendable, APIValue {
  case basic, standard, premium

  public static let names = allCases.map(\.rawValue)

  /// As the store has it; an account without one has the least that there is.
  public init(stored text: String?) { self = text.flatMap { Plan(rawValue: $0.lowercased()) } ?? .basic }

  /// The smallest has 0.
  public var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }

  /// Lines of the largest picture: HD ready, full HD, ultra HD.
  public var maxLines: Int {
    switch self {
    case .basic: 720
    case .standard: 1080
    case .premium: 2160
    }
  }

  /// Devices that may play at once.
  public var maxStreams: Int {
    switch self {
    case .basic: 1
    case .standard: 2
    case .premium: 4
    }
  }

  /// Titles that its devices may keep, in all.
  public var maxDownloads: Int {
    switch self {
    case .basic: 5
    case .standard: 15
    case .premium: 50
    }
  }
}

/// What an account is granted, by a serial read.
public struct Payer {
  public let plan: Plan
  public let country: String?

  /// - Parameter seller: with one, a customer without a plan has none. A node's canary is no customer.
  /// - Throws: 402 then; what the store throws.
  public init(_ userID: UUID, _ session: StrongSession, seller: (any PlanSeller)?) async throws {
    try self.init(await session.acting(for: .user(userID)).read(UserTable.terms(of: userID)), seller: seller)
  }

  /// - Parameter user: with its terms.
  public init(_ user: UserRow?, seller: (any PlanSeller)?) throws {
    let stored = try user?.subscription
    if let seller, user != nil, stored == nil { throw seller.noPlan }
    plan = Plan(stored: stored)
    country = try user?.country
  }
}

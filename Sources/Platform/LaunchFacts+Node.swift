// Gathers what the launch checklist needs from the other services.

import Accounts
import Backup
import Billing
import Launch
import Titles
import Viewers
import Web

extension LaunchFacts {
  init(host: any ServiceHost, seller: (any PlanSeller)?, backups: BackupService?, shelf: Shelf) async throws {
    self.init()
    switch host.settings[BillingSettings.self].provider {
    case .none: payments = .none
    case .test: payments = .test
    case .stripe: payments = .real
    }
    hasPrices = try await seller?.hasPublishedPrices() ?? false
    mailURL = host.settings[EmailSettings.self].url
    publicOrigin = host.settings[ProxySettings.self].publicOrigin
    backup = host.isStoreExternal ? .external : Self.state(of: await backups?.status())
    let now = host.world.clock.wallMilliseconds
    hasPlayableTitle = shelf.slots.indices.contains { number in
      shelf.slots[number].isListed && shelf.isAvailable(number) && Self.admitsAnybody(shelf.slots[number].rights, now)
    }
  }

  private static func state(of status: BackupStatus?) -> Backup {
    guard let status, status.target != nil else { return .none }
    if let problem = status.problems.first { return .failing(problem) }
    return status.restorableMilliseconds == nil ? .starting : .restorable
  }

  private static func admitsAnybody(_ rights: TitleRights?, _ now: Int64) -> Bool {
    guard let rights else { return true }
    // The windows' own countries, and one that none of them names.
    return Set(rights.windows.flatMap(\.territories) + ["ZZ"]).contains { country in
      Plan.allCases.contains { rights.refusal(of: Viewer(plan: $0, countries: [country]), nowMilliseconds: now) == nil }
    }
  }
}

// Gathers what the launch checklist needs from the other services.

import Accounts
import Backup
import Billing
import Launch
import Titles
import Viewers
import Web
import World

extension LaunchFacts {
  init(host: any ServiceHost, seller: (any PlanSeller)?, backups: BackupService?, shelf: Shelf) async throws {
    self.init()
    switch host.settings[BillingSettings.self].provider {
    case .none: payments = .none
    case .test: payments = .test
    case .stripe: payments = .real
    }
    withholdsPlans = host.settings.withholdsPlans
    hasPrices = try await seller?.hasPublishedPrices() ?? false
    mailURL = host.settings[EmailSettings.self].url
    publicOrigin = host.settings[ProxySettings.self].publicOrigin
    backup = host.isStoreExternal ? .external : Self.state(of: await backups?.status())
    hasPlayableTitle = try await shelf.read(on: host.world.workers) { slots in
      slots.indices.contains { number in
        slots[number].isListed && slots.isAvailable(number, at: slots.nowMilliseconds)
          && slots.decision(on: slots[number], for: nil, at: slots.nowMilliseconds).isReleased
      }
    }
  }

  private static func state(of status: BackupStatus?) -> Backup {
    guard let status, status.target != nil else { return .none }
    if let problem = status.problems.first { return .failing(problem) }
    return status.restorableMilliseconds == nil ? .starting : .restorable
  }
}

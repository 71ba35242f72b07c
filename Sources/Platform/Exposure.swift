// Whether other machines can reach this node, and what the services then withhold.

import Billing
import Web

/// It has no keys: the configuration's reader derives it from the listeners and the public URL.
public struct Exposure: SettingsGroup {
  public var isExposed = false

  public init() {}

  public static var keys: [SettingKey<Self>] { [] }
}

extension Settings {
  /// Whether new accounts get no plan although none is on sale.
  public var withholdsPlans: Bool {
    let billing = self[BillingSettings.self]
    return self[Exposure.self].isExposed && billing.provider == .none && !billing.isFree
  }
}

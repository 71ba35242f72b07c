// Makes the service from its settings.

import Base
import Branding
import Crypto
import Emails
import Payments
import ServicesSchema
import Sessions
import Web
import World

extension BillingService {
  /// Nil if plans are free.
  public static func make(host: any ServiceHost, machine: Machine, post: Post?, brand: Brand)
    throws -> BillingService?
  {
    let settings = host.settings[BillingSettings.self]
    guard settings.provider != .none else { return nil }
    var options = BillingOptions(
      provider: try provider(settings, host, machine, brand), featureLevel: { host.featureLevel },
      hostID: host.hostID, members: { host.members }, post: post, brand: brand,
      // A restore changes the schema when it begins and when it ends.
      restoreEpoch: { host.isRestoring ? nil : host.upheavals })
    if settings.provider == .test { options.examplePrices = try JSON(parsing: ServicesSchema.examplePrices) }
    if !settings.subscriberURLs.isEmpty {
      options.events = (settings.subscriberURLs, try machine.keyLine(settings.eventSecretFile), machine.makeFetch(16))
    }
    return BillingService(
      session: QuorumSession(session: host.session.acting(for: .service("billing"))),
      options: options, world: host.world, bearerTokens: BearerTokens(host.secrets), logger: host.log)
  }

  private static func provider(_ settings: BillingSettings, _ host: any ServiceHost, _ machine: Machine, _ brand: Brand)
    throws -> any PaymentProvider
  {
    guard settings.provider == .stripe else {
      return TestProvider(
        session: host.availableSession.acting(for: .service("payments")), world: host.world, brand: brand)
    }
    return Stripe(
      url: settings.url, key: try machine.secretLine(settings.keyFile),
      webhookSecret: Array(try machine.secretLine(settings.webhookSecretFile).utf8), fetch: machine.makeFetch(32),
      clock: host.world.clock)
  }
}

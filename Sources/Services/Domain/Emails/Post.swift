// What a service needs to send email.

import Base
import Branding
import World

/// Loop-bound.
public struct Post {
  public let mailer: any Mailer
  /// The base of links, such as `https://tv.example.org`. If it is empty, emails have no links.
  public let site: String
  public let brand: Brand
  public let outcomes: EmailOutcomes

  public init(mailer: any Mailer, site: String, brand: Brand, clock: any Clock, logger: Logger) {
    self.mailer = mailer
    self.site = site
    self.brand = brand
    outcomes = EmailOutcomes(clock: clock, logger: logger)
  }

  /// It is plain text until the operator has set an identity.
  public func letter(_ email: Email, to address: String, _ translator: Translator) -> Letter {
    var letter = Letter(recipient: address, subject: email.subject, text: email.text)
    let identity = brand.identity
    guard identity.isNamed || identity.logoPath != nil || !identity.palette.isStandard else { return letter }
    letter.senderName = identity.name
    letter.html = email.html(identity, site: site, translator)
    return letter
  }
}

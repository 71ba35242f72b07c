// A column that the import has no field for. Its cells could stop or change a charge, unless known to be harmless.

import Records
import Text

struct UnreadCustomerColumn {
  private static let screen = ColumnScreen(
    harmlessWords: """
      name firstname lastname surname given family middle nickname username display salutation title gender birth
      birthday dob company organization organisation phone telephone mobile tel fax email emailverified emailconfirmed
      address street line city town zip postal postcode county province region country addressstate billingstate
      shippingstate timezone locale language id uuid number nr reference vat taxid taxnumber created updated
      modified joined registered signup signedup since start periodstart trialstart lastlogin lastseen lastactive
      lastcharge lastpayment lastpaid firstpayment note notes comment comments description tags labels source referrer
      avatar url website ip card creditcard cardlast cardtype cardexpiry cardexpiration brand funding exp expmonth
      expyear issue fingerprint tokenizationmethod totalspend totalspent lifetimevalue lifetimeamount paymentcount
      averageorder applicationfee plan product tier tiers newsletterunsubscribed emailunsubscribed
      marketingunsubscribed marketingoptout vorname nachname anrede firma telefon adresse straße strasse plz ort stadt
      land kundennummer erstellt notiz bemerkung prénom nom téléphone ville nombre apellido apellidos teléfono
      dirección ciudad
      """,
    fillerWords: "customer user member account subscription billing shipping default current business date at on of utc"
      + " code percent metadata am",
    harmlessSubjects: "newsletter marketing emails utm cvc avs id",
    stopStems: "cancel churn terminat unsubscri pause suspen frozen freeze onhold refund chargeback chargedback disput"
      + " fraud delinquent pastdue overdue unpaid lapse inactive deactivat disabled delet closed blocked banned optout"
      + " complimentary comped gift lifetime exempt waive discount coupon promo voucher credit balance trial"
      + " kündig kuendig storn widerruf résili resili annul opgezegd opzeg disdett",
    permitWords: "active enabled paying subscribed recurring billable status state aktiv actif activo",
    termStems: "amount price renew charge next expir until enddate endsat endedat periodend validto ablauf",
    termWords: "end ends ended ending ende fin left leaving stop stopped free comp hold bill tax baja",
    stopValues: "cancelled canceled churned terminated paused suspended refunded unpaid pastdue expired inactive ended"
      + " failed declined nonrenewing pendingcancellation gekündigt résilié cancelado")
  /// What `Collection method` or `Payment method` says of a customer whose card is charged.
  private static let chargedByCard: Set = ["chargeautomatically", "card", "creditcard"]

  let name: String
  /// Such a date is harmless unless it is after the last paid day.
  let isTrialEnd: Bool
  private let key: String
  private let kind: ColumnScreen.Kind

  init(_ name: String) {
    self.name = name.shortened
    key = CustomerColumns.key(self.name)
    kind = Self.screen.kind(ofColumn: name)
    isTrialEnd = key.hasPrefix("trialend")
  }

  /// - Parameter mayBeCharged: whether the row has a plan or a Stripe customer.
  func matters(_ cell: RecordCell, mayBeCharged: Bool) -> Bool {
    guard let text = cell.shown?.withoutPadding else { return mayBeCharged && kind == .permit }
    // The state of an address, such as CA.
    if key == "state", text.utf8.count == 2, text.allSatisfy(\.isUppercase), text != "NO" { return false }
    return Self.screen.matters(cell, in: kind) { text in
      // Stripe exports the operator's own labels as "NAME (metadata)".
      if key.hasSuffix("metadata") { return mayBeCharged && (ColumnScreen.flag(text) != nil || Self.isDate(text)) }
      return mayBeCharged && !Self.chargedByCard.contains(CustomerColumns.key(text.shortened))
    }
  }

  private static func isDate(_ text: String) -> Bool {
    TypedDate.Order.allCases.contains { TypedDate(text, order: $0) != nil }
  }
}

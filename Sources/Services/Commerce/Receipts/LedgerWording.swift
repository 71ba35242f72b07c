// Translates a document's lines and reason. The ledger records them in English and never changes them, so they are
// recognised by their wording. Any other text is shown as it was recorded.

import Branding

public struct LedgerWording {
  let t: Translator

  public init(t: Translator) { self.t = t }

  public func line(_ text: String) -> String {
    if let match = text.wholeMatch(of: /(Upgrade to )?(.+), ([\d-]{10}) to ([\d-]{10})/) {
      let subject = match.1 == nil ? String(match.2) : t("Upgrade to {0}", String(match.2))
      return t("{0}, {1} to {2}", subject, String(match.3), String(match.4))
    }
    if let match = text.wholeMatch(of: /(\d+)% off \((.+)\)/) {
      return t("{0}% off ({1})", String(match.1), String(match.2))
    }
    return cause(text)
  }

  func reason(_ text: String) -> String {
    let form =
      /(.+?)(?:, with (\d+)% off)?\. The price(?:s are those in effect since ([\d-]{10})| was agreed earlier)\./
    guard let match = text.wholeMatch(of: form) else { return text }
    var words = cause(String(match.1))
    if let percent = match.2 { words = t("{0}, with {1}% off", words, String(percent)) }
    guard let day = match.3 else { return t("{0}. The price was agreed earlier.", words) }
    return t("{0}. The prices are those in effect since {1}.", words, String(day))
  }

  private func cause(_ text: String) -> String {
    if let match = text.wholeMatch(of: /The plan was upgraded: (.+) less (.+), for (\d+) of (\d+) days/) {
      return t(
        "The plan was upgraded: {0} less {1}, for {2} of {3} days", String(match.1), String(match.2), String(match.3),
        String(match.4))
    }
    switch text {
    case "The plan was chosen": return t("The plan was chosen")
    case "The trial ended": return t("The trial ended")
    case "The subscription renewed": return t("The subscription renewed")
    case "Refund": return t("Refund")
    case "Unused days after cancellation": return t("Unused days after cancellation")
    case "Cancelled for non-payment": return t("Cancelled for non-payment")
    default: return text
    }
  }
}

// Unicode normalisation (UAX #15). Swift compares strings by canonical equivalence, so compare the results' bytes.

import CICU

public enum NormalForm: Sendable {
  case nfc, nfd, nfkc
  /// NFKC with case folding, and without invisible characters.
  case nfkcCasefold

  public func callAsFunction(_ text: String) -> String {
    let data =
      switch self {
      case .nfc, .nfd: "nfc"
      case .nfkc: "nfkc"
      case .nfkcCasefold: "nfkc_cf"
      }
    let normalized = text.converted { text, buffer in
      unsafe icu_normalize(data, self != .nfd, text, Int32(text.count), &buffer, Int32(buffer.count))
    }
    guard let normalized else { preconditionFailure("ICU's normalisation data is missing") }
    return normalized
  }
}

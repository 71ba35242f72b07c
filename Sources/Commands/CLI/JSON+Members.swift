// Builds the members of a JSON object from optional values.

import Base

extension JSON {
  /// The pairs that have a value.
  public static func members(_ pairs: KeyValuePairs<String, JSON?>) -> [Member] { present(pairs).members ?? [] }
}

// Somebody else's words in a page or a drawing that a node writes.

extension String {
  /// As text in HTML or XML, also between double quotes.
  public var escapedForMarkup: String {
    let names: [Unicode.Scalar: String] = ["&": "&amp;", "<": "&lt;", ">": "&gt;", "\"": "&quot;"]
    return unicodeScalars.map { names[$0] ?? String($0) }.joined()
  }
}

// Sizes for people to read.

/// Such as `512 bytes` or `1.5 GiB`.
public func byteSizeText(_ bytes: Int64) -> String {
  guard bytes >= 1024 else { return "\(bytes) bytes" }
  var value = Double(bytes) / 1024
  var unit = "KiB"
  for larger in ["MiB", "GiB", "TiB"] where value >= 1024 {
    value /= 1024
    unit = larger
  }
  let tenths = Int((value * 10).rounded())
  return "\(tenths / 10).\(tenths % 10) \(unit)"
}

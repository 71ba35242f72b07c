// The `mask_` functions, in a SELECT and as the masks of columns.

import Base
import Crypto
import Data

public enum MaskFunction: String, Sendable {
  case null = "mask_null"
  case standard = "mask_default"
  case replace = "mask_replace"
  case inner = "mask_inner"
  case outer = "mask_outer"
  case hash = "mask_hash"

  /// The types of the arguments after the value, and how many of them must be given.
  public func parameters(for type: CQLType) -> (types: [CQLType], required: Int) {
    switch self {
    case .null, .standard: ([], 0)
    case .replace: ([type], 1)
    case .inner, .outer: ([.int, .int, .text], 2)
    case .hash: ([.text], 0)
    }
  }

  func result(for type: CQLType) -> CQLType { self == .hash ? .blob : type }

  /// - Parameters:
  ///   - count: of the arguments after the value.
  ///   - shown: the value, as the statement has it.
  func check(_ type: CQLType, count: Int, shown: String) throws(CQLFailure) {
    let isPartial = self == .inner || self == .outer
    let (types, required) = parameters(for: type)
    guard (required...types.count).contains(count) else {
      let rest = types.enumerated().map { $0 < required ? "\($1)" : "[\($1)]" }
      let all = [isPartial ? "[text|varchar|ascii]" : "any"] + rest
      throw .invalid("Invalid number of arguments for function system.\(rawValue)(\(all.joined(separator: ", ")))")
    }
    guard !isPartial || type == .text || type == .ascii else {
      throw .invalid(
        "Function system.\(rawValue) requires an argument of type [text|varchar|ascii], but found argument \(shown) of"
          + " type \(type)")
    }
  }

  /// - Parameter arguments: the value, and then the others.
  func apply(_ arguments: [[UInt8]?], _ type: CQLType) throws(CQLFailure) -> [UInt8]? {
    func argument(_ index: Int) -> [UInt8]? { index < arguments.count ? arguments[index] : nil }
    switch self {
    case .null: return nil
    case .standard: return try Self.standardValue(of: type)
    case .replace: return argument(1)
    case .hash:
      let name = argument(1).map { String(decoding: $0, as: UTF8.self) } ?? "SHA-256"
      guard let digest = namedDigest(name, of: argument(0) ?? []) else {
        throw .invalid("Hash algorithm not found: \(name)")
      }
      return argument(0) == nil ? nil : digest
    case .inner, .outer:
      let padding = String(decoding: argument(3) ?? [UInt8(ascii: "*")], as: UTF8.self)
      guard padding.unicodeScalars.count == 1, let mark = padding.unicodeScalars.first else {
        throw .invalid(
          "The padding argument for function system.\(rawValue) should be single-character, but '\(padding)' has"
            + " \(padding.unicodeScalars.count) characters.")
      }
      guard let value = argument(0) else { return nil }
      let scalars = Array(String(decoding: value, as: UTF8.self).unicodeScalars)
      let begin = Int(argument(1).flatMap(Values.int) ?? 0)
      let end = scalars.count - Int(argument(2).flatMap(Values.int) ?? 0)
      let masked = scalars.enumerated().map { ($0 >= begin && $0 < end) == (self == .inner) ? mark : $1 }
      return Array(String(String.UnicodeScalarView(masked)).utf8)
    }
  }

  private static let maxStandardBytes = 64 << 10

  private static var tooLong: CQLFailure {
    .invalid("mask_default would make a value of more than \(maxStandardBytes) bytes: use mask_null")
  }

  private static func standardValue(of type: CQLType) throws(CQLFailure) -> [UInt8] {
    switch type.unfrozen {
    case .ascii, .text: return Values.text("****")
    case .blob: return []
    case .date: return Values.date(days: 0)
    case .decimal: return [0, 0, 0, 0, 0]
    case .duration: return [0, 0, 0]
    case .inet, .list, .set, .map: return [0, 0, 0, 0]
    case .timeuuid:
      return UUID(timeTicks: UInt64(UUID.timeUUIDEpochTicks), low: 0x8080_8080_8080_8080, keepsLow: true).bytes
    case .tuple, .user:
      var parts: [[UInt8]] = []
      var bytes = 0
      for part in type.unfrozen.innerTypes {
        parts.append(try standardValue(of: part))
        bytes += 4 + parts[parts.count - 1].count
        guard bytes <= maxStandardBytes else { throw tooLong }
      }
      return Values.tuple(parts)
    case .vector(let element, let dimension):
      let value = try standardValue(of: element)
      guard dimension <= maxStandardBytes / max(1, value.count) else { throw tooLong }
      return type.vector([[UInt8]](repeating: value, count: dimension))
    case let number: return [UInt8](repeating: 0, count: number.fixedLengthBytes ?? 1)
    }
  }
}

extension BoundSelect {
  /// A row as a role without the UNMASK permission sees it. Selectors only ever get the masked values.
  public func masked(_ row: RowValues) throws(CQLFailure) -> RowValues {
    var row = row
    for (slot, mask) in masks {
      let arguments = [row[slot].map(Array.init)] + mask.arguments
      row.set(slot, to: try MaskFunction(rawValue: mask.function)?.apply(arguments, fetched[slot].type))
      // These name a set's elements and a map's keys.
      row.elementTimes[slot] = nil
    }
    return row
  }

  /// Whether its WHERE or ORDER BY clause would let a role probe a masked column.
  public var restrictsMaskedColumn: Bool {
    let names = restrictions.columns + (nearest.map { [fetched[$0.slot].name] } ?? [])
    return names.contains { table.attachments.masks[$0] != nil }
  }
}

extension Binding {
  mutating func bind(_ definition: MaskDefinition, of column: Column, _ table: Table) throws(CQLFailure) -> ColumnMask {
    let name = definition.function
    let call = "\(name)(\(definition.arguments.map(\.description).joined(separator: ", ")))"
    guard name.keyspace == nil || name.keyspace == "system", let function = MaskFunction(rawValue: name.name) else {
      if ["to_json", "tojson"].contains(name.name) || ScalarFunction.overloads(of: name.name, partitionKey: []) != nil {
        throw .invalid("Not-masking function \(call) cannot be used for masking table columns")
      }
      throw .invalid(
        "Unable to find masking function for \(column.name), no declared function matches the signature \(call)")
    }
    try function.check(column.type, count: definition.arguments.count, shown: column.name)
    let result = function.result(for: column.type)
    guard result == column.type else {
      throw .invalid(
        "Masking function \(call) return type is \(result). This is different to the type of the masked column"
          + " \(column.name) of type \(column.type). Masking functions can only be attached to table columns if they"
          + " return the same data type as the masked column.")
    }
    var arguments: [[UInt8]?] = []
    for (term, type) in zip(definition.arguments, function.parameters(for: column.type).types) {
      guard let value = try bind(term, Receiver(name: column.name, type: type, table: table)).constantBytes else {
        throw .invalid("The arguments of masking function \(call) must be constants")
      }
      arguments.append(value)
    }
    // A mask that fails would fail every read.
    _ = try function.apply([nil] + arguments, column.type)
    return ColumnMask(function: function.rawValue, arguments: arguments)
  }
}

// Roles and their changes as bytes.

import Base

extension Roles: TaggedSection {
  static var tag: UInt8 { 6 }

  var isEmpty: Bool { byName.isEmpty }

  func encode(to writer: inout ByteWriter) {
    writer.dictionary(byName) { writer, role in
      writer.flag(role.isSuperuser)
      writer.flag(role.canLogIn)
      writer.lengthPrefixed(role.password)
      writer.list(role.memberships.sorted())
      writer.dictionary(role.permissions) { $0.list($1.sorted()) }
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    self.init()
    byName = try reader.dictionary(max: Roles.maxCount) { (reader: inout ByteReader) throws(DecodeError) in
      var role = Role()
      role.isSuperuser = try reader.flag()
      role.canLogIn = try reader.flag()
      role.password = try reader.lengthPrefixedString()
      role.memberships = try Set(from: &reader)
      role.permissions = try reader.dictionary(max: Schema.maxTables, Set<String>.init(from:))
      return role
    }
  }
}

extension Set<String> {
  fileprivate init(from reader: inout ByteReader) throws(DecodeError) {
    self.init(try reader.list(max: Roles.maxCount) as [String])
  }
}

extension RoleGrant: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(role)
    writer.lengthPrefixed(resource)
    writer.list(permissions.sorted())
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    self.init(
      role: try reader.lengthPrefixedString(), resource: try reader.lengthPrefixedString(),
      permissions: try Set(from: &reader))
  }
}

extension RoleChange {
  func encode(to writer: inout ByteWriter) {
    switch self {
    case .create(let name, let options):
      writer.uint8(1)
      writer.lengthPrefixed(name)
      options.encode(to: &writer)
    case .alter(let name, let options):
      writer.uint8(2)
      writer.lengthPrefixed(name)
      options.encode(to: &writer)
    case .drop(let name):
      writer.uint8(3)
      writer.lengthPrefixed(name)
    case .grant(let grant):
      writer.uint8(4)
      grant.encode(to: &writer)
    case .revoke(let grant):
      writer.uint8(5)
      grant.encode(to: &writer)
    case .join(let member, let role):
      writer.uint8(6)
      writer.lengthPrefixed(member)
      writer.lengthPrefixed(role)
    case .leave(let member, let role):
      writer.uint8(7)
      writer.lengthPrefixed(member)
      writer.lengthPrefixed(role)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    switch try reader.uint8() {
    case 1: self = .create(try reader.lengthPrefixedString(), try Options(from: &reader))
    case 2: self = .alter(try reader.lengthPrefixedString(), try Options(from: &reader))
    case 3: self = .drop(try reader.lengthPrefixedString())
    case 4: self = .grant(try RoleGrant(from: &reader))
    case 5: self = .revoke(try RoleGrant(from: &reader))
    case 6: self = .join(member: try reader.lengthPrefixedString(), role: try reader.lengthPrefixedString())
    case 7: self = .leave(member: try reader.lengthPrefixedString(), role: try reader.lengthPrefixedString())
    default: throw .badValue("role change")
    }
  }
}

extension RoleChange.Options {
  fileprivate func encode(to writer: inout ByteWriter) {
    writer.optional(isSuperuser)
    writer.optional(canLogIn)
    writer.optional(password)
  }

  fileprivate init(from reader: inout ByteReader) throws(DecodeError) {
    self.init()
    isSuperuser = try reader.optional()
    canLogIn = try reader.optional()
    password = try reader.optional()
  }
}

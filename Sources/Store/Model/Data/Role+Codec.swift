// Roles and their changes as bytes.

import Base

extension Roles: TaggedSection {
  static var tag: UInt8 { 6 }

  var isEmpty: Bool { byName.isEmpty }

  func encode(to writer: inout ByteWriter) {
    writer.count(byName.count)
    for (name, role) in byName.sorted(by: { $0.key < $1.key }) {
      writer.lengthPrefixed(name)
      writer.flag(role.isSuperuser)
      writer.flag(role.canLogIn)
      writer.lengthPrefixed(role.password)
      role.memberships.encode(to: &writer)
      writer.count(role.permissions.count)
      for (resource, permissions) in role.permissions.sorted(by: { $0.key < $1.key }) {
        writer.lengthPrefixed(resource)
        permissions.encode(to: &writer)
      }
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    self.init()
    for _ in 0..<(try reader.count(max: Roles.maxCount)) {
      let name = try reader.lengthPrefixedString()
      var role = Role()
      role.isSuperuser = try reader.flag()
      role.canLogIn = try reader.flag()
      role.password = try reader.lengthPrefixedString()
      role.memberships = try Set(from: &reader)
      for _ in 0..<(try reader.count(max: Schema.maxTables)) {
        let resource = try reader.lengthPrefixedString()
        role.permissions[resource] = try Set(from: &reader)
      }
      byName[name] = role
    }
  }
}

extension Set<String> {
  fileprivate func encode(to writer: inout ByteWriter) {
    writer.count(count)
    for text in sorted() { writer.lengthPrefixed(text) }
  }

  fileprivate init(from reader: inout ByteReader) throws(DecodeError) {
    self = []
    for _ in 0..<(try reader.count(max: Roles.maxCount)) { insert(try reader.lengthPrefixedString()) }
  }
}

extension RoleGrant: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(role)
    writer.lengthPrefixed(resource)
    permissions.encode(to: &writer)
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
    writer.optionalFlag(isSuperuser)
    writer.optionalFlag(canLogIn)
    writer.flag(password != nil)
    if let password { writer.lengthPrefixed(password) }
  }

  fileprivate init(from reader: inout ByteReader) throws(DecodeError) {
    self.init()
    isSuperuser = try reader.flag() ? try reader.flag() : nil
    canLogIn = try reader.flag() ? try reader.flag() : nil
    password = try reader.flag() ? try reader.lengthPrefixedString() : nil
  }
}

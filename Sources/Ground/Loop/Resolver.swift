// Looks host names up on threads of its own. A known name is answered from memory and refreshed in the background, so
// a slow or failed DNS server delays nothing, and the attempt after a failed connection has the new address.

import Base
import Glibc
import World

/// The system's resolver. It blocks.
public enum HostNames {
  private static let maxAddresses = 64

  /// IPv4 first; empty if the name is unknown.
  public static func addresses(of host: String) -> [String] {
    var hints = unsafe addrinfo()
    unsafe hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
    var list: UnsafeMutablePointer<addrinfo>?
    guard unsafe getaddrinfo(host, nil, &hints, &list) == 0 else { return [] }
    defer { unsafe freeaddrinfo(list) }
    var found: Set<String> = []
    var next = unsafe list
    while let entry = unsafe next?.pointee, found.count < maxAddresses {
      var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
      if unsafe getnameinfo(entry.ai_addr, entry.ai_addrlen, &text, socklen_t(INET6_ADDRSTRLEN), nil, 0, NI_NUMERICHOST)
        == 0
      {
        found.insert(String(decoding: text.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self))
      }
      unsafe next = entry.ai_next
    }
    return found.filter { !$0.contains(":") }.sorted() + found.filter { $0.contains(":") }.sorted()
  }
}

/// Loop-bound.
final class Resolver {
  private final class Entry {
    var addresses: [String] = []
    var failedConnections = 0
    var staleAt = Instant(nanoseconds: .min)
    var isLookingUp = false
    var waiting: [(String?) -> Void] = []

    /// After a failure, the name's next address.
    var preferred: String? { addresses.isEmpty ? nil : addresses[failedConnections % addresses.count] }
  }

  private static let lifetime = Duration.seconds(5)
  private static let maxWaiting = 256

  private let loop: Loop
  private lazy var threads = Threads(loop: loop)
  private var entries = BoundedCache<String, Entry>(capacity: 4096)

  init(loop: Loop) { self.loop = loop }

  /// From the last lookup that succeeded.
  func addresses(of name: String) -> [String] {
    let entry = entry(name)
    if loop.now >= entry.staleAt { lookUp(name, entry) }
    return entry.addresses
  }

  /// - Parameter completion: called within this call if the name is known.
  func resolve(_ name: String, completion: @escaping (String?) -> Void) {
    let entry = entry(name)
    guard addresses(of: name).isEmpty, entry.waiting.count < Self.maxWaiting else { return completion(entry.preferred) }
    entry.waiting.append(completion)
    lookUp(name, entry)
  }

  /// Blocks unless the name is known, so it is for the start of a process.
  func resolveNow(_ name: String) -> String? {
    let entry = entry(name)
    if entry.addresses.isEmpty { take(HostNames.addresses(of: name), into: entry) }
    return entry.addresses.first
  }

  func connectionFailed(to name: String, at address: String) {
    let entry = entry(name)
    if entry.preferred == address { entry.failedConnections += 1 }
    lookUp(name, entry)
  }

  private func entry(_ name: String) -> Entry {
    if let known = entries.get(name) { return known }
    let entry = Entry()
    entries.set(name, entry)
    return entry
  }

  private func lookUp(_ name: String, _ entry: Entry) {
    guard !entry.isLookingUp else { return }
    entry.isLookingUp = true
    do {
      try threads.run({ HostNames.addresses(of: name) }, completion: { self.take($0, into: entry) })
    } catch { take([], into: entry) }
  }

  private func take(_ addresses: [String], into entry: Entry) {
    if !addresses.isEmpty { entry.addresses = addresses }
    entry.isLookingUp = false
    entry.staleAt = loop.now + Self.lifetime
    let waiting = entry.waiting
    entry.waiting = []
    for completion in waiting { completion(entry.preferred) }
  }
}

extension World {
  /// Looks names up before the loop runs, so that `Wire.addresses` knows them.
  public func resolve(_ hosts: [String]) {
    for host in hosts where InternetAddress.isHostName(host) { _ = (wire as? Wires)?.resolver.resolveNow(host) }
  }
}

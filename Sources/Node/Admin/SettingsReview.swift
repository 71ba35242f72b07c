// Tells `marquee doctor` which nodes disagree about a setting that should be the same on all.

import Base
import Peers
import Ring
import Web
import World

struct SharedSettings: ByteCodable {
  private static let maxTextBytes = 1024

  let values: [String: String]

  init(_ values: [String: String]) { self.values = values }

  func encode(to writer: inout ByteWriter) {
    writer.list(values.sorted { $0.key < $1.key }) { writer, setting in
      writer.lengthPrefixed(setting.key)
      writer.lengthPrefixed(Array(setting.value.utf8.prefix(Self.maxTextBytes)))
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    let pairs = try reader.list { reader throws(DecodeError) in
      let key = try reader.lengthPrefixedString(max: Self.maxTextBytes)
      return (key, String(decoding: try reader.lengthPrefixed(max: Self.maxTextBytes), as: UTF8.self))
    }
    values = Dictionary(pairs) { first, _ in first }
  }

  /// As another node would receive it.
  var transferred: SharedSettings {
    SharedSettings(values.mapValues { String(decoding: $0.utf8.prefix(Self.maxTextBytes), as: UTF8.self) })
  }
}

/// Loop-bound.
final class SettingsReview: Service {
  typealias Answer = (member: Member, settings: SharedSettings)

  private static let subject = "settings"
  private static let timeout = Duration.seconds(2)
  private static let maxShownCharacters = 100

  private unowned let node: Node
  private let call: Call<UInt32, SharedSettings>
  private(set) var findings: [ServiceFinding] = []

  init(node: Node) {
    self.node = node
    call = Call(.sharedSettings, node.peers)
    let own = SharedSettings(node.configuration.sharedSettings).transferred
    call.serve { _, _, answer in answer(.success(own)) }
  }

  func review() async {
    let snapshot = node.metadata.snapshot
    findings = []
    guard snapshot.members.count > 1 else { return }
    let members = Array(snapshot.members)
    let settings = await node.world.spawner.concurrently(members.map { member in { await self.ask(member) } })
    let answers = zip(members, settings).compactMap { member, settings in settings.map { (member, $0) } }
    let silent = zip(members, settings).filter { $1 == nil }.map(\.0)
    findings = Self.disagreements(answers)
    if !silent.isEmpty {
      let text = "those of \(Self.names(silent)) could not be compared"
      findings.append(ServiceFinding(Self.subject, text, remedy: "run this again when every node is up"))
    } else if findings.isEmpty {
      findings = [ServiceFinding(Self.subject, "all \(members.count) nodes agree", remedy: "", severity: .good)]
    }
  }

  private func ask(_ member: Member) async -> SharedSettings? {
    let answer: Result<SharedSettings, PeerFailure> = await suspend {
      call.ask(0, of: member.hostID, within: Self.timeout, completion: $0)
    }
    return try? answer.get()
  }

  /// A node of another release may lack a key, which is no disagreement.
  private static func disagreements(_ answers: [Answer]) -> [ServiceFinding] {
    Set(answers.flatMap(\.settings.values.keys)).sorted().compactMap { key in
      var groups: [String: [Member]] = [:]
      for (member, settings) in answers {
        if let value = settings.values[key] { groups[value, default: []].append(member) }
      }
      guard groups.count > 1 else { return nil }
      let parts = groups.sorted { ($0.value.count, $0.key) < ($1.value.count, $1.key) }.map { value, members in
        "\(value.isEmpty ? "not set" : value.prefix(maxShownCharacters)) on \(names(members))"
      }
      return ServiceFinding(
        subject, "\(key) is \(parts.joined(separator: ", but "))",
        remedy: "give it one value in every host's file and in template.yaml, and restart the hosts that changed")
    }
  }

  private static func names(_ members: [Member]) -> String {
    NodeNames(members.sorted { $0.address < $1.address }, address: \.address, rack: \.rack).text
  }
}

import Testing

@testable import Migration

@Suite struct ReplicationTests {
  @Test func `as many copies as there, where there are nodes for them`() {
    let simple = ["class": "org.apache.cassandra.locator.SimpleStrategy", "replication_factor": "3"]
    #expect(CopiedReplication(simple, nodes: ["a": 3]).note == nil)
    #expect(CopiedReplication(simple, nodes: ["a": 1]).text == "{'class': 'SimpleStrategy', 'replication_factor': 1}")
  }

  @Test func `datacenters are those that are here`() {
    let there = ["class": "org.apache.cassandra.locator.NetworkTopologyStrategy", "east": "3", "west": "2"]
    let other = CopiedReplication(there, nodes: ["datacenter1": 5])
    #expect(other.text == "{'class': 'NetworkTopologyStrategy', 'datacenter1': 3}")
    #expect(other.note == "replicas on the target: 3 in datacenter1")
    #expect(CopiedReplication(there, nodes: ["east": 3, "west": 3]).note == nil)
  }
}

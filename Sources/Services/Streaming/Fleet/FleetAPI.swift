// What operators are told about edges and their plan.

import EdgeAPI
import Web

public struct EdgeStatus: APIListItem {
  public enum State: String, CaseIterable, APIValue { case up, draining, unhealthy, down }

  public static let notProbed = "no probe has reached it yet"
  public static let listName = "edges"
  public static var blank: EdgeStatus { EdgeStatus() }

  public internal(set) var record = EdgeRecord.blank
  public internal(set) var state = State.down
  public internal(set) var cause: String?
  public internal(set) var leftBy: [String] = []
  public internal(set) var hasCurrentPlan = false
  public internal(set) var report: EdgeReport?
  public internal(set) var reportMilliseconds: Int64?

  public mutating func list(_ field: inout APIFields) {
    record.list(&field)
    field("state", &state, "Players are sent only to edges that are up.")
    field("cause", &cause, "Why it is unhealthy, or why its probes fail.")
    field("left_by", &leftBy, "The networks whose viewers have found it slow, and are sent elsewhere.")
    field("has_current_plan", &hasCurrentPlan, "Whether its report is about the latest plan.")
    field("report", &report, "Its latest, if this node has seen one.")
    field("report_ms", &reportMilliseconds, "When that was received.")
  }
}

public struct AddedEdge: APIObject {
  public static var blank: AddedEdge { AddedEdge() }

  public internal(set) var record = EdgeRecord.blank
  public internal(set) var key = ""

  public mutating func list(_ field: inout APIFields) {
    record.list(&field)
    field("key", &key, "The secret for the edge's key_file. It is shown only here.")
  }
}

public struct PlanSummary: APIObject, Sendable {
  public struct Site: APIObject, Sendable {
    public static let blank = Site()

    public internal(set) var name = ""
    public internal(set) var region = ""
    public internal(set) var edges = 0
    public internal(set) var capacityBytes: Int64 = 0
    public internal(set) var plannedBytes: Int64 = 0
    public internal(set) var newBytes: Int64 = 0
    public internal(set) var expectedHitRate = 0.0

    public mutating func list(_ field: inout APIFields) {
      field("name", &name)
      field("region", &region)
      field("edges", &edges)
      field("capacity_bytes", &capacityBytes)
      field("planned_bytes", &plannedBytes)
      field("new_bytes", &newBytes, "The part of planned_bytes that the plan before did not have.")
      field("expected_hit_rate", &expectedHitRate, "The share of the forecast bytes that the site holds, from 0 to 1.")
    }
  }

  public static let blank = PlanSummary()

  public internal(set) var madeAtMilliseconds: Int64 = 0
  public internal(set) var requestMilliseconds: Int64 = 0
  var fleetDigest = ""
  public internal(set) var titles = 0
  public internal(set) var catalogueBytes: Int64 = 0
  public internal(set) var plays = 0
  public internal(set) var sites: [Site] = []

  public mutating func list(_ field: inout APIFields) {
    field("made_at_ms", &madeAtMilliseconds)
    field("request_ms", &requestMilliseconds, "The latest request for a plan that it answers; 0 if there was none.")
    field("fleet_digest", &fleetDigest, "Changes with the edges' sites, regions and capacities.")
    field("titles", &titles, "The films and episodes that could be placed.")
    field("catalogue_bytes", &catalogueBytes, "The size of their files.")
    field("plays", &plays, "The plays that it added to the forecast.")
    field("sites", &sites)
  }
}

public struct DeliveryStatus: APIObject {
  public static var blank: DeliveryStatus { DeliveryStatus() }

  public internal(set) var plan: PlanSummary?
  public internal(set) var edges: [EdgeStatus] = []

  public mutating func list(_ field: inout APIFields) {
    field("plan", &plan, "Absent before the first plan.")
    field("edges", &edges)
  }
}

public struct DeliveryRequest: APIObject {
  public static var blank: DeliveryRequest { DeliveryRequest() }

  public internal(set) var milliseconds: Int64 = 0

  public mutating func list(_ field: inout APIFields) { field("request_ms", &milliseconds, "When it was accepted.") }
}

// The response of `GET /canary`.

import Web

public struct CanaryReport: APIObject {
  public struct Probe: APIObject {
    public static var blank: Probe { Probe() }

    public var name = ""
    public var count = 0
    public var failures = 0
    public var budgetLeft = 0
    public var state = ""

    public mutating func list(_ field: inout APIFields) {
      field("name", &name)
      field("count", &count)
      field("failures", &failures)
      field("budget_left", &budgetLeft, "Failures left in the error budget.")
      field("state", &state, "The last outcome: ok, or why it fails or waits.")
    }
  }

  public static var blank: CanaryReport { CanaryReport() }

  public var objective = ""
  public var probes: [Probe] = []

  public mutating func list(_ field: inout APIFields) {
    field("objective", &objective)
    field("probes", &probes)
  }
}

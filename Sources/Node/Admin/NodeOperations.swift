// The operations that `NodeRoutes` serves.

import Web

public enum NodeOperations {
  public static let health = healthCheck(on: .api, name: "health")
  public static let adminHealth = healthCheck(on: .admin, name: "adminHealth")
  public static let metrics = Operation<NoContent, NoContent>(
    .get, "/metrics", access: .scope("metrics"), listener: .admin, name: "metrics",
    summary: "Returns the metrics in the Prometheus text format. The scope operations includes the scope metrics.",
    answers: [(200, "Metrics.")], result: .file(["text/plain"]))
  public static let upgradeSchema = Operation<NoContent, SchemaChanges>(
    .post, "/schema", access: .operations, listener: .admin, name: "upgradeSchema",
    summary: "Creates the services' keyspace and tables, or upgrades those of an older release.",
    command: ["schema", "apply"],
    answers: [(200, "The statements that were run."), (409, "An existing table conflicts; see detail.")])
  public static let removeMembers = Operation<NoContent, NoContent>(
    .delete, "/members/{host_ids}", access: .operations, listener: .admin, name: "removeMembers",
    summary: "Decommissions this node (local, or a list of host IDs that includes it), or removes dead nodes.",
    answers: [removalStarted, badHostID, (409, "The node cannot leave; see detail.")])
  public static let tryRemoval = Operation<NoContent, NoContent>(
    .get, "/members/{host_ids}", access: .operations, listener: .admin, name: "tryRemoval",
    summary: "Checks whether DELETE would be accepted, without changing anything.",
    answers: [(204, "It would be accepted."), badHostID, (409, "It would be refused; see detail.")])
  public static let abandonMembers = Operation<NoContent, NoContent>(
    .delete, "/lost-members/{host_ids}", access: .operations, listener: .admin, name: "abandonMembers",
    summary: "Removes dead nodes even if too few replicas remain. Data that only they stored is lost.",
    answers: [removalStarted, badHostID, (409, "The nodes cannot leave; see detail.")])

  private static let removalStarted = (202, "The removal has started; /ring shows its progress.")
  private static let badHostID = (400, "A host ID is not valid.")

  private static func healthCheck(on listener: RouteListener, name: String) -> Operation<NoContent, NoContent> {
    Operation(
      .get, "/health", access: .open, listener: listener, name: name,
      summary: "Reports whether the node is serving requests.",
      answers: [(200, "The node is healthy."), (503, "The node is starting, stopping or rejecting writes.")],
      priority: .cluster, result: .response(HealthStatus.self))
  }
}

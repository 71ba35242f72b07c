// The version of this release. Cluster/docs/upgrading.md relates it to data formats and feature levels.

public enum Release {
  public static let version = "0.5.0"
}

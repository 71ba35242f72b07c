// What a client is told when a job cannot be made or read.

import Query

public enum EncodingFailure: Error, Equatable, Sendable {
  /// This node has no such upload.
  case noUpload
  /// This node leaves the cluster.
  case leaving
  /// No node has tools that can encode; with this node's problem, if it has one.
  case noEncoder(String?)
  /// Nodes of the previous release may be about; with what the client is told.
  case level(String)
  /// There is no such job.
  case noJob
  /// The job has come to this end.
  case over(String)
  /// The job is not held.
  case notHeld
  /// A later job has published its title.
  case outdated
  /// What a job held has expired, or its nodes are members no more.
  case heldFilesGone
  /// The store did not do it.
  case store(QueryFailure)
}

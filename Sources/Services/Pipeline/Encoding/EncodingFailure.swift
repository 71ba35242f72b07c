// What a client is told when a job cannot be made or read.

import Media
import Sessions
import Titles
import Web

public enum EncodingFailure: Error, Equatable, Sendable {
  /// This node has no such upload.
  case noUpload
  /// This node leaves the cluster.
  case leaving
  /// No node has tools that can encode; with this node's problem, if it has one.
  case noEncoder(String?)
  /// A dub's title has no encode.
  case notPublished
  /// The title was deleted, and would take the new encode with it.
  case deleted
  /// The ID is new, and the catalogue is at its limit.
  case catalogFull(Problem)
  /// There is no such job.
  case noJob
  /// The job has come to this end.
  case over(String)
  /// With the job's state.
  case notRetryable(String)
  /// The job is not held.
  case notHeld
  /// A later job has published its title.
  case outdated
  /// What a job held has keys that were replaced since.
  case replacedKeys
  /// What a job held has expired, or its nodes are members no more.
  case heldFilesGone
  /// The store did not do it.
  case store(QueryFailure)
}

extension EncodingFailure: ProblemConvertible {
  public var description: String { if case .store(let failure) = self { failure.message } else { problem.text } }

  public var problem: Problem {
    switch self {
    case .noUpload:
      Problem(
        404, "no-upload", "No such upload", "No live node has it. Complete the upload with its checksum first.",
        pointer: "/upload_id")
    case .leaving:
      Problem(
        503, "leaving", "The node with the upload is leaving the cluster",
        "Upload the source again, to another node.")
    case .noEncoder(let problem):
      Problem(
        503, "no-encoder", "No node can encode",
        "\(problem ?? "The encoding nodes have unfit tools; marquee doctor names them"). \(ToolCheck.remedy).")
    case .deleted: Shelf.deleted
    case .catalogFull(let problem): problem
    case .notPublished:
      Problem(404, "no-title", "No such title", "Encode the title before adding a dub to it.", pointer: "/video_id")
    case .noJob: Problem(404, "no-job", "No such job")
    case .over(let state): Problem(409, "job-over", "The job has already ended", "Its state is \(state).")
    case .notRetryable(let state):
      Problem(
        409, "not-retryable", "The job cannot be retried",
        state == TaskState.failed.shownName
          ? "It has no finished work, its source is at fault, or it failed over a day ago. Encode or convert it again."
          : "Its state is \(state). Only a failed job can be retried.")
    case .notHeld: Problem(409, "not-held", "The job is not held", "Only a job that QC has held can be overruled.")
    case .outdated:
      Problem(409, "outdated", "A newer encode of this title is published", "To replace it, encode this source again.")
    case .replacedKeys:
      Problem(409, "keys-replaced", "The title's keys were replaced after this encode", "Encode the source again.")
    case .heldFilesGone:
      Problem(
        409, "held-gone", "The held encode is no longer available",
        "It is over 30 days old, or the nodes that stored it have left the cluster. Encode the source again.")
    case .store(let failure): failure.problem
    }
  }
}

extension Problem {
  static var noEncode: Problem {
    Problem(404, "no-title", "No such title", "Use the ID of a film or an episode that has a published encode.")
  }
}

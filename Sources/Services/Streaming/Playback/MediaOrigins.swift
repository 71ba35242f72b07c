// Which nodes a player is sent to for a title's files.

import Media
import Web
import World

public struct MediaOrigins {
  private let directory: any MediaDirectory
  private let localHostID: String
  private let hasBucket: Bool
  private let entropy: any Entropy

  /// - Parameter hasBucket: whether a bucket has all files, so that this node can fetch what no live holder has.
  public init(directory: any MediaDirectory, localHostID: String, hasBucket: Bool, entropy: any Entropy) {
    self.directory = directory
    self.localHostID = localHostID
    self.hasBucket = hasBucket
    self.entropy = entropy
  }

  /// This node where it holds the title, else another live holder: drawn by lot, so that none gets all.
  func best(_ holders: [String], _ reached: Arrival) throws(PlaybackFailure) -> String {
    if holders.contains(localHostID) { return reached.origin }
    let live = others(of: holders, reached)
    if live.isEmpty, hasBucket { return reached.origin }
    guard !live.isEmpty else { throw .noLiveHolder }
    return live[Int(entropy.below(UInt64(live.count)))]
  }

  /// Those of other nodes that are up.
  func others(of holders: [String], _ reached: Arrival) -> [String] {
    holders.sorted().filter { $0 != localHostID }.compactMap(directory.liveAddress).map(reached.origin)
  }
}

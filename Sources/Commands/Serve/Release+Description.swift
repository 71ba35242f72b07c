// What `marquee version` and a bug report say about this binary.

import Base
import LocalSystem
import Storage

extension Release {
  public static var lines: [String] {
    let newest = FeatureLevel.newest
    return [
      "marquee \(version)", "commit \(commit)", "format \(newest) (opens formats 1 to \(newest))",
      "level \(newest) (runs at feature levels \(FeatureLevel.oldest) to \(newest))",
      "LevelDB \(LinkedLevelDB.version)",
    ]
  }

  public static var json: JSON {
    func number(_ level: FeatureLevel) -> JSON { .integer(Int64(level.number)) }
    let features = FeatureGate.allCases.map {
      JSON.object(["name": .string($0.rawValue), "level": number($0.level), "summary": .string($0.summary)])
    }
    return .object([
      "version": .string(version), "commit": .string(commit), "data_format": number(.newest),
      "feature_level": number(.newest), "oldest_feature_level": number(.oldest),
      "leveldb": .string(LinkedLevelDB.version), "features": .array(features),
    ])
  }
}

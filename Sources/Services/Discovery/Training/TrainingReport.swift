// A recommender's training data and quality, as it is stored and as `GET /recommender` returns it.

import Web

public struct TrainingReport: APIObject, Sendable {
  public struct Measure: APIObject, Sendable {
    public static var blank: Self { Self() }
    public var method = ""
    public var recall = 0.0
    public var gain = 0.0

    public mutating func list(_ field: inout APIFields) {
      field("method", &method, "popularity, as a baseline; top_picks; or first_screen, three rows of six.")
      field("recall_at_20", &recall)
      field("ndcg_at_10", &gain)
    }
  }

  public static var blank: Self { Self() }
  public var version: Int64?
  public var trainedAtMilliseconds: Int64?
  public var trainingMilliseconds: Int64?
  public var profiles: Int?
  public var viewings: Int?
  public var bytes: Int?
  public var method: String?
  public var measures: [Measure]?
  public var isTraining: Bool?

  public mutating func list(_ field: inout APIFields) {
    field("version", &version, "Absent before the first training, like all fields but is_training.")
    field("trained_at_ms", &trainedAtMilliseconds)
    field("training_ms", &trainingMilliseconds)
    field("profiles", &profiles)
    field("viewings", &viewings)
    field("bytes", &bytes)
    field("method", &method)
    field("measures", &measures, "Of some profiles' pages, by their latest viewings, which the model was not taught.")
    field("is_training", &isTraining)
  }
}

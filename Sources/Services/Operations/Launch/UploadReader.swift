// Receives a file and parses it off the event loop, two at a time.

import Web
import World

/// Loop-bound.
final class UploadReader {
  private static let maxReading = 2
  private static let busy = Problem.busy("Other files are being read. Try again shortly.")

  private let world: World
  private var reading = 0

  init(world: World) { self.world = world }

  func read<Value: Sendable>(_ request: WebRequest, maxBytes: Int, parse: @Sendable @escaping ([UInt8]) throws -> Value)
    async throws -> Value
  {
    guard reading < Self.maxReading else { throw Self.busy }
    reading += 1
    defer { reading -= 1 }
    let bytes = try await request.body.collect(maxBytes: maxBytes)
    guard let result = try? await world.workers.run({ Result { try parse(bytes) } }) else { throw Self.busy }
    return try result.get()
  }
}

// How the billing commands send their operations.

import Base
import Billing
import CLI
import Connect
import LocalSystem
import Web
import World

extension OperationCall {
  /// A POST is applied once, however often it has to be sent.
  @discardableResult
  func sendToBilling(_ arguments: Arguments) throws -> Answer {
    var call = self
    call.isOnce = operation.method == .post
    do { return try call.send("billing", arguments) } catch let failure as CommandFailure
      where failure.problem == "not-found" && !operation.pattern.contains("adjustments")
    {
      let provider = Input.self == TestClockRequest.self ? " with the test provider" : ""
      throw CommandFailure("billing\(provider) is not enabled on this node; set billing.provider")
    }
  }

  func pollBilling(_ arguments: Arguments, until isDone: @escaping (Output) -> Bool) throws -> Output {
    let client = try APIClient(arguments, for: operation)
    return try RealLoop.run { world in
      try await Poller(world, every: .milliseconds(500)).wait {
        let value = try await send("billing", through: client, world: world).value
        return isDone(value) ? value : nil
      }
    }
  }
}

extension OperationArguments {
  @discardableResult
  func sendToBilling() throws -> OperationCall<Input, Output>.Answer {
    var call = call
    if Input.self != NoContent.self { call.body = .bytes(JSON.object(members).utf8) }
    return try call.sendToBilling(arguments)
  }
}

// The routes with which a signed-in viewer sees which device asks to sign in, and answers it.

import Web

private struct AskingDevice: APIObject {
  static let schemaName = "DeviceCode"
  static var blank: Self { Self() }
  var userCode = ""
  var name = ""
  var requestedMilliseconds: Int64 = 0
  var isSameNetwork = false

  mutating func list(_ field: inout APIFields) {
    field("user_code", &userCode)
    field("device", &name, "The name that the device gave itself. It is not verified.")
    field("requested_at_ms", &requestedMilliseconds)
    field("is_same_network", &isSameNetwork, "Whether the device asked from the caller's IPv4 address or IPv6 network.")
  }
}

private struct Decision: APIObject {
  static let schemaName = "DeviceCodeDecision"
  static var blank: Self { Self() }
  var isApproved = false

  mutating func list(_ field: inout APIFields) { field("is_approved", &isApproved, "False denies the sign-in.") }
}

struct ApprovalRoutes {
  private static let path = "/api/v1/device-codes/{user_code}"
  private static let badCode = (404, "The code is wrong, has expired or was used.")
  private static let tooMany = (429, "Too many wrong codes. See Retry-After.")

  let signIn: DeviceSignIn

  var routes: [Route] {
    [
      Route(
        .get, Self.path, access: .account, operation: "deviceCode",
        summary: "Describes the device that shows this code. Show it to the viewer before they approve.",
        answers: [(200, "The device."), Self.badCode, Self.tooMany], result: .response(AskingDevice.self)
      ) { request in
        let typed = request.parameters["user_code"] ?? ""
        let found = try await signIn.pending(typed, for: request.account, from: request.place)
        return WebResponse(
          AskingDevice(
            userCode: found.userCode.text, name: found.device.name,
            requestedMilliseconds: found.expiresMilliseconds - DeviceSignIn.lifetimeSeconds * 1000,
            isSameNetwork: found.network.matches(request.place)))
      },
      Route(
        .put, Self.path, access: .account, operation: "answerDeviceCode",
        summary: "Approves or denies signing the device that shows this code in to the caller's account.",
        body: .request(Decision.self),
        answers: [(204, "The answer was saved."), (403, "The token has no session."), Self.badCode, Self.tooMany]
      ) { request in
        try await signIn.answer(
          request.parameters["user_code"] ?? "", isApproved: Decision(request: request.json).isApproved,
          by: request.account, from: request.place)
        return WebResponse(204)
      },
    ]
  }
}

// What a device gets when it asks for a code (RFC 8628, section 3.2).

import Web

struct DeviceAuthorization: APIObject {
  static var blank: Self { Self() }
  var deviceCode = ""
  var userCode = ""
  var page = ""
  var pageWithCode = ""
  var lifetimeSeconds = DeviceSignIn.lifetimeSeconds
  var pollSeconds = DeviceSignIn.pollSeconds
  var qrCode: QRCode?

  mutating func list(_ field: inout APIFields) {
    field("device_code", &deviceCode, "The secret to poll with. Do not show it.")
    field("user_code", &userCode, "The code to show.")
    field("verification_uri", &page, "The page where the viewer enters the code.")
    field("verification_uri_complete", &pageWithCode, "The same page with the code filled in.")
    field("expires_in", &lifetimeSeconds, "Lifetime of both codes, in seconds.")
    field("interval", &pollSeconds, "Seconds to wait between polls.")
    field("qr_code", &qrCode, "verification_uri_complete as a QR code.")
  }
}

extension DeviceAuthorization {
  init(_ code: DeviceCode, origin: String) {
    self.init(deviceCode: code.text, userCode: code.userCode.text, page: "\(origin)/activate")
    pageWithCode = "\(page)?code=\(userCode)"
    qrCode = QRCode(pageWithCode)
  }
}

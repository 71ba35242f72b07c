// An error response of an S3 server: whether to retry the request, and what the operator can do about it.

import World

public struct S3Error {
  private static let transientStatuses: Set = [408, 429, 500, 502, 503, 504]
  /// These also come with the status 400, or with 200 when parts are joined.
  private static let transientCodes: Set = ["InternalError", "SlowDown", "RequestTimeout", "ServiceUnavailable"]

  public let status: Int
  /// Nil for HEAD, whose response has no body.
  let code: String?
  private let message: String?
  private let region: String?

  /// Nil for a success. Joining parts can fail after the server has sent the status 200.
  init?(_ response: FetchResponse, to method: FetchMethod) {
    // An object's own bytes may look like an error.
    if response.isSuccess, method == .get { return nil }
    status = response.status
    code = response.element("Code")
    message = response.element("Message").map { String($0.prefix(200).filter { $0 >= " " && $0 <= "~" }) }
    region = response.header("x-amz-bucket-region") ?? response.element("Region")
    if response.isSuccess, code == nil { return nil }
  }

  var isTransient: Bool { Self.transientStatuses.contains(status) || Self.transientCodes.contains(code ?? "") }

  /// A missing bucket has the status 404 too.
  public var isMissingKey: Bool { status == 404 && (code == nil || code == "NoSuchKey") }

  /// The object is in an archive storage class, and must be restored in S3 before it can be read.
  public var isArchived: Bool { code == "InvalidObjectState" }

  func text(_ names: S3Client.SettingNames) -> String {
    let explanation = remedy(names) ?? message
    return "HTTP status \(status)" + (code.map { " \($0)" } ?? "") + (explanation.map { ". \($0)" } ?? "")
  }

  private func remedy(_ names: S3Client.SettingNames) -> String? {
    switch code {
    case "NoSuchBucket", "InvalidBucketName": "Check the bucket's name in \(names.bucket), or create the bucket"
    case "QuotaExceeded", "XMinioStorageFull": "The bucket is full"
    case "AccessDenied":
      "Allow s3:GetObject, s3:PutObject, s3:DeleteObject, s3:AbortMultipartUpload and s3:ListBucket. Without"
        + " s3:ListBucket, a missing object gives this error too"
    case "InvalidAccessKeyId", "SignatureDoesNotMatch": "Check the keys in \(names.section).s3_credentials_file"
    case "ExpiredToken", "InvalidToken", "InvalidTokenId":
      "Renew the session token in \(names.section).s3_credentials_file"
    case "RequestTimeTooSkewed": "Correct this machine's clock"
    case "PermanentRedirect", "TemporaryRedirect", "AuthorizationHeaderMalformed":
      "Set \(names.section).s3_region and the host in \(names.host) to the bucket's region"
        + (region.map { ", \($0)" } ?? "")
    default: nil
    }
  }
}

extension FetchResponse {
  /// The text of the body's first XML element with this name.
  func element(_ name: String) -> String? {
    let text = String(decoding: body, as: UTF8.self)
    return text.firstRange(of: "<\(name)>").map { String(text[$0.upperBound...].prefix(1024).prefix { $0 != "<" }) }
  }
}

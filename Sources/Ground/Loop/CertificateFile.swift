// Questions about the first certificate in a PEM file.

import Base
import COpenSSL

public enum CertificateFile {
  /// Whether its subjectAltName lists an IP address or a host name; nil if the file has no certificate.
  public static func lists(_ address: String, in path: String) -> Bool? {
    defer { ERR_clear_error() }
    guard let file = unsafe BIO_new_file(path, "r") else { return nil }
    defer { unsafe BIO_free(file) }
    guard let certificate = unsafe PEM_read_bio_X509(file, nil, nil, nil) else { return nil }
    defer { unsafe X509_free(certificate) }
    return unsafe lists(address, certificate: certificate)
  }

  static func lists(_ host: String, certificate: OpaquePointer) -> Bool {
    guard InternetAddress.isHostName(host) else { return unsafe X509_check_ip_asc(certificate, host, 0) == 1 }
    return unsafe X509_check_host(certificate, host, 0, UInt32(X509_CHECK_FLAG_NEVER_CHECK_SUBJECT), nil) == 1
  }
}

// Questions about the first certificate in a PEM file.

import COpenSSL

public enum CertificateFile {
  /// Whether its subjectAltName lists an IP address; nil if the file has no certificate.
  public static func lists(_ address: String, in path: String) -> Bool? {
    defer { ERR_clear_error() }
    guard let file = unsafe BIO_new_file(path, "r") else { return nil }
    defer { unsafe BIO_free(file) }
    guard let certificate = unsafe PEM_read_bio_X509(file, nil, nil, nil) else { return nil }
    defer { unsafe X509_free(certificate) }
    return unsafe X509_check_ip_asc(certificate, address, 0) == 1
  }
}

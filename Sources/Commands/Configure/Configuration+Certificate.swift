// Finds a certificate that was copied to the wrong host, for `marquee config check`.

import LocalSystem
import Loop
import Node

extension Configuration {
  /// - Throws: if the other nodes would refuse this node because its certificate does not list its address.
  public func checkInternodeCertificate() throws(CommandFailure) {
    guard case .tls(let settings) = internodeSecurity, settings.checksHost,
      CertificateFile.lists(listen.address, in: settings.certificateFile) == false
    else { return }
    throw CommandFailure(
      "\(settings.certificateFile) was issued for another host, so other nodes will refuse this one. "
        + "Use a certificate with \(CertificateAuthority.alternativeName(listen.address)) in subjectAltName; "
        + "`marquee init --from` issues one."
    )
  }
}

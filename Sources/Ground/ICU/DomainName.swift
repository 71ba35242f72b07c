// Internationalised domain names (UTS #46).

import CICU

public enum DomainName {
  /// The name as DNS has it: "xn--mller-kva.example" for "Müller.example". Nil if it is not a valid name. As in
  /// IDNA2008, "ß" is not "ss".
  public static func ascii(_ name: String) -> String? {
    name.converted { name, buffer in unsafe icu_domain_to_ascii(name, Int32(name.count), &buffer, Int32(buffer.count)) }
  }
}

package io.apexkv.server.tls;

import io.apexkv.kernel.base.Nullable;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.naming.NamingException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * Matches the names in a certificate as Go does. The JDK refuses host names with underscores, and
 * takes the common name for a host.
 */
final class CertificateNames {
  // The types of subject alternative names (RFC 5280).
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  private CertificateNames() {}

  /** The alternative names that are hosts: first IP addresses, and then DNS names. */
  static List<String> hostsOf(X509Certificate certificate) throws CertificateException {
    return Stream.concat(namesOf(certificate, IP_ADDRESS), namesOf(certificate, DNS_NAME)).toList();
  }

  /** Whether a certificate is for this DNS name or IP address. A wildcard matches one label. */
  static boolean isFor(X509Certificate certificate, String host) throws CertificateException {
    InetAddress address = literal(host);
    if (address != null) {
      return namesOf(certificate, IP_ADDRESS).anyMatch(each -> address.equals(literal(each)));
    }
    String name = host.replaceFirst("\\.$", "");
    String wildcard = name.replaceFirst("^[^.]+\\.", "*.");
    return namesOf(certificate, DNS_NAME)
        .anyMatch(each -> Stream.of(host, name, wildcard).anyMatch(each::equalsIgnoreCase));
  }

  /** The subject's last common name; empty if it has none. */
  static String commonNameOf(X509Certificate certificate) throws CertificateException {
    try {
      String name = "";
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        var common = part.toAttributes().get("CN");
        name = common == null ? name : String.valueOf(common.get());
      }
      return name;
    } catch (NamingException invalid) {
      throw new CertificateException("the certificate's subject is invalid", invalid);
    }
  }

  private static Stream<String> namesOf(X509Certificate certificate, int type)
      throws CertificateException {
    Collection<List<?>> names =
        Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
    return names.stream()
        .filter(name -> name.getFirst().equals(type))
        .map(name -> (String) name.get(1));
  }

  private static @Nullable InetAddress literal(String host) {
    try {
      return InetAddress.ofLiteral(host);
    } catch (IllegalArgumentException dnsName) {
      return null;
    }
  }
}

package io.apexkv.server.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.ProtocolException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.security.cert.X509Certificate;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The expiry date of a certificate on which clients depend.
 *
 * @param subject its distinguished name, truncated; it may contain any character
 * @param endpoint the etcd endpoint that uses it; empty if a node does
 */
public record CertificateExpiry(Kind kind, Instant notAfter, String subject, String endpoint) {

  /** How long before the expiry {@code status} and the dashboard warn. */
  private static final Duration WARNING_PERIOD = Duration.ofDays(14);

  private static final int MAX_SUBJECT_LENGTH = 128;

  /** The role of a certificate. */
  public enum Kind {
    SERVER("server certificate"),
    /** An intermediate or root CA above the server certificate. */
    SERVER_CA("server CA certificate"),
    CLIENT("client certificate"),
    /** A CA of {@code --tls-client-ca}, or an intermediate CA that a client has presented. */
    CLIENT_CA("client CA certificate");

    private final String description;

    Kind(String description) {
      this.description = description;
    }

    /** The name in messages. */
    public String description() {
      return description;
    }

    /** The name in metrics and JSON. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public CertificateExpiry {
    subject = subject.substring(0, Math.min(subject.length(), MAX_SUBJECT_LENGTH));
  }

  static CertificateExpiry of(Kind kind, X509Certificate certificate) {
    return new CertificateExpiry(
        kind,
        certificate.getNotAfter().toInstant(),
        certificate.getSubjectX500Principal().getName(),
        "");
  }

  public boolean isExpired(Instant now) {
    return now.isAfter(notAfter);
  }

  /** Whether it expires soon, or has expired. */
  public boolean needsRenewal(Instant now) {
    return isExpired(now.plus(WARNING_PERIOD));
  }

  /** Whether every client that verifies the server now fails its handshake. */
  public boolean locksOutAllClients(Instant now) {
    return isExpired(now) && (kind == Kind.SERVER || kind == Kind.SERVER_CA);
  }

  /** One line each: kind, Unix time, and the URL-encoded subject and endpoint. */
  public static String encode(List<CertificateExpiry> certificates) {
    return certificates.stream().map(CertificateExpiry::line).collect(Collectors.joining("\n"));
  }

  private String line() {
    return String.join(
        " ",
        kind.name(),
        Long.toString(notAfter.getEpochSecond()),
        URLEncoder.encode(subject, UTF_8),
        URLEncoder.encode(endpoint, UTF_8));
  }

  /** The inverse of {@link #encode}. It ignores further fields. */
  public static List<CertificateExpiry> decode(String text) throws ProtocolException {
    try {
      return text.lines().map(CertificateExpiry::parse).toList();
    } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeException malformed) {
      throw new ProtocolException("malformed list of certificates: " + malformed.getMessage());
    }
  }

  private static CertificateExpiry parse(String line) {
    String[] fields = line.split(" ", -1);
    return new CertificateExpiry(
        Kind.valueOf(fields[0]),
        Instant.ofEpochSecond(Long.parseLong(fields[1])),
        URLDecoder.decode(fields[2], UTF_8),
        URLDecoder.decode(fields[3], UTF_8));
  }
}

package io.apexkv.cli.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.tls.Certificates;
import io.apexkv.admin.tls.PemFiles;
import io.apexkv.console.command.UserMistake;
import io.apexkv.server.disk.FileWrites;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.server.tls.TlsContexts;
import io.apexkv.server.tls.TlsIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateEncodingException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;

/**
 * A folder with a certificate authority (CA) and the certificates it has issued: {@code NAME.pem}
 * and {@code NAME-key.pem}. Files are written atomically and durably, and keys are readable only by
 * the owner.
 */
public record CertFolder(Path folder) {

  public static final String CA = "ca";
  public static final String NODE = "node";
  public static final String CLIENT = "client";

  /** The validity period of a new CA. */
  public static final int MAX_DAYS = 3650;

  private static final int LINE_CHARS = 64;

  public Path certificate(String name) {
    return folder.resolve(name + ".pem");
  }

  public Path key(String name) {
    return folder.resolve(name + "-key.pem");
  }

  /** Whether the certificate and key of this name were both written. */
  public boolean has(String name) {
    return Files.exists(certificate(name));
  }

  /** Creates or replaces the node certificate and key, and returns the expiry. */
  public Instant issueNode(List<String> hosts, int days) throws IOException {
    TlsIdentity ca = ca();
    return save(NODE, Certificates.ofNode(ca, hosts, notAfter(ca, days)));
  }

  /** Creates or replaces a client certificate and key, and returns the expiry. */
  public Instant issueClient(String name, int days) throws IOException {
    TlsIdentity ca = ca();
    return save(name, Certificates.ofClient(ca, name, notAfter(ca, days)));
  }

  /** Creates a self-signed certificate and key, unless an unexpired one exists. */
  public void keepSelfSigned(String name, List<String> hosts, Duration validity)
      throws IOException {
    if (!has(name)
        || PemFiles.certificates(new PemFiles.Named("the generated file", certificate(name)))
            .getFirst()
            .getNotAfter()
            .toInstant()
            .isBefore(Instant.now())) {
      save(name, Certificates.selfSigned(hosts, Instant.now().plus(validity)));
    }
  }

  /** A dialer that trusts this CA, and presents no client certificate. */
  public NodeDialer dialer() {
    return NodeDialer.of(
        TlsContexts.ofClient(
            PemFiles.certificates(new PemFiles.Named("the CA", certificate(CA))), null));
  }

  public Path clusterKey() {
    return folder.resolve("cluster-key");
  }

  /** Creates the cluster key. Returns false if a key exists, and keeps that key. */
  public boolean createClusterKey() throws IOException {
    if (Files.exists(clusterKey())) {
      return false;
    }
    write(clusterKey(), ClusterKeys.generate(), true);
    return true;
  }

  /** Creates or replaces a file that only its owner may read. */
  public void writeSecret(Path file, String text) throws IOException {
    write(file, text, true);
  }

  /** A new certificate's expiry, capped at the CA's expiry. */
  private Instant notAfter(TlsIdentity ca, int days) {
    Instant last = ca.certificate().getNotAfter().toInstant();
    if (last.isBefore(Instant.now())) {
      throw new UserMistake(
          "the CA in '" + folder + "' expired at " + last + ".",
          "Make a new one in another folder; see docs/guides/tls.md.");
    }
    Instant wanted = Instant.now().plus(Duration.ofDays(days));
    return wanted.isBefore(last) ? wanted : last;
  }

  /** Loads the CA, or creates it. An existing file is never replaced. */
  private TlsIdentity ca() throws IOException {
    if (has(CA) || Files.exists(key(CA))) {
      return PemFiles.identity(
          new PemFiles.Named("the CA", certificate(CA)),
          new PemFiles.Named("the CA's key", key(CA)));
    }
    TlsIdentity created = Certificates.ca(Instant.now().plus(Duration.ofDays(MAX_DAYS)));
    save(CA, created);
    return created;
  }

  Instant save(String name, TlsIdentity identity) throws IOException {
    try {
      write(key(name), pem("PRIVATE KEY", identity.key().getEncoded()), true);
      write(certificate(name), pem("CERTIFICATE", identity.certificate().getEncoded()), false);
      return identity.certificate().getNotAfter().toInstant();
    } catch (CertificateEncodingException impossible) {
      throw new IllegalStateException("it was made from its encoding", impossible);
    }
  }

  private static String pem(String label, byte[] content) {
    String body = Base64.getMimeEncoder(LINE_CHARS, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN %s-----\n%s\n-----END %1$s-----\n".formatted(label, body);
  }

  private void write(Path file, String text, boolean isSecret) throws IOException {
    FileWrites.createDirectories(folder);
    Path temporary = Files.createTempFile(folder, ".", ".new"); // only for its owner
    try {
      Files.writeString(
          temporary, text, US_ASCII, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      if (!isSecret) {
        Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rw-r--r--"));
      }
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      FileWrites.syncDirectory(folder);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }
}

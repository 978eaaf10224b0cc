package io.apexkv.cli.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.tls.PemFiles;
import io.apexkv.console.command.UserMistake;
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
 * A folder with an authority and what it has signed: {@code NAME.pem} and {@code NAME-key.pem}.
 * Each file appears whole or not at all, and only its owner may read a key.
 */
public record CertFolder(Path folder) {

  public static final String AUTHORITY = "ca";
  public static final String NODE = "node";
  public static final String CLIENT = "client";

  /** How long a new authority lasts. */
  public static final int MOST_DAYS = 3650;

  private static final int LINE_CHARS = 64;

  public Path certificate(String name) {
    return folder.resolve(name + ".pem");
  }

  public Path key(String name) {
    return folder.resolve(name + "-key.pem");
  }

  /** Whether the pair of this name was completed. */
  public boolean has(String name) {
    return Files.exists(certificate(name));
  }

  /** Makes or replaces the pair of the nodes, and tells when it expires. */
  public Instant makeNode(List<String> hosts, int days) throws IOException {
    TlsIdentity authority = authority();
    return save(NODE, Certificates.ofNode(authority, hosts, until(authority, days)));
  }

  /** The same for a client. */
  public Instant makeClient(String name, int days) throws IOException {
    TlsIdentity authority = authority();
    return save(name, Certificates.ofClient(authority, name, until(authority, days)));
  }

  /** Trusts this authority, and shows no certificate. */
  public NodeDialer dialer() {
    return NodeDialer.of(
        TlsContexts.ofClient(
            PemFiles.certificates(new PemFiles.Named("the authority", certificate(AUTHORITY))),
            null));
  }

  public Path clusterKey() {
    return folder.resolve("cluster-key");
  }

  /** Makes the cluster key. False if there is one already, which stays. */
  public boolean makeClusterKey() throws IOException {
    if (Files.exists(clusterKey())) {
      return false;
    }
    write(clusterKey(), ClusterKeys.generate(), true);
    return true;
  }

  /** Makes or replaces a file that only its owner may read. */
  public void writeSecret(Path file, String text) throws IOException {
    write(file, text, true);
  }

  /** No certificate is of use after its authority. */
  private Instant until(TlsIdentity authority, int days) {
    Instant last = authority.certificate().getNotAfter().toInstant();
    if (last.isBefore(Instant.now())) {
      throw new UserMistake(
          "the authority in '" + folder + "' expired at " + last + ".",
          "Make a new one in another folder; see docs/guides/tls.md.");
    }
    Instant wanted = Instant.now().plus(Duration.ofDays(days));
    return wanted.isBefore(last) ? wanted : last;
  }

  /** The one that is there, or a new one. An existing file is never replaced. */
  private TlsIdentity authority() throws IOException {
    if (has(AUTHORITY) || Files.exists(key(AUTHORITY))) {
      return PemFiles.identity(
          new PemFiles.Named("the authority", certificate(AUTHORITY)),
          new PemFiles.Named("the authority's key", key(AUTHORITY)));
    }
    TlsIdentity made = Certificates.authority(Instant.now().plus(Duration.ofDays(MOST_DAYS)));
    save(AUTHORITY, made);
    return made;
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
    Files.createDirectories(folder);
    Path draft = Files.createTempFile(folder, ".", ".new"); // only for its owner
    try {
      Files.writeString(draft, text, US_ASCII, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      if (!isSecret) {
        Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-r--r--"));
      }
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(draft);
    }
  }
}

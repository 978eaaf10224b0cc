package io.apexkv.admin.tls;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.tls.NodeCertificate;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node's PEM files.
 *
 * @param diallingCertificate presented to peers that the node connects to
 */
public record NodeFiles(
    Path certificate,
    Path key,
    @Nullable Path clientAuthorities,
    Path diallingCertificate,
    Path diallingKey) {

  public NodeFiles(Path certificate, Path key, @Nullable Path clientAuthorities) {
    this(certificate, key, clientAuthorities, certificate, key);
  }

  public static NodeFiles of(
      @Nullable Path certificate, @Nullable Path key, @Nullable Path clientAuthorities) {
    if (certificate == null || key == null) {
      throw new UserMistake(
          "TLS for clients needs both --tls-cert and --tls-key.",
          "To make them: ./apex certs tls --hosts HOST,...");
    }
    return new NodeFiles(certificate, key, clientAuthorities);
  }

  /** Reloads changed files until the returned thread is interrupted. */
  public Optional<Thread> watch(ServerTls tls) {
    // A pipe can be read only once.
    return all().stream().allMatch(Files::isRegularFile)
        ? Optional.of(new CertificateReloader(this, tls).start())
        : Optional.empty();
  }

  List<Path> all() {
    return Stream.of(certificate, key, clientAuthorities, diallingCertificate, diallingKey)
        .filter(Objects::nonNull)
        .distinct()
        .toList();
  }

  public NodeCertificate read() {
    TlsIdentity identity = identity(certificate, key);
    return new NodeCertificate(
        identity,
        clientAuthorities == null
            ? List.of()
            : PemFiles.certificates(new PemFiles.Named("--tls-client-ca", clientAuthorities)),
        diallingCertificate.equals(certificate)
            ? identity
            : identity(diallingCertificate, diallingKey));
  }

  private static TlsIdentity identity(Path chain, Path privateKey) {
    return PemFiles.identity(
        new PemFiles.Named("--tls-cert", chain), new PemFiles.Named("--tls-key", privateKey));
  }
}

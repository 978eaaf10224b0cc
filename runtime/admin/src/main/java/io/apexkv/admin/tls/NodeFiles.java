package io.apexkv.admin.tls;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.tls.NodeCertificate;
import io.apexkv.server.tls.ServerTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A node's PEM files. */
public record NodeFiles(Path certificate, Path key, @Nullable Path clientAuthorities) {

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
    return clientAuthorities == null
        ? List.of(certificate, key)
        : List.of(certificate, key, clientAuthorities);
  }

  public NodeCertificate read() {
    return new NodeCertificate(
        PemFiles.identity(
            new PemFiles.Named("--tls-cert", certificate), new PemFiles.Named("--tls-key", key)),
        clientAuthorities == null
            ? List.of()
            : PemFiles.certificates(new PemFiles.Named("--tls-client-ca", clientAuthorities)));
  }
}

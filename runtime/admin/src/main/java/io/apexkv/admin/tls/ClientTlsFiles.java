package io.apexkv.admin.tls;

import io.apexkv.client.credentials.Reloading;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.tls.TlsContexts;
import io.apexkv.server.tls.TlsIdentity;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * The PEM files with which a command connects to a node, to Redis or to etcd. Methods throw a
 * {@link UserMistake} if a file is invalid.
 *
 * @param prefix what precedes "cacert", "cert" and "key" in the names of the options
 * @param ca null to trust the platform's CAs
 * @param key null if the certificate's file contains the key
 */
public record ClientTlsFiles(
    String prefix, @Nullable Path ca, @Nullable Path certificate, @Nullable Path key) {

  /** Whether any file is named. */
  public boolean areGiven() {
    return !paths().isEmpty();
  }

  /** Reads the trusted CAs; empty for the platform's. */
  public List<X509Certificate> trusted() {
    return ca == null
        ? List.of()
        : PemFiles.certificates(new PemFiles.Named(prefix + "cacert", ca));
  }

  /** Reads the client certificate and its key; null if there is none. */
  public @Nullable TlsIdentity identity() {
    if (certificate == null) {
      if (key != null) {
        throw new UserMistake(
            "there is a %skey, but no %<scert.".formatted(prefix), "Give its certificate too.");
      }
      return null;
    }
    return PemFiles.identity(
        new PemFiles.Named(prefix + "cert", certificate),
        key == null
            ? new PemFiles.Named("%skey is missing, and %<scert".formatted(prefix), certificate)
            : new PemFiles.Named(prefix + "key", key));
  }

  /** Reads all files once. */
  public SSLContext context() {
    return TlsContexts.ofClient(trusted(), identity());
  }

  /** Follows changes of the files. A new certificate is used only within its validity period. */
  public Supplier<SSLContext> reloading() {
    return new Reloading<>(paths(), context(), this::reload);
  }

  private SSLContext reload() throws CertificateException {
    TlsIdentity identity = identity();
    if (identity != null) {
      identity.certificate().checkValidity();
    }
    return TlsContexts.ofClient(trusted(), identity);
  }

  private List<Path> paths() {
    return Stream.of(ca, certificate, key).filter(Objects::nonNull).toList();
  }
}

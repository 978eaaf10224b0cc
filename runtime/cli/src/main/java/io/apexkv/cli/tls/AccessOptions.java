package io.apexkv.cli.tls;

import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.tls.ClientTlsFiles;
import io.apexkv.client.credentials.Reloading;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.FileName;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.tls.ClusterIdentity;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The options with which a command reaches a cluster that has TLS. They are those of curl. */
public final class AccessOptions {

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "Uses TLS, and trusts the CAs in this PEM file. Default: APEX_CACERT.")
  private @Nullable Path authorities;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "Uses TLS, and presents this client certificate. Default: APEX_CERT.")
  private @Nullable Path certificate;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "The private key of --cert. Default: APEX_KEY.")
  private @Nullable Path key;

  @Option(
      names = "--tls",
      description = "Uses TLS. Without --cacert, it trusts Java's default CAs.")
  private boolean usesTls;

  @Option(
      names = "--cluster-key",
      paramLabel = "FILE",
      description =
          "Uses TLS, and authenticates with the cluster key instead of a certificate."
              + " Default: APEX_CLUSTER_KEY.")
  private @Nullable Path clusterKey;

  /**
   * How to connect; empty if neither options nor variables say.
   *
   * @throws UserMistake if a file is invalid, or they do not go together
   */
  public Optional<NodeDialer> dialer(Map<String, String> environment) {
    if (clusterKey != null) {
      if (hasCertificates()) {
        throw new UserMistake(
            "--cluster-key does not go with --tls, --cacert, --cert or --key.", "Leave one out.");
      }
      return Optional.of(withClusterKey(clusterKey));
    }
    authorities = orVariable(authorities, "APEX_CACERT", environment);
    certificate = orVariable(certificate, "APEX_CERT", environment);
    key = orVariable(key, "APEX_KEY", environment);
    return hasCertificates()
        ? Optional.of(withCertificates())
        : Optional.ofNullable(orVariable(null, "APEX_CLUSTER_KEY", environment))
            .map(AccessOptions::withClusterKey);
  }

  /** Before {@link #dialer}: whether the command line has any of them. */
  public boolean areGiven() {
    return clusterKey != null || hasCertificates();
  }

  /** As a server of the cluster that has this key. */
  public static NodeDialer withClusterKey(Path file) {
    Supplier<ClusterIdentity> read = () -> ClusterKeyFile.identity(ClusterKeyFile.read(file));
    return NodeDialer.withClusterKey(new Reloading<>(List.of(file), read.get(), read::get));
  }

  private boolean hasCertificates() {
    return usesTls || authorities != null || certificate != null || key != null;
  }

  private NodeDialer withCertificates() {
    return NodeDialer.withTls(new ClientTlsFiles("--", authorities, certificate, key).reloading());
  }

  private static @Nullable Path orVariable(
      @Nullable Path given, String variable, Map<String, String> environment) {
    String text = environment.getOrDefault(variable, "");
    return given != null || text.isEmpty() ? given : FileName.expanded(text);
  }
}

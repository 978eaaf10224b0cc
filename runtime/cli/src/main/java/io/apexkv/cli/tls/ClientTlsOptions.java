package io.apexkv.cli.tls;

import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.tls.ClientTlsFiles;
import io.apexkv.admin.tls.ClusterKeyFile;
import io.apexkv.client.credentials.Reloading;
import io.apexkv.console.command.PathConverter;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.tls.PeerTlsIdentity;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** A command's TLS options for connecting to a cluster, named as in curl. */
public final class ClientTlsOptions {

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "Uses TLS, and trusts the CAs in this PEM file. Default: APEX_CACERT.")
  private @Nullable Path caFile;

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
   * The configured dialer; empty if no option or environment variable is set.
   *
   * @throws UserMistake if a file is invalid, or options conflict
   */
  public Optional<NodeDialer> dialer(Map<String, String> environment) {
    if (clusterKey != null) {
      if (hasCertificates()) {
        throw new UserMistake(
            "--cluster-key does not go with --tls, --cacert, --cert or --key.", "Leave one out.");
      }
      return Optional.of(withClusterKey(clusterKey));
    }
    caFile = orVariable(caFile, "APEX_CACERT", environment);
    certificate = orVariable(certificate, "APEX_CERT", environment);
    key = orVariable(key, "APEX_KEY", environment);
    return hasCertificates()
        ? Optional.of(withCertificates())
        : Optional.ofNullable(orVariable(null, "APEX_CLUSTER_KEY", environment))
            .map(ClientTlsOptions::withClusterKey);
  }

  /** Whether the command line has any TLS option. Call this before {@link #dialer}. */
  public boolean areGiven() {
    return clusterKey != null || hasCertificates();
  }

  /** A dialer that authenticates with the cluster key, like a server. */
  public static NodeDialer withClusterKey(Path file) {
    Supplier<PeerTlsIdentity> read = () -> ClusterKeyFile.identity(ClusterKeyFile.read(file));
    return NodeDialer.withClusterKey(new Reloading<>(List.of(file), read.get(), read::get));
  }

  private boolean hasCertificates() {
    return usesTls || caFile != null || certificate != null || key != null;
  }

  private NodeDialer withCertificates() {
    return NodeDialer.withTls(new ClientTlsFiles("--", caFile, certificate, key).reloading());
  }

  private static @Nullable Path orVariable(
      @Nullable Path given, String variable, Map<String, String> environment) {
    String text = environment.getOrDefault(variable, "");
    return given != null || text.isEmpty() ? given : PathConverter.of(text);
  }
}

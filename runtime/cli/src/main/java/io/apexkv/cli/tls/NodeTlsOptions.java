package io.apexkv.cli.tls;

import io.apexkv.admin.tls.ClusterKeyFile;
import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.admin.tls.NodeFiles;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.server.tls.NodeCertificate;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsMode;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options of {@code node} about TLS. */
public final class NodeTlsOptions {

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description =
          "The node's PEM certificate chain for clients and HTTP. PEM files are reloaded"
              + " when they change. Default: none.")
  private @Nullable Path certificate;

  @Option(names = "--tls-key", paramLabel = "FILE", description = "The private key of --tls-cert.")
  private @Nullable Path key;

  @Option(
      names = "--tls-client-ca",
      paramLabel = "FILE",
      description =
          "Enables mutual TLS: client certificates must be signed by a CA in this file."
              + " Default: none.")
  private @Nullable Path clientCaFile;

  @Option(
      names = "--client-tls",
      paramLabel = "MODE",
      description =
          "require: clients must use TLS. prefer: they may also use plain text, and need no"
              + " certificate. Default: require if there is a --tls-cert, else off.")
  private @Nullable String clientMode;

  @Option(
      names = "--peer-tls",
      paramLabel = "MODE",
      description =
          "TLS between servers, authenticated by --cluster-key: off, prefer or require."
              + " prefer falls back to plain text. Default: require if there is a --tls-cert,"
              + " else off.")
  private @Nullable String peerMode;

  @Option(
      names = "--allow-plain-text",
      arity = "0..1",
      defaultValue = "false",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description =
          "Allows plain text and anonymous clients beyond loopback, on all ports. Default:"
              + " APEX_ALLOW_PLAIN_TEXT, or false.")
  private boolean allowsPlainText;

  public boolean allowsPlainText() {
    return allowsPlainText;
  }

  /**
   * Reads the files.
   *
   * @throws UserMistake if an option or a file is invalid, or they do not go together
   */
  public ServerTls open(ClusterKeys keys) {
    TlsMode peers = mode("--peer-tls", peerMode);
    TlsMode clients = mode("--client-tls", clientMode);
    boolean hasFile = certificate != null || key != null || clientCaFile != null;
    if (clients == TlsMode.OFF && clientMode != null && hasFile) {
      throw new UserMistake(
          "--client-tls is off, but there are files for it.",
          "Leave out --tls-cert, --tls-key and --tls-client-ca, or give --client-tls prefer.");
    }
    if (clients == TlsMode.REQUIRE && peers != TlsMode.REQUIRE) {
      throw new UserMistake(
          "clients must use TLS, but --peer-tls is " + peers.label() + ".",
          "Give --client-tls prefer until all servers run with --peer-tls require.");
    }
    NodeCertificate read = hasFile || clients != TlsMode.OFF ? files().read() : null;
    return new ServerTls(
        peers, peers == TlsMode.OFF ? null : ClusterKeyFile.identity(keys), clients, read);
  }

  /** Starts reloading changed certificates, and logging warnings about them. */
  public void watch(ServerTls tls) {
    if (tls.clients() != TlsMode.OFF) {
      files().watch(tls);
    }
  }

  /** The TLS settings of the node's etcd endpoint; null without a certificate. */
  public @Nullable EndpointTls openForEndpoint() {
    return certificate == null ? null : new EndpointTls(files(), allowsPlainText);
  }

  private NodeFiles files() {
    return NodeFiles.of(certificate, key, clientCaFile);
  }

  private TlsMode mode(String option, @Nullable String given) {
    if (given == null) {
      return certificate == null ? TlsMode.OFF : TlsMode.REQUIRE;
    }
    for (TlsMode mode : TlsMode.values()) {
      if (mode.label().equalsIgnoreCase(given)) {
        return mode;
      }
    }
    throw new UserMistake(
        option + " is '" + given + "', expected off, prefer or require.", "Choose one of these.");
  }
}

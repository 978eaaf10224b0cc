package io.apexkv.cli.process;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.tls.CertFolder;
import io.apexkv.cli.tls.ClientTlsOptions;
import io.apexkv.cli.tls.SecretInput;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.access.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The certificates and credentials of a local cluster that was started with {@code --secure}. */
public final class LocalTls {

  private final Supplier<ClusterFiles> clusterFiles;

  /** The dialer with the cluster key, created on first use. */
  private @Nullable NodeDialer withKey;

  /** The cluster's directory is resolved again for each connection. */
  public LocalTls(Supplier<ClusterFiles> clusterFiles) {
    this.clusterFiles = clusterFiles;
  }

  /** The dialer for a local node, using the cluster key if secure. Empty for other addresses. */
  public Optional<NodeDialer> dialer(String address) {
    return clusterAt(address).map(cluster -> cluster.isSecure() ? withKey() : plain());
  }

  /**
   * Lets a process that belongs to the local cluster through ports that {@code auth enable} has
   * closed, unless it has credentials for this node.
   */
  public static void dialAsMember(String address) {
    NodeDialer dialer = NodeConnector.dialer(address);
    if (dialer.tls() == null && dialer.login().length == 0) {
      NodeConnector.configure(_ -> dialer.asMember());
    }
  }

  /** A cluster that was secure once still has its users. */
  private NodeDialer plain() {
    Path token = clusterFiles.get().adminToken();
    return Files.exists(token)
        ? NodeDialer.PLAIN.as("", SecretInput.token(token))
        : NodeDialer.PLAIN;
  }

  private synchronized NodeDialer withKey() {
    if (withKey == null) {
      withKey = ClientTlsOptions.withClusterKey(clusterFiles.get().key());
    }
    return withKey;
  }

  /**
   * The local cluster, if it has this address. Removed nodes count: the map may still list them.
   */
  private Optional<LocalCluster> clusterAt(String address) {
    try {
      LocalCluster cluster = LocalCluster.read(clusterFiles.get());
      return Stream.concat(cluster.ports().ports().stream(), cluster.joined().values().stream())
          .filter(port -> address.equals(LocalCluster.HOST + ":" + port))
          .findAny()
          .map(_ -> cluster);
    } catch (IOException | UserMistake none) {
      return Optional.empty(); // a command that means this cluster reports that itself
    }
  }

  /** Creates missing certificates, and returns a node's TLS options. */
  static List<String> prepare(ClusterFiles files) throws IOException {
    CertFolder folder = files.certificates();
    if (!folder.has(CertFolder.NODE)) {
      folder.issueNode(List.of(LocalCluster.HOST, "localhost"), CertFolder.MAX_DAYS);
    }
    if (!folder.has(CertFolder.CLIENT)) {
      folder.issueClient(CertFolder.CLIENT, CertFolder.MAX_DAYS);
    }
    return List.of(
        "--tls-cert=" + folder.certificate(CertFolder.NODE),
        "--tls-key=" + folder.key(CertFolder.NODE),
        "--tls-client-ca=" + folder.certificate(CertFolder.CA));
  }

  /** Saves a new token, and returns it. */
  public static String createAdminToken(ClusterFiles files) throws IOException {
    String token = Secrets.newToken();
    files.keyFolder().writeSecret(files.adminHeader(), "Authorization: Bearer " + token + "\n");
    files.keyFolder().writeSecret(files.adminToken(), token + "\n");
    return token;
  }

  /** The certificates, keys and tokens that this class has created. */
  static List<Path> createdFiles(ClusterFiles files) {
    CertFolder folder = files.certificates();
    Stream<Path> pairs =
        Stream.of(CertFolder.CA, CertFolder.NODE, CertFolder.CLIENT)
            .flatMap(name -> Stream.of(folder.certificate(name), folder.key(name)));
    return Stream.concat(pairs, Stream.of(files.adminToken(), files.adminHeader()))
        .filter(Files::exists)
        .toList();
  }

  /** Authentication snippets to paste into redis-cli, curl and {@code apex} command lines. */
  public record ShellSnippets(String redis, String curl, String apex) {}

  /** The snippets use the admin token, or the client certificate if there is no token. */
  public static ShellSnippets shellSnippets(ClusterFiles files) {
    CertFolder folder = files.certificates();
    String trust = "--cacert " + word(folder.certificate(CertFolder.CA));
    if (!Files.exists(files.adminToken())) {
      String all = certificateOptions(files);
      return new ShellSnippets("redis-cli --tls " + all, "curl " + all, all);
    }
    String token = word(files.adminToken());
    return new ShellSnippets(
        "REDISCLI_AUTH=$(cat " + token + ") redis-cli --tls " + trust,
        "curl " + trust + " -H @" + word(files.adminHeader()),
        trust + " --token-file " + token);
  }

  /** The client's certificate, as curl, etcdctl and others take it. */
  public static String certificateOptions(ClusterFiles files) {
    return options(files, "--cacert %s --cert %s --key %s");
  }

  /** The client certificate options for kube-apiserver. */
  public static String kubernetesOptions(ClusterFiles files) {
    return options(files, "--etcd-cafile %s --etcd-certfile %s --etcd-keyfile %s");
  }

  private static String options(ClusterFiles files, String form) {
    CertFolder folder = files.certificates();
    return form.formatted(
        word(folder.certificate(CertFolder.CA)),
        word(folder.certificate(CertFolder.CLIENT)),
        word(folder.key(CertFolder.CLIENT)));
  }

  private static String word(Path file) {
    return ShellLine.quoted(ShellLine.file(Path.of(ClusterFiles.shown(file))));
  }
}

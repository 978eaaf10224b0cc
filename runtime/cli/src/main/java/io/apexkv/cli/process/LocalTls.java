package io.apexkv.cli.process;

import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.tls.AccessOptions;
import io.apexkv.cli.tls.CertFolder;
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

/** The TLS of a local cluster that was started with {@code --secure}. */
public final class LocalTls {

  private final Supplier<ClusterFiles> place;

  /** Made for the first connection to a secure cluster. */
  private @Nullable NodeDialer withKey;

  /** For the cluster that is in this directory when a connection is made. */
  public LocalTls(Supplier<ClusterFiles> place) {
    this.place = place;
  }

  /** Commands prove the key of a secure cluster. Empty if the address is not of this cluster. */
  public Optional<NodeDialer> dialer(String address) {
    return clusterAt(address).map(cluster -> cluster.isSecure() ? withKey() : plain());
  }

  /** A cluster that was secure once still has its users. */
  private NodeDialer plain() {
    Path token = place.get().adminToken();
    return Files.exists(token)
        ? NodeDialer.PLAIN.as("", SecretInput.token(token))
        : NodeDialer.PLAIN;
  }

  private synchronized NodeDialer withKey() {
    if (withKey == null) {
      withKey = AccessOptions.withClusterKey(place.get().key());
    }
    return withKey;
  }

  /** Also for a node that has left, because the map may still have it. */
  private Optional<LocalCluster> clusterAt(String address) {
    try {
      LocalCluster cluster = LocalCluster.read(place.get());
      return Stream.concat(cluster.ports().ports().stream(), cluster.joined().values().stream())
          .filter(port -> address.equals(LocalCluster.HOST + ":" + port))
          .findAny()
          .map(_ -> cluster);
    } catch (IOException | UserMistake none) {
      return Optional.empty(); // a command that means this cluster reports that itself
    }
  }

  /** Makes the certificates that are missing, and answers the options of a node. */
  static List<String> prepare(ClusterFiles files) throws IOException {
    CertFolder folder = files.certificates();
    if (!folder.has(CertFolder.NODE)) {
      folder.makeNode(List.of(LocalCluster.HOST, "localhost"), CertFolder.MOST_DAYS);
    }
    if (!folder.has(CertFolder.CLIENT)) {
      folder.makeClient(CertFolder.CLIENT, CertFolder.MOST_DAYS);
    }
    return List.of(
        "--tls-cert=" + folder.certificate(CertFolder.NODE),
        "--tls-key=" + folder.key(CertFolder.NODE),
        "--tls-client-ca=" + folder.certificate(CertFolder.AUTHORITY));
  }

  /** Saves a new token, and returns it. */
  public static String makeAdminToken(ClusterFiles files) throws IOException {
    String token = Secrets.newToken();
    files.keyFolder().writeSecret(files.adminHeader(), "Authorization: Bearer " + token + "\n");
    files.keyFolder().writeSecret(files.adminToken(), token + "\n");
    return token;
  }

  /** The certificates, keys and tokens that this class has made. */
  static List<Path> madeFiles(ClusterFiles files) {
    CertFolder folder = files.certificates();
    Stream<Path> pairs =
        Stream.of(CertFolder.AUTHORITY, CertFolder.NODE, CertFolder.CLIENT)
            .flatMap(name -> Stream.of(folder.certificate(name), folder.key(name)));
    return Stream.concat(pairs, Stream.of(files.adminToken(), files.adminHeader()))
        .filter(Files::exists)
        .toList();
  }

  /** What a line to paste needs to get in: for redis-cli, for curl, and for {@code apex}. */
  public record Pasted(String redis, String curl, String apex) {}

  /** With the admin's token, or with the client's certificate if there is none. */
  public static Pasted pasted(ClusterFiles files) {
    CertFolder folder = files.certificates();
    String trust = "--cacert " + word(folder.certificate(CertFolder.AUTHORITY));
    if (!Files.exists(files.adminToken())) {
      String all = certificateOptions(files);
      return new Pasted("redis-cli --tls " + all, "curl " + all, all);
    }
    String token = word(files.adminToken());
    return new Pasted(
        "REDISCLI_AUTH=$(cat " + token + ") redis-cli --tls " + trust,
        "curl " + trust + " -H @" + word(files.adminHeader()),
        trust + " --token-file " + token);
  }

  /** The client's certificate, as curl, etcdctl and others take it. */
  public static String certificateOptions(ClusterFiles files) {
    return options(files, "--cacert %s --cert %s --key %s");
  }

  /** The same for kube-apiserver. */
  public static String kubernetesOptions(ClusterFiles files) {
    return options(files, "--etcd-cafile %s --etcd-certfile %s --etcd-keyfile %s");
  }

  private static String options(ClusterFiles files, String form) {
    CertFolder folder = files.certificates();
    return form.formatted(
        word(folder.certificate(CertFolder.AUTHORITY)),
        word(folder.certificate(CertFolder.CLIENT)),
        word(folder.key(CertFolder.CLIENT)));
  }

  private static String word(Path file) {
    return ShellLine.quoted(ShellLine.file(Path.of(ClusterFiles.shown(file))));
  }
}

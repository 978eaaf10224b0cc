package io.apexkv.cli.process;

import io.apexkv.cli.command.UserMistake;
import io.apexkv.cli.tls.AccessOptions;
import io.apexkv.cli.tls.CertFolder;
import io.apexkv.http.NodeDialer;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.cli.shell.ShellLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The TLS of a local cluster that was started with {@code --secure}. */
public final class LocalTls {

  private final DirOption dir;

  /** Made for the first connection to a secure cluster. */
  private @Nullable NodeDialer withKey;

  /** For the cluster that is in this directory when a connection is made. */
  public LocalTls(DirOption dir) {
    this.dir = dir;
  }

  /** Commands prove the key of a secure cluster. Empty if the address is not of this cluster. */
  public Optional<NodeDialer> dialer(String address) {
    return clusterAt(address).map(cluster -> cluster.isSecure() ? withKey() : NodeDialer.PLAIN);
  }

  private synchronized NodeDialer withKey() {
    if (withKey == null) {
      withKey = AccessOptions.withClusterKey(dir.files().key());
    }
    return withKey;
  }

  /** Also for a node that has left, because the map may still have it. */
  private Optional<LocalCluster> clusterAt(String address) {
    try {
      LocalCluster cluster = LocalCluster.read(dir.files());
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

  /** The certificates and keys of {@link #prepare}. */
  static List<Path> madeFiles(ClusterFiles files) {
    CertFolder folder = files.certificates();
    return Stream.of(CertFolder.AUTHORITY, CertFolder.NODE, CertFolder.CLIENT)
        .flatMap(name -> Stream.of(folder.certificate(name), folder.key(name)))
        .filter(Files::exists)
        .toList();
  }

  /** The options that curl, redis-cli and {@code apex} have in common, to paste. */
  public static String clientOptions(ClusterFiles files) {
    CertFolder folder = files.certificates();
    return "--cacert %s --cert %s --key %s"
        .formatted(
            word(folder.certificate(CertFolder.AUTHORITY)),
            word(folder.certificate(CertFolder.CLIENT)),
            word(folder.key(CertFolder.CLIENT)));
  }

  private static String word(Path file) {
    return ShellLine.quoted(ShellLine.file(Path.of(ClusterFiles.shown(file))));
  }
}

package io.apexkv.cli.process;

import io.apexkv.cli.tls.CertFolder;
import io.apexkv.console.shell.Installation;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The files of a local cluster:
 *
 * <pre>
 *   .apex/cluster      ports, groups and node options ({@link LocalCluster}); written last: if it
 *                      exists, every data directory was formatted
 *   .apex/cluster-key  the nodes' secret; the first start of a node makes it
 *   .apex/local-tls    the certificates of a secure cluster ({@link LocalTls})
 *   .apex/admin-token  the token of its first user; admin-header has it for curl
 *   .apex/lock          held by the one command that starts or stops nodes
 *   .apex/node-1/data  the node's data directory
 *   .apex/node-1/log   messages, one JSON object per line; older ones are in log.1 to log.4
 *   .apex/node-1/stderr  other output of the node's Java
 *   .apex/node-1/pid   its process ({@link PidFile}), or that there is none
 *   .apex/node-1/out   exists if the node has left the cluster, or was declared lost
 *   .apex/endpoint-ports, -pid, -log  of the etcd endpoint ({@link LocalEtcd})
 *   .apex/joining      the data directory of a new node, until it has its id
 *   .apex/from-format-1  all of the above once more, after a {@link LocalMigration}. Then that
 *                      is the cluster, and the files beside it are the old one's
 * </pre>
 *
 * @param root {@code .apex}
 */
public record ClusterFiles(Path root) {

  /** Name of the directory, below the repository or the current directory. */
  public static final String NAME = ".apex";

  /** The default directory: in the checkout, or in the current directory of a release. */
  public static ClusterFiles usual() {
    return new ClusterFiles(Installation.workspace().resolve(NAME).toAbsolutePath().normalize());
  }

  public Path cluster() {
    return root.resolve("cluster");
  }

  Path key() {
    return keyFolder().clusterKey();
  }

  CertFolder keyFolder() {
    return new CertFolder(root);
  }

  public CertFolder certificates() {
    return new CertFolder(root.resolve("local-tls"));
  }

  /** Of the first user of a secure cluster. */
  public Path adminToken() {
    return root.resolve("admin-token");
  }

  /** The same as a header, so that no command line of curl has it. */
  Path adminHeader() {
    return root.resolve("admin-header");
  }

  public Path lock() {
    return root.resolve("lock");
  }

  public Path node(int node) {
    return root.resolve("node-" + node);
  }

  public Path data(int node) {
    return node(node).resolve("data");
  }

  public boolean hasData(int node) {
    return Files.isDirectory(data(node));
  }

  public Path log(int node) {
    return node(node).resolve("log");
  }

  public Path stderr(int node) {
    return node(node).resolve("stderr");
  }

  public PidFile pid(int node) {
    return new PidFile(node(node).resolve("pid"));
  }

  public Path joining() {
    return root.resolve("joining");
  }

  /** Where the cluster is after a migration from disk format 1. */
  public ClusterFiles migrated() {
    return new ClusterFiles(root.resolve("from-format-1"));
  }

  /** Where it is until the migration is complete. */
  public ClusterFiles migrating() {
    return new ClusterFiles(root.resolve("from-format-1.part"));
  }

  /** In a migrated cluster: checksums of the old superblocks from which it was made. */
  Path oldSuperblocks() {
    return root.resolve("format-1-superblocks");
  }

  /** The numbers of all directories that are named like a node's, ascending. */
  public List<Integer> nodeDirectories() throws IOException {
    List<Integer> nodes = new ArrayList<>();
    try (DirectoryStream<Path> paths = Files.newDirectoryStream(root)) {
      for (Path path : paths) {
        String name = String.valueOf(path.getFileName());
        if (name.matches("node-[1-9][0-9]{0,4}")) {
          nodes.add(Integer.parseInt(name.substring("node-".length())));
        }
      }
    }
    Collections.sort(nodes);
    return nodes;
  }

  /** Whether a command has seen that a node has left the cluster, or was declared lost. */
  public boolean isOut(int node) {
    return Files.exists(node(node).resolve("out"));
  }

  /** The same for a data directory, which need not be that of a local node. */
  public static boolean isOfNodeThatIsOut(Path data) {
    Path whole = data.toAbsolutePath().normalize();
    Path node = whole.getParent();
    return node != null
        && whole.endsWith("data")
        && String.valueOf(node.getFileName()).matches("node-\\d+")
        && Files.exists(node.resolve("out"));
  }

  /** Notes that for later commands, which may find no node to ask. */
  public void noteOut(int node) {
    try {
      Files.createDirectories(node(node));
      Files.writeString(node(node).resolve("out"), "");
    } catch (IOException refused) {
      // Then 'up' starts the node once more, and stops it when the others tell.
    }
  }

  /** Whether a cluster was made here. */
  public boolean hasCluster() {
    return Files.exists(cluster());
  }

  /** A path for a person: relative to where they are if it lies below, else whole. */
  public static String shown(Path path) {
    Path here = Path.of("").toAbsolutePath();
    Path whole = path.toAbsolutePath();
    return whole.startsWith(here) && !whole.equals(here)
        ? here.relativize(whole).toString()
        : whole.toString();
  }
}

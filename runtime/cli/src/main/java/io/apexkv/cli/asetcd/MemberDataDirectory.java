package io.apexkv.cli.asetcd;

import io.apexkv.admin.bootstrap.Bootstrap;
import io.apexkv.admin.bootstrap.NodeLauncher;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.copy.RestoredDirectory;
import io.apexkv.etcd.member.MemberJoin;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.disk.ChecksummedTextFile;
import io.apexkv.server.disk.DirectoryPermissions;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.disk.FileWrites;
import io.apexkv.server.node.JoinFiles;
import io.apexkv.server.node.SuperblockPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * etcd's {@code --data-dir}. The node's data is in its folder {@code apexkv}. A founder also saves
 * its initial cluster, because etcd reads those flags only at the first start. For the same reason,
 * the output of {@code etcdutl snapshot restore} supplies the founders in place of the flags.
 */
final class MemberDataDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(MemberDataDirectory.class);

  private final EtcdConfig config;
  private final RestoreMarker marker;

  /** Null unless this start founds a cluster from a restored directory. */
  private @Nullable RestoredDirectory restored;

  MemberDataDirectory(EtcdConfig config) {
    this.config = config;
    marker = new RestoreMarker(config.directory());
  }

  /** Prepares an empty directory, and returns the node's arguments for this directory. */
  List<String> prepare() throws IOException {
    requireNoOtherData();
    Path data = data();
    if (Files.isDirectory(data)) {
      DirectoryPermissions.denyOthers(data); // release 0.2.0 left it open
    }
    Path founders = founders();
    List<String> arguments = new ArrayList<>(List.of("--data-dir=" + data));
    boolean hasEtcdFiles = Files.exists(config.directory().resolve("member"));
    if (hasEtcdFiles && !Bootstrap.isNeeded(data)) {
      marker.requireUnchanged(this::readRestore);
    }
    if (hasEtcdFiles && Bootstrap.isNeeded(data)) {
      arguments.add("--bootstrap=true");
      beginRestore().lines().forEach(arguments::add);
    } else if (Bootstrap.isNeeded(data)) {
      List<String> cluster = config.initialCluster();
      arguments.add("--bootstrap=true");
      if (config.joins() && cluster.size() == 1) {
        throw new UserMistake(
            "--initial-cluster-state is existing, but --initial-cluster has no other member.",
            "Give the list that 'etcdctl member add' printed.");
      }
      createPrivately();
      marker.delete();
      if (!config.joins()) {
        ChecksummedTextFile.write(founders, founderArguments(cluster));
      }
      founderArguments(cluster).lines().forEach(arguments::add);
    } else if (SuperblockPaths.peek(data).filter(Superblock::isUnbootedRestore).isPresent()) {
      argumentsFromFlags().lines().forEach(arguments::add);
      Files.deleteIfExists(founders); // it belongs to the data before the restore
      marker.finish();
    } else if (!JoinFiles.isComplete(data)) {
      ChecksummedTextFile.read(founders)
          .orElseGet(this::argumentsFromFlags)
          .lines()
          .forEach(arguments::add);
    }
    return arguments;
  }

  /** Returns the founder's arguments. */
  private String beginRestore() throws IOException {
    RestoredDirectory restore = readRestore();
    restored = restore;
    List<String> cluster =
        restore.peerUrls().values().stream()
            .map(urls -> urls.stream().map(url -> EtcdUrl.parse("initial-cluster", url)))
            .map(urls -> urls.min(PeerUrls.PREFERENCE).orElseThrow().address())
            .toList();
    if (cluster.size() == 1 && !config.givenAddress().isEmpty()) {
      cluster = List.of(config.givenAddress()); // runbooks often leave etcdutl's default URL
    }
    int position = restore.peerUrls().headMap(restore.name()).size();
    if (!config.givenAddress().isEmpty() && !config.givenAddress().equals(cluster.get(position))) {
      throw new UserMistake(
          "'%s' was restored for the member %s at %s, but --initial-advertise-peer-urls has %s."
              .formatted(
                  config.directory(), restore.name(), cluster.get(position), config.givenAddress()),
          "Give 'etcdutl snapshot restore' this member's --name and URLs.");
    }
    String arguments = founderArguments(cluster, position);
    marker.begin(restore);
    ChecksummedTextFile.writeDurably(founders(), arguments);
    return arguments;
  }

  private RestoredDirectory readRestore() {
    String usual = config.directory().resolve("member/wal").toString();
    return RestoredDirectory.read(
        config.directory(), Path.of(config.flags().get("wal-dir", usual)));
  }

  /** After {@link #prepare}: see {@link NodeLauncher.FirstStart#snapshot}. */
  String snapshot() {
    return restored == null ? "" : restored.digest();
  }

  /** Whether this member has begun to restore a snapshot of etcd, and has not served it yet. */
  boolean isRestoring() {
    return marker.isPending();
  }

  /** Like {@link #isRestoring}, for a snapshot with authentication. */
  boolean isRestoringAuth() throws IOException {
    return marker.isAuthPending();
  }

  /**
   * Ends a restore, and saves the list that the member has started with. Call it once the member
   * has reached its leader, so that a mistyped list is not kept.
   */
  void finishStart() {
    try {
      marker.finish();
      if (!JoinFiles.isComplete(data()) && ChecksummedTextFile.read(founders()).isEmpty()) {
        ChecksummedTextFile.write(founders(), founderArguments(config.initialCluster()));
      }
    } catch (IOException failed) {
      LOG.warn(
          "can't save {}; keep --initial-cluster unchanged: {}", founders(), failed.toString());
    }
  }

  /** After a restore, or if the saved list is lost, the flags must fit the superblock. */
  private String argumentsFromFlags() {
    List<String> cluster = config.initialCluster();
    long position = cluster.indexOf(config.advertisedPeer().address()) + 1L;
    long owner = SuperblockPaths.peek(data()).map(Superblock::node).orElse(position);
    if (owner != position) {
      throw new UserMistake(
          "'%s' belongs to node %d, but --name is number %d among the sorted names of --initial-cluster."
              .formatted(data(), owner, position),
          "Give the founders' list, and this member's directory. To restore a backup for this"
              + " member, use --id "
              + position
              + ".");
    }
    return founderArguments(cluster);
  }

  private void requireNoOtherData() {
    if (Files.exists(config.directory().resolve(FileNames.of(Superblock.FILE)))) {
      throw new UserMistake(
          "'" + config.directory() + "' is a data directory of 'apex node'.",
          "Start it with 'apex node --etcd-port 2379'. For as-etcd, restore a backup into '"
              + data()
              + "'.");
    }
  }

  /** Null unless an empty directory must join a running cluster. */
  NodeLauncher.@Nullable Admission admission() throws IOException {
    return restored == null && Bootstrap.isNeeded(data()) && config.joins()
        ? MemberJoin::awaitAdmission
        : null;
  }

  private Path founders() {
    return config.directory().resolve("initial-cluster");
  }

  private Path data() {
    return config.directory().resolve("apexkv");
  }

  private void createPrivately() throws IOException {
    FileWrites.createDirectories(
        config.directory(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    FileWrites.syncDirectory(config.directory().resolve(".."));
  }

  private String founderArguments(List<String> cluster) {
    return founderArguments(cluster, cluster.indexOf(config.advertisedPeer().address()));
  }

  private static String founderArguments(List<String> cluster, int position) {
    return "--id="
        + (position + 1)
        + "\n--peers="
        + IntStream.range(0, cluster.size())
            .mapToObj(i -> cluster.get(i) + ":" + (i + 1))
            .collect(Collectors.joining(","))
        + "\n";
  }
}

package io.apexkv.cli.asetcd;

import io.apexkv.admin.bootstrap.Bootstrap;
import io.apexkv.admin.bootstrap.NodeLauncher;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.member.MemberJoin;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.disk.ChecksummedTextFile;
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
 * its initial cluster, because etcd reads those flags only at the first start.
 */
record MemberDataDirectory(EtcdConfig config) {
  private static final Logger LOG = LoggerFactory.getLogger(MemberDataDirectory.class);

  /** Prepares an empty directory, and returns the node's arguments for this directory. */
  List<String> prepare() throws IOException {
    requireNoOtherData();
    Path data = data();
    Path founders = founders();
    List<String> arguments = new ArrayList<>(List.of("--data-dir=" + data));
    if (Bootstrap.isNeeded(data)) {
      List<String> cluster = config.initialCluster();
      arguments.add("--bootstrap=true");
      if (config.joins() && cluster.size() == 1) {
        throw new UserMistake(
            "--initial-cluster-state is existing, but --initial-cluster has no other member.",
            "Give the list that 'etcdctl member add' printed.");
      }
      createPrivately();
      if (!config.joins()) {
        ChecksummedTextFile.write(founders, founderArguments(cluster));
      }
      founderArguments(cluster).lines().forEach(arguments::add);
    } else if (SuperblockPaths.peek(data).filter(Superblock::isUnbootedRestore).isPresent()) {
      argumentsFromFlags().lines().forEach(arguments::add);
      Files.deleteIfExists(founders); // it belongs to the data before the restore
    } else if (!JoinFiles.isComplete(data)) {
      ChecksummedTextFile.read(founders)
          .orElseGet(this::argumentsFromFlags)
          .lines()
          .forEach(arguments::add);
    }
    return arguments;
  }

  /**
   * Saves the list that a restored member has started with. Call it once the member has reached its
   * leader, so that a mistyped list is not kept.
   */
  void saveFounders() {
    try {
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
    if (Files.exists(config.directory().resolve("member"))) {
      throw new UserMistake(
          "'" + config.directory() + "' is a data directory of etcd, and was left untouched.",
          "Give an empty --data-dir. Then copy the keys with 'etcdctl snapshot save' and 'apex"
              + " import'; see docs/reference/as-etcd.md.");
    }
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
    return Bootstrap.isNeeded(data()) && config.joins() ? MemberJoin::awaitAdmission : null;
  }

  private Path founders() {
    return config.directory().resolve("initial-cluster");
  }

  private Path data() {
    return config.directory().resolve("apexkv");
  }

  private void createPrivately() throws IOException {
    Files.createDirectories(
        config.directory(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    FileWrites.syncDirectory(config.directory().resolve(".."));
  }

  private String founderArguments(List<String> cluster) {
    return "--id="
        + (cluster.indexOf(config.advertisedPeer().address()) + 1)
        + "\n--peers="
        + IntStream.range(0, cluster.size())
            .mapToObj(i -> cluster.get(i) + ":" + (i + 1))
            .collect(Collectors.joining(","))
        + "\n";
  }
}

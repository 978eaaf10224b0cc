package io.apexkv.etcd.copy;

import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryName;
import io.apexkv.client.history.HistorySender;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.service.EtcdAuth;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.UserTable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the etcd modes of {@code apex import} and {@code apex export}. */
public final class EtcdCopier {

  /**
   * What was copied.
   *
   * @param changedKey the first key that the source has changed after the revision, or null. The
   *     end of a lease does not count, because the copy's lease ends too
   * @param warnings about users or passwords
   * @param lacksUsers whether the source may have users or passwords that the copy lacks
   */
  public record Copied(
      long revision,
      long keys,
      long leases,
      byte @Nullable [] changedKey,
      List<String> warnings,
      boolean lacksUsers) {}

  /** Where an import writes. */
  public record Target(HistorySender cluster, UserWriter users, String keyspace) {}

  /** Changes a cluster's user table. */
  @FunctionalInterface
  public interface UserWriter {
    /**
     * Applies a change with compare-and-swap, and returns when the reachable servers have it.
     *
     * @param keyspace the id of the keyspace whose users change
     * @throws UserMistake with {@link ExitCodes#WRONG_USE} if the cluster refuses the table
     */
    void change(int keyspace, UnaryOperator<UserTable> change) throws IOException;

    /** Runs once a load has copied all keys, before clients can read any. A restore skips it. */
    default void beforeOpen(int keyspace) throws IOException {}
  }

  /** Hears how far a copy is. */
  @FunctionalInterface
  public interface CopyProgress {
    void show(String step, long keys, long allKeys);
  }

  private static final Logger LOG = LoggerFactory.getLogger(EtcdCopier.class);

  private EtcdCopier() {}

  /** Copies a running etcd into a new keyspace, and compares the two. */
  public static Copied load(EtcdAddress source, Target target, CopyProgress progress)
      throws IOException {
    try (EtcdReader reader = new EtcdReader(source)) {
      return new EtcdImport(reader, target, progress).run();
    }
  }

  /** Like {@link #load}, from a file of {@code etcdctl snapshot save}. */
  public static Copied loadSnapshot(Path file, Target target, CopyProgress progress)
      throws IOException {
    progress.show("reading the snapshot", 0, 0);
    try (Arena arena = Arena.ofConfined()) {
      return new EtcdImport(new EtcdSnapshotReader(file, true, arena), target, progress).run();
    }
  }

  /**
   * Imports a {@link RestoredDirectory}, or continues the import that any member has begun.
   *
   * @throws IOException if the caller should check whether it is still needed, and try again
   */
  public static Copied restore(Path directory, Target target) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      var source = new EtcdSnapshotReader(RestoredDirectory.databaseIn(directory), false, arena);
      return new EtcdImport(source, target, (_, _, _) -> {}).resume();
    }
  }

  /** Lists the history keyspaces. */
  public static List<HistoryName> list(HistorySender cluster) throws IOException {
    return BlockingKeyspace.list(cluster);
  }

  /** Looks up a history keyspace, also one that an import fills. */
  public static Optional<HistoryName> find(HistorySender cluster, String keyspace)
      throws IOException {
    return BlockingKeyspace.lookUp(cluster, keyspace);
  }

  /** Whether a file begins like a snapshot of etcd. */
  public static boolean isSnapshot(Path file) throws IOException {
    return Files.isRegularFile(file) && Files.isReadable(file) && BoltFileReader.hasMagic(file);
  }

  /** The endpoint's {@link io.apexkv.etcd.service.SnapshotWriter}. */
  public static long writeSnapshot(
      HistoryCalls keyspace, Supplier<EtcdAuth> users, Path file, Runnable onProgress)
      throws IOException {
    Copied copied =
        new EtcdExport(new BlockingKeyspace(keyspace), (_, _, _) -> onProgress.run())
            .writeTo(file, () -> users.get());
    copied.warnings.forEach(warning -> LOG.warn("a snapshot is incomplete. {}", warning));
    return copied.revision;
  }

  /**
   * Writes a keyspace into an empty file, as a snapshot that etcd can restore.
   *
   * @param users yields the user table; nothing if the caller may not read it
   * @param hasAuth whether a keyspace id has authentication; asked only without the user table
   */
  public static Copied save(
      HistorySender cluster,
      Supplier<Optional<UserTable>> users,
      IntPredicate hasAuth,
      String keyspace,
      Path file,
      CopyProgress progress)
      throws IOException {
    try {
      BlockingKeyspace source = BlockingKeyspace.find(cluster, keyspace);
      int id = source.calls().keyspace();
      Copied copied =
          new EtcdExport(source, progress).writeTo(file, () -> authOf(users.get(), hasAuth, id));
      return new Copied(
          copied.revision,
          copied.keys,
          copied.leases,
          source.firstChangeAfter(copied.revision),
          copied.warnings,
          copied.lacksUsers);
    } catch (BlockingKeyspace.CallFailed failed) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "no file was made: " + failed.getMessage() + ".",
          failed.reason == HistoryFailure.Reason.COMPACTED
              ? "Stop what compacts the keyspace, such as kube-apiserver, and export again."
              : "Then export again.");
    }
  }

  private static @Nullable EtcdAuth authOf(
      Optional<UserTable> users, IntPredicate hasAuth, int keyspace) {
    if (users.isPresent()) {
      return EtcdAuth.of(users.get(), keyspace);
    }
    return hasAuth.test(keyspace) ? UserImport.CLOSED : null;
  }
}

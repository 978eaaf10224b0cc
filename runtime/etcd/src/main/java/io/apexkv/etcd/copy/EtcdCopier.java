package io.apexkv.etcd.copy;

import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistorySender;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;

/** Implements the etcd modes of {@code apex import} and {@code apex export}. */
public final class EtcdCopier {

  /**
   * What was copied.
   *
   * @param changedKey the first key that the source has changed after the revision, or null. The
   *     end of a lease does not count, because the copy's lease ends too
   */
  public record Copied(long revision, long keys, long leases, byte @Nullable [] changedKey) {}

  /** Hears how far a copy is. */
  @FunctionalInterface
  public interface CopyProgress {
    void show(String step, long keys, long allKeys);
  }

  private EtcdCopier() {}

  /** Copies a running etcd into a new keyspace, and compares the two. */
  public static Copied load(
      EtcdAddress source, HistorySender cluster, String keyspace, CopyProgress progress)
      throws IOException {
    try (EtcdReader reader = new EtcdReader(source)) {
      return new EtcdImport(reader, cluster, keyspace, progress).run();
    }
  }

  /** Like {@link #load}, from a file of {@code etcdctl snapshot save}. */
  public static Copied loadSnapshot(
      Path file, HistorySender cluster, String keyspace, CopyProgress progress) throws IOException {
    progress.show("reading the snapshot", 0, 0);
    try (Arena arena = Arena.ofConfined()) {
      return new EtcdImport(new EtcdSnapshotReader(file, arena), cluster, keyspace, progress).run();
    }
  }

  /** Whether a file begins like a snapshot of etcd. */
  public static boolean isSnapshot(Path file) throws IOException {
    return Files.isRegularFile(file) && Files.isReadable(file) && BoltFileReader.hasMagic(file);
  }

  /** The endpoint's {@link io.apexkv.etcd.service.SnapshotWriter}. */
  public static long writeSnapshot(HistoryCalls keyspace, Path file, Runnable onProgress)
      throws IOException {
    return new EtcdExport(new BlockingKeyspace(keyspace), (_, _, _) -> onProgress.run())
        .writeTo(file)
        .revision;
  }

  /** Writes a keyspace into an empty file, as a snapshot that etcd can restore. */
  public static Copied save(
      HistorySender cluster, String keyspace, Path file, CopyProgress progress) throws IOException {
    try {
      BlockingKeyspace source = BlockingKeyspace.find(cluster, keyspace);
      Copied copied = new EtcdExport(source, progress).writeTo(file);
      return new Copied(
          copied.revision, copied.keys, copied.leases, source.firstChangeAfter(copied.revision));
    } catch (BlockingKeyspace.CallFailed failed) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "no file was made: " + failed.getMessage() + ".",
          failed.reason == HistoryFailure.Reason.COMPACTED
              ? "Stop what compacts the keyspace, such as kube-apiserver, and export again."
              : "Then export again.");
    }
  }
}

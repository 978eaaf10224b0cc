package io.apexkv.etcd.copy;

import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistorySender;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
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

  /** Writes a keyspace into an empty file, as a snapshot that etcd can restore. */
  public static Copied save(
      HistorySender cluster, String keyspace, Path file, CopyProgress progress) throws IOException {
    try {
      return new EtcdExport(BlockingKeyspace.find(cluster, keyspace), progress).writeTo(file);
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

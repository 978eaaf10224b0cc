package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.DamagedRange;
import java.util.List;

/**
 * What recovery found after the last intact batch of the write-ahead log.
 *
 * @param highestBoot the highest boot counter in any valid stamp
 * @param isTorn whether a crash has left a part of a batch there
 * @param loss null if no durable batch can have been there
 * @param lostFiles those that are missing, or have the wrong size and no batch of the log
 * @param blocks those that have to be blank before the log continues, also behind the end of a
 *     short file; more may be added
 */
record LogEnd(
    long highestBoot,
    boolean isTorn,
    @Nullable LogLoss loss,
    List<FileId> lostFiles,
    List<DamagedRange> blocks) {

  /** The end of a log without segments. */
  static final LogEnd EMPTY = new LogEnd(0, false, null, List.of(), List.of());

  boolean isUndamaged() {
    return loss == null && lostFiles.isEmpty() && blocks.isEmpty();
  }
}

package io.apexkv.etcd.service;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.UserTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Combines the changes of the user table that queue behind a write. Each write stores the whole
 * table, and many users may log in for the first time together. Thread-safe.
 */
final class UserChangeBatcher {
  private final Function<UnaryOperator<UserTable>, CompletableFuture<Boolean>> write;

  /** The batch whose write has not read the table yet. */
  private @Nullable Batch open;

  private static final class Batch {
    final List<UnaryOperator<UserTable>> changes = new ArrayList<>();
    CompletableFuture<Boolean> written = new CompletableFuture<>();
  }

  UserChangeBatcher(Function<UnaryOperator<UserTable>, CompletableFuture<Boolean>> write) {
    this.write = write;
  }

  /** Completes like the write that includes the change. */
  synchronized CompletableFuture<Boolean> add(UnaryOperator<UserTable> change) {
    if (open != null && !open.written.isDone()) {
      open.changes.add(change);
      return open.written;
    }
    Batch batch = new Batch();
    batch.changes.add(change);
    open = batch;
    try {
      batch.written = write.apply(table -> apply(batch, table));
    } catch (RuntimeException failed) {
      batch.written.completeExceptionally(failed);
    }
    return batch.written;
  }

  private synchronized UserTable apply(Batch batch, UserTable table) {
    if (batch.equals(open)) {
      open = null;
    }
    UserTable changed = table;
    for (UnaryOperator<UserTable> change : batch.changes) {
      changed = change.apply(changed);
    }
    return changed;
  }
}

package io.apexkv.kernel.state;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.mvcc.MvccItems;
import io.apexkv.kernel.mvcc.MvccStore;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.Recount;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.WriteBackpressure;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;

/** Applies a {@link Salvage}: repairs the affected MVCC keyspaces, and recounts all keys. */
final class SalvageEntry {
  /** A copy, so that a long wait does not hold the log reader. */
  final ByteBuffer entry;

  final Salvage salvage;
  private final EntryMachine machine;
  private final Knobs knobs;

  /** Null unless the entry completes the salvage of a snapshot. */
  private final @Nullable StaleValuePurge purge;

  private boolean hasBegun;
  private @Nullable Recount recount;
  private long ticket = Engine.READY;

  SalvageEntry(
      EntryMachine machine,
      ByteBuffer buffer,
      int offset,
      @Nullable StaleValuePurge purge,
      Knobs knobs) {
    this.purge = purge;
    this.machine = machine;
    this.knobs = knobs;
    entry = KeySpan.copyOf(buffer, offset, EntryCodec.bytes(buffer, offset));
    salvage =
        Objects.requireNonNull(Salvage.decode(entry.duplicate().position(EntryCodec.HEADER_BYTES)));
  }

  /** Returns true when done. */
  boolean resume(long version, int budgetBytes, WriteBackpressure snapshot) {
    hasBegun = true;
    MvccStore revisions = machine.revisions();
    if (purge != null && !purge.isDone()) {
      if (!purge.resumeAfterReplay(budgetBytes, snapshot)) {
        ticket = purge.ticket();
        return false;
      }
      if (revisions != null) {
        revisions.forget(); // the purge has changed leases
      }
    }
    if (recount == null && revisions != null) {
      revisions.resume(budgetBytes, snapshot);
      Consumer<ValueRef> onRemoval = purge == null ? _ -> {} : purge.recovery::removed;
      if (!revisions.salvage(
          version, EntryCodec.logTimeMillis(entry, 0), salvage.spans(), onRemoval)) {
        ticket = revisions.ticket();
        return false;
      }
    }
    recount =
        recount == null ? new Recount(machine.engine(), knobs, MvccItems::isClientKey) : recount;
    boolean isDone = recount.resume(budgetBytes);
    ticket = isDone ? Engine.READY : recount.suspend();
    if (isDone && purge != null) {
      purge.recovery.complete(recount.clientKeys());
    }
    return isDone;
  }

  boolean hasBegun() {
    return hasBegun;
  }

  /** What the last {@link #resume} waits for, or {@link Engine#READY}. */
  long ticket() {
    return ticket;
  }
}

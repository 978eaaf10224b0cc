package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.BucketDigests;
import io.apexkv.kernel.store.CopiedPage;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.TreeMap;

/**
 * Completes a {@link GapPatch} without peers, so that the unreadable keys become absent. It scans
 * the gap's range in the other runs. In a bucket whose digest differs, it adds a tombstone for each
 * key that the gap may hold. So no older value reappears.
 *
 * <p>After a table's last gap, it reads the lost keys and versions from the secondary index.
 */
final class GapDrop implements Engine.IndexVisitor {

  /** The tombstones stay on the heap until the table is rewritten. */
  private static final int MAX_TOMBSTONE_BYTES = 32 << 20;

  private final TableRepair table;
  private final GapPatch patch;
  private final BucketDigests digests;

  private final TombstoneEncoder encoder = new TombstoneEncoder();
  private KeySpan rest;
  private boolean isReading;

  // The bucket that is being scanned.
  private long bucket;
  private long digest;
  private final GrowingBuffer candidates = new GrowingBuffer();
  private final TreeMap<ByteBuffer, Long> candidateVersions = new TreeMap<>();

  GapDrop(TableRepair table, GapPatch patch, BucketDigests digests) {
    this.table = table;
    this.patch = patch;
    this.digests = digests;
    patch.clear();
    rest = patch.gap().span();
    bucket = digests.bucketOf(rest.lower());
  }

  /** Whether the patch is complete or obsolete. */
  private boolean hasEnded() {
    return patch.rest() == null || table.hasEnded() || !table.patches.contains(patch);
  }

  boolean isOf(GapPatch other) {
    return patch.equals(other);
  }

  /** Scans the next page, unless one is in flight. Returns false if the patch is too large. */
  boolean step() {
    if (table.patchBytes() > MAX_TOMBSTONE_BYTES) {
      return false;
    }
    if (!isReading) {
      isReading = true;
      table.engine.repair().scanKeys(rest, patch.otherRuns(), this::scanned);
    }
    return true;
  }

  private void scanned(@Nullable CopiedPage page) {
    isReading = false;
    if (page == null || hasEnded()) {
      return;
    }
    ValueRef item = new ValueRef();
    for (boolean hasItem = page.first(item); hasItem; hasItem = page.step(item)) {
      if (!table.engine.schema().staysInMemory(item.buffer(), item.keyOffset(), item.keyLength())) {
        add(item);
      }
    }
    // A tombstone in the memtable may now be all that hides an older value.
    table.engine.memtable().clearUnflushed(rest.clip(page.rest()));
    table.engine.repair().progressed();
    if (page.rest().capacity() > 0) {
      rest = rest.from(page.rest());
    } else {
      moveTo(endBucket(rest));
      if (isOf(table.patches.getLast())) {
        isReading = true;
        table.engine.repair().scanIndex(table.table, this);
      } else {
        patch.complete();
      }
    }
  }

  @Override
  public int position(ValueRef entry) {
    return 0; // the index has another order than the table
  }

  @Override
  public void take(ValueRef entry) {
    table.engine.repair().progressed();
    for (GapPatch each : table.patches) {
      if (each.gap().mayContain(entry.buffer(), entry.keyOffset(), entry.keyLength())
          && !hasEnded()) {
        digests.losing(KeySpan.keyOf(entry), entry.changed());
      }
    }
  }

  @Override
  public void end(boolean isComplete) {
    if (!isComplete && !hasEnded()) {
      for (GapPatch each : table.patches) {
        KeySpan span = each.gap().span();
        digests.losingUnknown(digests.bucketOf(span.lower()), endBucket(span));
      }
    }
    patch.complete();
  }

  private long endBucket(KeySpan span) {
    return span.upper().capacity() == 0 ? Long.MAX_VALUE : digests.bucketOf(span.upper()) + 1;
  }

  private void add(ValueRef item) {
    moveTo(digests.bucketOf(KeySpan.keyOf(item)));
    digest += digests.digestOf(item);
    if (patch.gap().mayContain(item.buffer(), item.keyOffset(), item.keyLength())) {
      candidates.add(encoder.of(item));
      if (patch.gap().section() != null) {
        candidateVersions.put(KeySpan.keyOf(item), item.changed()); // may be a false positive
      }
    }
  }

  private void moveTo(long nextBucket) {
    if (nextBucket == bucket) {
      return;
    }
    if (!digests.verify(bucket, digest)) {
      patch.append(candidates);
      candidateVersions.forEach(digests::losing);
    }
    digests.verifyEmpty(bucket + 1, nextBucket);
    bucket = nextBucket;
    digest = 0;
    candidates.clear();
    candidateVersions.clear();
  }
}

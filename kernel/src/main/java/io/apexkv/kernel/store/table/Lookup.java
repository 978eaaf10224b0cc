package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/** Looks for one key in some runs, the newest first. It is used again and again. */
final class Lookup extends TableDescent {
  /** How far a lookup goes if the cache lacks a block. */
  enum Effort {

    /** It reads, unless many others do. */
    AHEAD,
    DISK
  }

  private final BlockReads reads;
  private final Readers readers;
  private final GrowingBuffer key = new GrowingBuffer();
  private final ValueRef item = new ValueRef();
  private @Nullable Runs runs;
  private Engine.@Nullable ReadCallback reader;
  private Effort effort = Effort.DISK;
  private int cookie;
  private long dueMillis;
  private int nextRun;
  private long hash;

  /** The lookup of the same key that waits for this one. */
  private @Nullable Lookup next;

  private int foundBytes;

  Lookup(BlockReads reads, Readers readers) {
    super(reads);
    this.reads = reads;
    this.readers = readers;
  }

  /** Sets what is looked for. */
  Lookup of(ByteBuffer buffer, int keyOffset, int keyLength) {
    key.set(buffer, keyOffset, keyLength);
    hash = KeyFilter.hash(buffer, keyOffset, keyLength);
    dueMillis = Long.MIN_VALUE;
    return this;
  }

  /** A key that expires by then counts as absent. */
  Lookup asOf(long millis) {
    dueMillis = millis;
    return this;
  }

  void begin(Runs in, Effort newEffort, Engine.ReadCallback newReader, int newCookie) {
    runs = in;
    effort = newEffort;
    reader = newReader;
    cookie = newCookie;
    nextRun = 0;
    in.beginRead();
    if (effort == Effort.AHEAD || readers.mayBegin(this)) {
      look();
    }
  }

  long hash() {
    return hash;
  }

  void comesBefore(Lookup later) {
    next = later;
  }

  /** Returns the bytes of the item, if it has found one at once. */
  int look() {
    foundBytes = 0;
    enterNextRun();
    proceed();
    return foundBytes;
  }

  private void enterNextRun() {
    List<SortedRun> list = Objects.requireNonNull(runs).list();
    while (nextRun < list.size()) {
      SortedRun run = list.get(nextRun++);
      int place = run.floor(key.buffer(), 0, key.length(), false);
      if (place >= 0) {
        enter(run.tables().get(place));
        return;
      }
    }
    found(null);
  }

  @Override
  int choose(Level of, IndexBlock blocks) {
    if (of == Level.SECTION && !blocks.mayHave(hash)) {
      enterNextRun();
      return -1;
    }
    return blocks.floor(key.buffer(), 0, key.length(), false);
  }

  @Override
  void takeItems(ByteBuffer buffer, int from, int to) {
    for (int at = from; at < to; at += Items.bytes(buffer, at)) {
      item.set(buffer, at);
      int order = item.compareKey(key.buffer(), 0, key.length());
      if (order == 0) {
        found(item.isTombstone() || item.expiresAtMillis() <= dueMillis ? null : item);
        return;
      }
      if (order > 0) {
        break;
      }
    }
    enterNextRun();
  }

  @Override
  boolean waitsFor(Level of) {
    boolean waits = effort == Effort.DISK || !reads.isCrowded();
    if (!waits) {
      failed();
    } else if (effort == Effort.DISK) {
      readers.waits(this);
    }
    return waits;
  }

  private void found(@Nullable ValueRef result) {
    foundBytes = result == null ? 0 : result.itemBytes();
    Objects.requireNonNull(reader).found(cookie, result);
    free();
  }

  @Override
  public void failed() {
    Objects.requireNonNull(reader).failed(cookie);
    free();
  }

  private void free() {
    end();
    Objects.requireNonNull(runs).endRead();
    runs = null;
    reader = null;
    Lookup later = next;
    next = null;
    readers.ended(this, later);
  }
}

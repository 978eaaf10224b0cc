package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/**
 * The expiring keys in the tables of a group, in their order: the lists of all tables, merged.
 *
 * <p>A write changes no list. So a head counts only if its key still has this version and this
 * time. One that does not is outdated for ever, because a change brings the key into a new table.
 */
final class ListFronts {

  /** So many reads keep a disk busy. */
  private static final int KEYS_AHEAD = 256;

  private final GroupTables tables;
  private final BlockReads reads;
  private final Runnable hasRead;
  private final PriorityQueue<ListFront> queue = new PriorityQueue<>(ListFront::compare);
  private final ValueRef ahead = new ValueRef();

  /** By the sequence of their table, as of these runs and this state. */
  private LongMap<ListFront> fronts = new LongMap<>();

  private Runs runs;
  private long generation;

  /**
   * @param hasRead hears that a piece has come, or has failed to
   */
  ListFronts(GroupTables tables, BlockReads reads, Runnable hasRead) {
    this.tables = tables;
    this.reads = reads;
    this.hasRead = hasRead;
    runs = Runs.none();
  }

  /** No key in the tables expires earlier. */
  long firstMillis() {
    follow();
    return queue.isEmpty() ? Items.NEVER : queue.element().millis();
  }

  /** The list of a table, without the heads that were passed. */
  TableList rest(SortedTable table) {
    follow();
    return Objects.requireNonNull(fronts.get(table.sequence())).list();
  }

  private void follow() {
    if (runs.equals(tables.runs())) {
      return;
    }
    LongMap<ListFront> known = generation == tables.generation() ? fronts : new LongMap<>();
    runs = tables.runs();
    generation = tables.generation();
    fronts = new LongMap<>();
    queue.clear();
    for (SortedTable table : runs.tables()) {
      if (table.list().end() > 0) {
        ListFront front = known.get(table.sequence());
        front = front == null ? new ListFront(table) : front;
        fronts.put(table.sequence(), front);
        enqueue(front);
      }
    }
  }

  private void enqueue(ListFront front) {
    if (front.millis() != Items.NEVER) {
      queue.add(front);
    }
  }

  /** The first one, if it may be due. If it has no head, its piece is being read or has failed. */
  @Nullable
  ListFront first(long dueMillis) {
    while (firstMillis() <= dueMillis) {
      ListFront front = queue.element();
      if (front.hasHead() || !readHead(front)) {
        return front;
      }
    }
    return null;
  }

  /** False if the cache lacks the piece. */
  private boolean readHead(ListFront front) {
    long address = find(front);
    if (address != BlockCache.NONE) {
      boolean counts = queue.remove(front);
      front.read(reads.cache().buffer(address), BlockCache.offset(address));
      requeue(front, counts);
    } else if (!front.isReading) {
      front.isReading = true;
      TableList list = front.table().list();
      int piece = front.piece();
      reads.block(front.table(), list.pieceOffset(piece), list.pieceBytes(piece), new Wait(front));
    }
    return address != BlockCache.NONE;
  }

  private long find(ListFront front) {
    int offset = front.table().list().pieceOffset(front.piece());
    return reads.cache().find(front.table().sequence(), offset);
  }

  private void requeue(ListFront front, boolean counts) {
    if (counts) {
      enqueue(front);
    }
  }

  /** The item of its head is outdated. */
  void pass(ListFront front) {
    boolean counts = queue.remove(front);
    front.pass();
    requeue(front, counts);
  }

  /** Lets the next keys that are due wait for the disk together. */
  void readAhead(long dueMillis, Consumer<ValueRef> heads) {
    List<ListFront> due = new ArrayList<>();
    for (ListFront front : queue) {
      if (front.millis() <= dueMillis) {
        due.add(front);
      }
    }
    for (int i = 0; i < due.size() && !reads.isCrowded(); i++) {
      ListFront front = due.get(i);
      long address = find(front);
      if (address != BlockCache.NONE) {
        readAhead(front, address, dueMillis, Math.max(1, KEYS_AHEAD / due.size()), heads);
      } else if (!front.hasHead()) {
        readHead(front);
      }
    }
  }

  private void readAhead(
      ListFront front, long address, long dueMillis, int keys, Consumer<ValueRef> heads) {
    TableList list = front.table().list();
    ByteBuffer buffer = reads.cache().buffer(address);
    int begin = list.pieceOffset(front.piece());
    int shift = BlockCache.offset(address) - begin;
    int end = begin + list.pieceBytes(front.piece());
    int at = Math.max(front.at(), begin + Items.HEADER_BYTES);
    for (int i = 0; i < keys && TableList.hasHead(buffer, shift + at, shift + end); i++) {
      ahead.set(buffer, shift + at);
      if (ahead.expiresAtMillis() > dueMillis) {
        return;
      }
      at += ahead.itemBytes();
      if (at > front.aheadAt) {
        front.aheadAt = at;
        heads.accept(ahead);
      }
    }
  }

  /** Keeps the tables while a piece is read. */
  private final class Wait implements BlockReads.Waiter {
    private final ListFront front;
    private final int piece;
    private final Runs held = runs;

    Wait(ListFront front) {
      this.front = front;
      piece = front.piece();
      held.beginRead();
    }

    @Override
    public void arrived(ByteBuffer buffer, int at) {
      front.isReading = false;
      if (!front.hasHead() && front.millis() != Items.NEVER && front.piece() == piece) {
        boolean counts = queue.remove(front);
        front.read(buffer, at);
        requeue(front, counts);
      }
      end();
    }

    @Override
    public void failed() {
      front.hasFailed = true;
      end();
    }

    private void end() {
      held.endRead();
      hasRead.run();
    }
  }
}

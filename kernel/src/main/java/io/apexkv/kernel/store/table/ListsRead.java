package io.apexkv.kernel.store.table;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.Predicate;

/** Reads one range from the lists of all tables of some runs, a few tables at a time. */
final class ListsRead {

  private final Knobs knobs;
  private final Readers readers;
  private final BlockReads reads;
  private final Runs runs;
  private final Predicate<TableList> isWanted;
  private final boolean isBackwards;
  private final Engine.IndexVisitor reader;
  private final ValueRef head = new ValueRef();

  /** Those that wait for no disk. */
  private final ArrayDeque<Search> ready = new ArrayDeque<>();

  private int nextTable;
  private int underWay;
  private boolean hasFailed;
  private boolean isWoken;

  ListsRead(
      Readers readers,
      Runs runs,
      Predicate<TableList> isWanted,
      boolean isBackwards,
      Engine.IndexVisitor reader) {
    knobs = readers.reads().knobs();
    this.readers = readers;
    this.runs = runs;
    this.isWanted = isWanted;
    this.isBackwards = isBackwards;
    this.reader = reader;
    reads = readers.reads();
    runs.beginRead();
  }

  void goOn() {
    isWoken = false;
    for (int i = 0; hasReady() && knobs.allows(Knob.INDEX_SEARCH_BLOCKS, i); i++) {
      ready.removeFirst().ask();
    }
    if (hasReady()) {
      wake();
    } else if (underWay == 0 && !isWoken) {
      runs.endRead();
      reader.end(!hasFailed);
    }
  }

  private boolean hasReady() {
    while (nextTable < runs.tables().size() && knobs.allows(Knob.INDEX_SEARCH_TABLES, underWay)) {
      SortedTable table = runs.tables().get(nextTable++);
      if (table.list().end() > 0 && isWanted.test(table.list())) {
        underWay++;
        ready.addLast(new Search(table));
      }
    }
    return !ready.isEmpty();
  }

  private void wake() {
    if (!isWoken) {
      isWoken = true;
      readers.later(this::goOn);
    }
  }

  /** Bisects a list for the piece in which the range starts, and goes on from there. */
  private final class Search implements BlockReads.Waiter {
    private final SortedTable table;

    /** That piece is at least {@code low}, and below {@code high}. Then {@code low} moves on. */
    private int low;

    private int high;
    private int asked;

    Search(SortedTable table) {
      this.table = table;
      high = table.list().pieces();
    }

    void ask() {
      asked = (low + high) >>> 1;
      int offset = table.list().pieceOffset(asked);
      long address = reads.cache().find(table.sequence(), offset);
      if (address == BlockCache.NONE) {
        reads.block(table, offset, table.list().pieceBytes(asked), this);
      } else {
        take(reads.cache().buffer(address), BlockCache.offset(address));
      }
    }

    @Override
    public void arrived(ByteBuffer buffer, int at) {
      take(buffer, at);
      wake();
    }

    @Override
    public void failed() {
      hasFailed = true;
      underWay--;
      wake();
    }

    private void take(ByteBuffer buffer, int piece) {
      boolean goesOn = true;
      if (asked > low) {
        head.set(buffer, piece + Items.HEADER_BYTES);
        boolean beginsEarlier = reader.place(head) < (isBackwards ? 1 : 0);
        low = beginsEarlier ? asked : low;
        high = beginsEarlier ? high : asked;
      } else {
        goesOn = takeHeads(buffer, piece);
        low += isBackwards ? -1 : 1;
        high = low + 1;
      }
      if (goesOn && low >= 0 && low < table.list().pieces()) {
        ready.addLast(this);
      } else {
        underWay--;
      }
    }

    /** False if the range ends in this piece. */
    private boolean takeHeads(ByteBuffer buffer, int piece) {
      boolean goesOn = true;
      int end = piece + table.list().pieceBytes(asked);
      for (int at = piece + Items.HEADER_BYTES; TableList.hasHead(buffer, at, end); ) {
        head.set(buffer, at);
        at += head.itemBytes();
        int place = reader.place(head);
        if (place == 0) {
          reader.take(head);
        }
        goesOn &= isBackwards ? place >= 0 : place <= 0;
      }
      return goesOn;
    }
  }
}

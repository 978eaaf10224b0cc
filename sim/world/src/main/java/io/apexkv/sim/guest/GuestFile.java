package io.apexkv.sim.guest;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.base.Prng;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A guest's file on the simulated disk. The process has a copy of it in memory, and writes changed
 * pages in rounds. A round ends with a sync if somebody waits for one. Rounds do not overlap,
 * because a disk completes two writes of one page in any order.
 *
 * <p>It promises no more than a page cache does. A sync need not cover later writes, or the writes
 * of later syncs. And it is no barrier: later writes may reach the disk before it has completed.
 */
final class GuestFile implements DurableFile {

  static final int PAGE_BYTES = Memory.ALIGNMENT_BYTES;

  /** The file that the world makes when it formats a node. */
  private static final FileId FILE = new FileId(FileId.Kind.SUPERBLOCK, 0);

  /** A call of sync, with the pages that had changed since the call before. */
  private record Sync(SortedMap<Integer, byte[]> pages, Runnable then) {}

  private final Host host;
  private final Prng prng;
  private final Runnable onSync;
  private final byte[] content;
  private final BitSet changedPages = new BitSet();

  /** The syncs that wait for a round. */
  private final Queue<Sync> waiting = new ArrayDeque<>();

  /** The actions that wait for the end of this round. */
  private List<Runnable> thisRound = List.of();

  /** Whether this round also writes what has changed after its syncs were called. */
  private boolean writesBack;

  /** The pages that this round has written: before its sync, and then during it. */
  private final BitSet busyPages = new BitSet();

  private boolean needsSync;
  private int underWay;
  private long tickets;

  GuestFile(Host host, Prng prng, int sizeBytes, Runnable onSync) {
    this.host = host;
    this.prng = prng;
    this.onSync = onSync;
    this.content = new byte[sizeBytes];
  }

  /** The first round reads the whole file. */
  void load(Runnable then) {
    thisRound = List.of(then);
    underWay++;
    host.diskRead(++tickets, FILE, 0, ByteBuffer.wrap(content), 0, content.length);
  }

  /** An operation has succeeded; returns the actions that are due now. Only in a flush. */
  List<Runnable> done() {
    underWay--;
    syncIfWritten();
    return underWay == 0 ? thisRound : List.of();
  }

  /** Begins a round, or continues the one that is under way. */
  void flush() {
    if (underWay == 0) {
      beginRound();
    }
    if (writesBack) {
      writeBack();
    }
  }

  private void beginRound() {
    thisRound = new ArrayList<>();
    needsSync = !waiting.isEmpty();
    busyPages.clear();
    SortedMap<Integer, byte[]> pages = needsSync ? new TreeMap<>() : takeChangedPages();
    if (needsSync) {
      for (long left = 1 + prng.below(waiting.size()); left > 0; left--) {
        Sync sync = waiting.remove();
        pages.putAll(sync.pages);
        thisRound.add(sync.then);
      }
    }
    writesBack = needsSync && prng.chance(1, 2);
    pages.forEach(this::writePage);
    syncIfWritten();
  }

  /** Writes the current content of the pages that have changed since. */
  private void writeBack() {
    BitSet pages = (BitSet) changedPages.clone();
    waiting.forEach(sync -> sync.pages.keySet().forEach(pages::set));
    pages.andNot(busyPages);
    pages.stream().forEach(page -> writePage(page, read(page * PAGE_BYTES, PAGE_BYTES)));
    changedPages.andNot(pages);
    waiting.forEach(sync -> sync.pages.keySet().removeIf(pages::get));
  }

  private SortedMap<Integer, byte[]> takeChangedPages() {
    SortedMap<Integer, byte[]> pages = new TreeMap<>();
    changedPages.stream().forEach(page -> pages.put(page, read(page * PAGE_BYTES, PAGE_BYTES)));
    changedPages.clear();
    return pages;
  }

  private void writePage(int page, byte[] bytes) {
    int offset = page * PAGE_BYTES;
    busyPages.set(page);
    underWay++;
    host.diskWrite(++tickets, FILE, offset, ByteBuffer.wrap(bytes), 0, PAGE_BYTES, false);
  }

  private void syncIfWritten() {
    if (underWay == 0 && needsSync) {
      needsSync = false;
      busyPages.clear();
      underWay++;
      host.diskSync(++tickets, FILE);
    }
  }

  @Override
  public int sizeBytes() {
    return content.length;
  }

  @Override
  public byte[] read(int offset, int length) {
    Objects.checkFromIndexSize(offset, length, content.length);
    return Arrays.copyOfRange(content, offset, offset + length);
  }

  @Override
  public void write(int offset, byte[] bytes) {
    Objects.checkFromIndexSize(offset, bytes.length, content.length);
    System.arraycopy(bytes, 0, content, offset, bytes.length);
    changedPages.set(offset / PAGE_BYTES, Math.ceilDiv(offset + bytes.length, PAGE_BYTES));
  }

  @Override
  public void sync(Runnable then) {
    onSync.run();
    waiting.add(new Sync(takeChangedPages(), then));
  }
}

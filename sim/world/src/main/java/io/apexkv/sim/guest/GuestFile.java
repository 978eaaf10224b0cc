package io.apexkv.sim.guest;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Memory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A guest's file on the simulated disk. The process has a copy of it in memory, and writes changed
 * pages in rounds. A round ends with a sync if somebody waits for one. Rounds do not overlap,
 * because a disk completes two writes of one page in any order.
 */
final class GuestFile implements DurableFile {

  static final int PAGE_BYTES = Memory.ALIGNMENT_BYTES;

  /** The file that the world makes when it formats a node. */
  private static final FileId FILE = new FileId(FileId.Kind.SUPERBLOCK, 0);

  private final Host host;
  private final Runnable onSync;
  private final byte[] content;
  private final BitSet changedPages = new BitSet();

  /** The pages as they were at the last call of sync, which must not cover later writes. */
  private final SortedMap<Integer, byte[]> capturedPages = new TreeMap<>();

  /** Actions that wait for the sync of the next round, and for that of this round. */
  private List<Runnable> nextRound = new ArrayList<>();

  private List<Runnable> thisRound = List.of();
  private boolean needsSync;
  private int underWay;
  private long tickets;

  GuestFile(Host host, int sizeBytes, Runnable onSync) {
    this.host = host;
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

  /** Begins a round, unless one is under way. */
  void flush() {
    if (underWay > 0) {
      return;
    }
    thisRound = nextRound;
    nextRound = new ArrayList<>();
    needsSync = !thisRound.isEmpty();
    if (!needsSync) {
      captureChangedPages();
    }
    capturedPages.forEach(this::writePage);
    capturedPages.clear();
    syncIfWritten();
  }

  private void captureChangedPages() {
    changedPages.stream()
        .forEach(page -> capturedPages.put(page, read(page * PAGE_BYTES, PAGE_BYTES)));
    changedPages.clear();
  }

  private void writePage(int page, byte[] bytes) {
    int offset = page * PAGE_BYTES;
    underWay++;
    host.diskWrite(++tickets, FILE, offset, ByteBuffer.wrap(bytes), 0, PAGE_BYTES, false);
  }

  private void syncIfWritten() {
    if (underWay == 0 && needsSync) {
      needsSync = false;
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
    captureChangedPages();
    nextRound.add(then);
  }
}

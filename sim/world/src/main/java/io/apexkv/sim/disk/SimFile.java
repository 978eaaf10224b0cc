package io.apexkv.sim.disk;

import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.Memory;
import io.apexkv.sim.event.Luck;
import io.apexkv.sim.event.Purpose;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * One file, as pages of 4 KiB. It has a live layer (what a read returns) and a durable layer (what
 * the worst loss of power leaves). A page never changes after it is in place, so both layers share
 * it until they differ.
 */
final class SimFile {

  static final int PAGE_BYTES = Memory.ALIGNMENT_BYTES;
  static final int SECTOR_BYTES = 512;

  private static final byte[] ZEROS = new byte[PAGE_BYTES];

  private final byte[][] live;
  private final byte[][] durable;

  /**
   * By number: sectors whose live content may not survive a loss of power. Each has the page in
   * which it was written.
   */
  private final TreeMap<Long, byte[]> unsynced = new TreeMap<>();

  /** Whether a loss of power leaves the file at all. */
  boolean entryDurable = true;

  /** Whether a write has completed since it was made. */
  boolean wasWritten;

  /**
   * The size with which the present process has made it or first listed it; -1 if neither. For a
   * file of the log, a process knows the whole size.
   */
  long formerBytes = -1;

  /** Whether it was missing when the node last booted. */
  boolean isUnlisted;

  final CorruptionOverlay damage;

  SimFile(long sizeBytes) {
    int pages = Math.toIntExact(sizeBytes / PAGE_BYTES);
    damage = new CorruptionOverlay(sizeBytes);
    live = new byte[pages][];
    durable = new byte[pages][];
    Arrays.fill(live, ZEROS);
    Arrays.fill(durable, ZEROS);
  }

  /** The same file once more: what is written to one does not show in the other. */
  SimFile copy() {
    SimFile copy = new SimFile(sizeBytes());
    System.arraycopy(live, 0, copy.live, 0, live.length);
    System.arraycopy(durable, 0, copy.durable, 0, durable.length);
    copy.unsynced.putAll(unsynced);
    copy.entryDurable = entryDurable;
    copy.wasWritten = wasWritten;
    copy.damage.copyFrom(damage);
    return copy;
  }

  long sizeBytes() {
    return (long) live.length * PAGE_BYTES;
  }

  boolean contains(long offset, int length) {
    return offset >= 0 && offset + length <= sizeBytes();
  }

  /** Whether a write fits. It extends a file only up to the size that this process knows. */
  boolean takes(long offset, int length) {
    return offset >= 0 && offset + length <= Math.max(formerBytes, damage.sizeBytes());
  }

  /** A durable write has completed. */
  void writeDurable(long offset, byte[] bytes) {
    wasWritten = true;
    damage.written(offset, bytes.length);
    damage.becameDurable(offset, bytes.length);
    for (int at = 0; at < bytes.length; at += PAGE_BYTES) {
      byte[] page = page(bytes, at);
      int number = (int) ((offset + at) / PAGE_BYTES);
      live[number] = page;
      durable[number] = page;
    }
    if (!unsynced.isEmpty()) {
      unsynced.subMap(offset / SECTOR_BYTES, (offset + bytes.length) / SECTOR_BYTES).clear();
    }
  }

  /** Another write has completed: it can be read, and is durable after a later sync. */
  void write(long offset, byte[] bytes) {
    wasWritten = true;
    damage.written(offset, bytes.length);
    for (int at = 0; at < bytes.length; at += PAGE_BYTES) {
      byte[] page = page(bytes, at);
      live[(int) ((offset + at) / PAGE_BYTES)] = page;
      for (int within = 0; within < PAGE_BYTES; within += SECTOR_BYTES) {
        unsynced.put((offset + at + within) / SECTOR_BYTES, page);
      }
    }
  }

  /** The bytes of a write never change, so those of one page need no copy. */
  private static byte[] page(byte[] bytes, int at) {
    return bytes.length == PAGE_BYTES ? bytes : Arrays.copyOfRange(bytes, at, at + PAGE_BYTES);
  }

  /** What a sync that begins now will make durable. */
  TreeMap<Long, byte[]> toSync() {
    return new TreeMap<>(unsynced);
  }

  /** A sync has completed. */
  void synced(TreeMap<Long, byte[]> covered) {
    entryDurable = true;
    int copied = -1;
    for (Map.Entry<Long, byte[]> sector : covered.entrySet()) {
      int number = pageOf(sector.getKey());
      if (number != copied) { // once for all sectors of a page
        durable[number] = durable[number].clone();
        copied = number;
      }
      copySector(sector.getKey(), sector.getValue(), durable[number]);
      unsynced.remove(sector.getKey(), sector.getValue());
      damage.becameDurable(sector.getKey() * SECTOR_BYTES, SECTOR_BYTES);
    }
  }

  /** The byte at an offset is another one from now on. */
  void flipBit(long offset) {
    for (byte[][] pages : new byte[][][] {live, durable}) {
      byte[] page = pages[(int) (offset / PAGE_BYTES)].clone();
      page[(int) (offset % PAGE_BYTES)] ^= 1;
      pages[(int) (offset / PAGE_BYTES)] = page;
    }
  }

  void read(long offset, ByteBuffer buffer, int target, int length) {
    copy(live, offset, buffer, target, length);
  }

  void readDurable(long offset, ByteBuffer buffer, int target, int length) {
    copy(durable, offset, buffer, target, length);
  }

  byte[] durablePage(long offset) {
    return durable[(int) (offset / PAGE_BYTES)];
  }

  private static void copy(byte[][] pages, long offset, ByteBuffer buffer, int target, int length) {
    int done = 0;
    while (done < length) {
      long position = offset + done;
      int within = (int) (position % PAGE_BYTES);
      int part = Math.min(length - done, PAGE_BYTES - within);
      buffer.put(target + done, pages[(int) (position / PAGE_BYTES)], within, part);
      done += part;
    }
  }

  /**
   * A crash tears a write that had not completed: each sector may have landed, which makes it
   * readable and not durable.
   *
   * <p>{@code crash} names the crash and the write, for luck.
   */
  void tear(Luck luck, long crash, long write, long offset, byte[] bytes, int landsPerMillion) {
    for (int at = 0; at < bytes.length; at += SECTOR_BYTES) {
      if (luck.chance(landsPerMillion, Purpose.TORN_WRITE, crash, write, at)) {
        long sector = (offset + at) / SECTOR_BYTES;
        byte[] page = page(bytes, at - at % PAGE_BYTES);
        land(live, sector, page);
        damage.written(offset + at, SECTOR_BYTES);
        unsynced.put(sector, page);
      }
    }
  }

  /**
   * A loss of power: each sector that was not synced is kept or lost, all of them or none being as
   * likely as some.
   */
  void losePower(Luck luck, long crash, long file) {
    long share = luck.below(3, Purpose.LOST_SECTOR, crash, file, -1);
    int kept = (int) share * (Luck.MILLION / 2);
    for (Map.Entry<Long, byte[]> sector : unsynced.entrySet()) {
      if (luck.chance(kept, Purpose.LOST_SECTOR, crash, file, sector.getKey())) {
        land(durable, sector.getKey(), sector.getValue());
        damage.becameDurable(sector.getKey() * SECTOR_BYTES, SECTOR_BYTES);
      }
    }
    damage.losePower();
    unsynced.clear();
    System.arraycopy(durable, 0, live, 0, live.length);
  }

  private static void land(byte[][] pages, long sector, byte[] written) {
    byte[] page = pages[pageOf(sector)].clone();
    copySector(sector, written, page);
    pages[pageOf(sector)] = page;
  }

  private static int pageOf(long sector) {
    return (int) (sector * SECTOR_BYTES / PAGE_BYTES);
  }

  private static void copySector(long sector, byte[] sourcePage, byte[] targetPage) {
    int at = (int) (sector * SECTOR_BYTES % PAGE_BYTES);
    System.arraycopy(sourcePage, at, targetPage, at, SECTOR_BYTES);
  }

  /** Gives a new file its content. */
  void fill(FileContent content) {
    boolean isZeros = content.equals(FileContent.ZEROS) || content.equals(FileContent.UNWRITTEN);
    for (int number = 0; !isZeros && number < live.length; number++) {
      ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
      content.put((long) number * PAGE_BYTES, page, PAGE_BYTES);
      durable[number] = page.array();
      live[number] = page.array();
    }
  }

  /** Arbitrary content, as an unfinished creation may leave it. */
  void fillWithGarbage(Luck luck, long crash, long file) {
    for (int number = 0; number < durable.length; number++) {
      ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
      for (int at = 0; at < PAGE_BYTES; at += Long.BYTES) {
        page.putLong(at, luck.draw(Purpose.TORN_FILE, crash, file, (long) number << 12 | at));
      }
      durable[number] = page.array();
      live[number] = page.array();
    }
    unsynced.clear();
  }
}

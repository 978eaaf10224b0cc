package io.apexkv.kernel;

import io.apexkv.kernel.base.Nullable;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A node's report of corruption, scrubs, storage, lagging peers and blocked keys: the payload of
 * REPAIRS in {@code docs/reference/wire-protocol.md}. Counts are since process start.
 *
 * @param damages unrepaired corruption, oldest first; at most {@link #MAX_DAMAGES}
 * @param laggingPeers followers that fall behind although this node throttles writes for them
 * @param diskHangs whether a log write has been in flight for a second or more
 * @param ranges the key ranges of corrupt SSTable blocks, the lost ones first
 */
public record RepairReport(
    long found,
    long repaired,
    List<OpenDamage> damages,
    Scrubs scrubs,
    List<Integer> laggingPeers,
    boolean diskHangs,
    LsmStats tables,
    List<CorruptRange> ranges,
    TxnReport transactions,
    List<BrokenLink> brokenLinks,
    DiskUsage disk) {

  public static final int MAX_DAMAGES = 1024;

  private static final int MAX_RANGES_BYTES = 16 << 10;

  private static final int FIXED_BYTES = 6 * Long.BYTES + 2 + 2 * Integer.BYTES + LsmStats.BYTES;
  private static final int DAMAGE_BYTES = 4 * Long.BYTES + 1;

  /**
   * Corruption that is not repaired yet.
   *
   * @param isStuck whether the repair waits for an operator or an unreachable peer
   */
  public record OpenDamage(
      DamageLocation place, long group, long offset, long ageMillis, boolean isStuck) {

    /** Whether this Raft group is affected. Corruption of the whole log affects all groups. */
    public boolean concerns(long raftGroup) {
      return switch (place.part()) {
        case SUPERBLOCK, LOCAL_GROUP -> false;
        case LOG -> group == 0 || group == raftGroup;
        case SNAPSHOT, PARKED, STATE, TABLE -> group == raftGroup;
      };
    }
  }

  /**
   * A node's scrub status.
   *
   * @param readBytes bytes read by the running scrub, or else by the last one
   * @param ageMillis the time since the last scrub ended, or {@link #NEVER}
   */
  public record Scrubs(
      long ended, boolean isRunning, long readBytes, long totalBytes, long ageMillis) {

    public static final long NEVER = -1;
  }

  /** A peer that the node reaches only through the server {@code relay}. */
  public record BrokenLink(int peer, int relay) {}

  public RepairReport {
    brokenLinks = List.copyOf(brokenLinks);
    damages = List.copyOf(damages);
    laggingPeers = List.copyOf(laggingPeers);
    ranges = List.copyOf(ranges);
  }

  /** The report of a node without SSTables. */
  public RepairReport(
      long found,
      long repaired,
      List<OpenDamage> damages,
      Scrubs scrubs,
      List<Integer> laggingPeers,
      boolean diskHangs) {
    this(
        found,
        repaired,
        damages,
        scrubs,
        laggingPeers,
        diskHangs,
        LsmStats.NONE,
        List.of(),
        TxnReport.NONE,
        List.of(),
        DiskUsage.UNKNOWN);
  }

  /** Returns a copy with these LSM statistics. */
  public RepairReport with(LsmStats others) {
    return with(others, ranges, transactions, brokenLinks, disk);
  }

  /** Returns a copy with these transaction statistics. */
  public RepairReport with(TxnReport others) {
    return with(tables, ranges, others, brokenLinks, disk);
  }

  /** Returns a copy with these broken links. */
  public RepairReport withBrokenLinks(List<BrokenLink> links) {
    return with(tables, ranges, transactions, links, disk);
  }

  /** Returns a copy with this disk usage. */
  public RepairReport withDisk(DiskUsage usage) {
    return with(tables, ranges, transactions, brokenLinks, usage);
  }

  /** Returns a copy with as many of these ranges as fit. */
  public RepairReport withRanges(List<CorruptRange> corrupt) {
    List<CorruptRange> all = new ArrayList<>(corrupt);
    all.sort(Comparator.comparing(range -> !range.isLost()));
    int count = 0;
    for (int bytes = 0; count < all.size() && bytes < MAX_RANGES_BYTES; count++) {
      bytes += all.get(count).bytes();
    }
    return with(tables, all.subList(0, count), transactions, brokenLinks, disk);
  }

  private RepairReport with(
      LsmStats stats,
      List<CorruptRange> corrupt,
      TxnReport txns,
      List<BrokenLink> links,
      DiskUsage usage) {
    return new RepairReport(
        found,
        repaired,
        damages,
        scrubs,
        laggingPeers,
        diskHangs,
        stats,
        corrupt,
        txns,
        links,
        usage);
  }

  /** The number of unrepaired corruptions, including unlisted ones. */
  public long open() {
    return found - repaired;
  }

  public ByteBuffer encode() {
    int rangesBytes = Integer.BYTES;
    for (CorruptRange range : ranges) {
      rangesBytes += range.bytes();
    }
    ByteBuffer out =
        ByteBuffer.allocate(
            FIXED_BYTES
                + laggingPeers.size() * Integer.BYTES
                + damages.size() * DAMAGE_BYTES
                + rangesBytes
                + transactions.bytes()
                + DiskUsage.BYTES
                + Integer.BYTES * (1 + 2 * brokenLinks.size()));
    out.putLong(found).putLong(repaired).putLong(scrubs.ended()).put(flag(scrubs.isRunning()));
    out.putLong(scrubs.readBytes()).putLong(scrubs.totalBytes()).putLong(scrubs.ageMillis());
    out.putInt(laggingPeers.size());
    laggingPeers.forEach(out::putInt);
    out.putInt(damages.size());
    for (OpenDamage damage : damages) {
      out.putLong(damage.place().code()).putLong(damage.group()).putLong(damage.offset());
      out.putLong(damage.ageMillis()).put(flag(damage.isStuck()));
    }
    tables.encode(out.put(flag(diskHangs)));
    out.putInt(ranges.size());
    ranges.forEach(range -> range.encode(out));
    boolean hasLastFields = !brokenLinks.isEmpty() || disk.isKnown();
    if (!transactions.equals(TxnReport.NONE) || hasLastFields) {
      transactions.encode(out);
    }
    if (hasLastFields) {
      out.putInt(brokenLinks.size());
      brokenLinks.forEach(link -> out.putInt(link.peer()).putInt(link.relay()));
      disk.encode(out);
    }
    return out.flip().slice();
  }

  private static byte flag(boolean isSet) {
    return (byte) (isSet ? 1 : 0);
  }

  /**
   * Decodes a buffer's remaining bytes, skipping fields and kinds of corruption from later
   * versions.
   *
   * @return null if the input is truncated
   */
  public static @Nullable RepairReport decode(ByteBuffer payload) {
    ByteBuffer in = payload.slice();
    try {
      long found = in.getLong();
      long repaired = in.getLong();
      Scrubs scrubs =
          new Scrubs(in.getLong(), in.get() != 0, in.getLong(), in.getLong(), in.getLong());
      List<Integer> laggingPeers = new ArrayList<>();
      for (int left = in.getInt(); left != 0; left--) {
        laggingPeers.add(in.getInt());
      }
      return new RepairReport(
          found,
          repaired,
          damages(in),
          scrubs,
          laggingPeers,
          in.get() != 0,
          LsmStats.decode(in),
          ranges(in),
          TxnReport.decode(in),
          brokenLinks(in),
          DiskUsage.decode(in));
    } catch (BufferUnderflowException tooShort) {
      return null;
    }
  }

  private static List<CorruptRange> ranges(ByteBuffer in) {
    List<CorruptRange> ranges = new ArrayList<>();
    for (int left = in.hasRemaining() ? in.getInt() : 0; left != 0; left--) {
      ranges.add(CorruptRange.decode(in));
    }
    return ranges;
  }

  private static List<OpenDamage> damages(ByteBuffer in) {
    List<OpenDamage> damages = new ArrayList<>();
    for (int left = in.getInt(); left != 0; left--) {
      long code = in.getLong();
      long group = in.getLong();
      long offset = in.getLong();
      long ageMillis = in.getLong();
      boolean isStuck = in.get() != 0;
      if (DamageLocation.isKnown(code)) {
        damages.add(new OpenDamage(DamageLocation.of(code), group, offset, ageMillis, isStuck));
      }
    }
    return damages;
  }

  private static List<BrokenLink> brokenLinks(ByteBuffer in) {
    List<BrokenLink> links = new ArrayList<>();
    for (int left = in.remaining() >= Integer.BYTES ? in.getInt() : 0; left != 0; left--) {
      links.add(new BrokenLink(in.getInt(), in.getInt()));
    }
    return links;
  }
}

package io.apexkv.kernel;

import io.apexkv.kernel.base.Nullable;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What a node tells of its damage, its scrubs, its tables, and peers that lag: the payload of
 * REPAIRS in {@code docs/reference/wire-protocol.md}. Counts are since its process began.
 *
 * @param damages the open ones, the oldest first; at most {@link #MOST_DAMAGES}
 * @param laggingPeers followers that fall behind although this node slows writes down for them
 * @param diskHangs whether a write of the log has been under way for a second or more
 */
public record RepairReport(
    long found,
    long repaired,
    List<OpenDamage> damages,
    Scrubs scrubs,
    List<Integer> laggingPeers,
    boolean diskHangs,
    TableReport tables) {

  public static final int MOST_DAMAGES = 1024;

  private static final int FIXED_BYTES = 6 * Long.BYTES + 2 + 2 * Integer.BYTES + TableReport.BYTES;
  private static final int DAMAGE_BYTES = 4 * Long.BYTES + 1;

  /**
   * A damage that is not repaired yet.
   *
   * @param isStuck whether the repair waits for an operator, or for a peer that is away
   */
  public record OpenDamage(
      DamagePlace place, long group, long offset, long ageMillis, boolean isStuck) {

    /** Whether it is in the data of this Raft group; damage of the whole log is in that of all. */
    public boolean concerns(long raftGroup) {
      return switch (place.part()) {
        case SUPERBLOCK, LOCAL_GROUP -> false;
        case LOG -> group == 0 || group == raftGroup;
        case SNAPSHOT, PARKED, STATE, TABLE -> group == raftGroup;
      };
    }
  }

  /**
   * The scrubs of a node.
   *
   * @param readBytes of the one under way, or else of the last one
   * @param ageMillis since the last one ended, or {@link #NEVER}
   */
  public record Scrubs(
      long ended, boolean isUnderWay, long readBytes, long totalBytes, long ageMillis) {

    public static final long NEVER = -1;
  }

  public RepairReport {
    damages = List.copyOf(damages);
    laggingPeers = List.copyOf(laggingPeers);
  }

  /** That of a node without tables. */
  public RepairReport(
      long found,
      long repaired,
      List<OpenDamage> damages,
      Scrubs scrubs,
      List<Integer> laggingPeers,
      boolean diskHangs) {
    this(found, repaired, damages, scrubs, laggingPeers, diskHangs, TableReport.NONE);
  }

  /** The same with these tables. */
  public RepairReport with(TableReport others) {
    return new RepairReport(found, repaired, damages, scrubs, laggingPeers, diskHangs, others);
  }

  /** How many damages are open, also those that are not listed. */
  public long open() {
    return found - repaired;
  }

  public ByteBuffer encode() {
    ByteBuffer out =
        ByteBuffer.allocate(
            FIXED_BYTES + laggingPeers.size() * Integer.BYTES + damages.size() * DAMAGE_BYTES);
    out.putLong(found).putLong(repaired).putLong(scrubs.ended()).put(flag(scrubs.isUnderWay()));
    out.putLong(scrubs.readBytes()).putLong(scrubs.totalBytes()).putLong(scrubs.ageMillis());
    out.putInt(laggingPeers.size());
    laggingPeers.forEach(out::putInt);
    out.putInt(damages.size());
    for (OpenDamage damage : damages) {
      out.putLong(damage.place().code()).putLong(damage.group()).putLong(damage.offset());
      out.putLong(damage.ageMillis()).put(flag(damage.isStuck()));
    }
    tables.encode(out.put(flag(diskHangs)));
    return out.flip();
  }

  private static byte flag(boolean isSet) {
    return (byte) (isSet ? 1 : 0);
  }

  /**
   * Reads the remaining bytes of a buffer. It skips what only a later version knows: further
   * fields, and damages of other parts.
   *
   * @return null if they are too few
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
          TableReport.decode(in));
    } catch (BufferUnderflowException tooShort) {
      return null;
    }
  }

  private static List<OpenDamage> damages(ByteBuffer in) {
    List<OpenDamage> damages = new ArrayList<>();
    for (int left = in.getInt(); left != 0; left--) {
      long code = in.getLong();
      long group = in.getLong();
      long offset = in.getLong();
      long ageMillis = in.getLong();
      boolean isStuck = in.get() != 0;
      if (DamagePlace.isKnown(code)) {
        damages.add(new OpenDamage(DamagePlace.of(code), group, offset, ageMillis, isStuck));
      }
    }
    return damages;
  }
}

package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * What one node knows of one group: the answer to GET_GROUP in {@code
 * docs/reference/wire-protocol.md}.
 *
 * @param replica the id of the node's replica; 0 if it has none
 * @param leader the server that leads in this term; 0 if the node knows none
 * @param votedFor the replica that got the node's vote in this term; 0 if none did
 * @param troubles a sum of the constants below
 * @param configuration the newest in its log
 */
public record GroupReport(
    long replica,
    int leader,
    long term,
    long votedFor,
    long lastIndex,
    long lastTerm,
    long commitIndex,
    int troubles,
    LastCampaign campaign,
    Configuration configuration) {

  /** The state is being loaded from a snapshot. */
  public static final int LOADING = 2;

  /** The replica may have lost entries, so its vote does not count toward a majority. */
  public static final int IN_DOUBT = 4;

  public static final int DISK_FULL = 8;
  public static final int DISK_HANGS = 16;

  /**
   * The doubt comes from a damaged log, so the replica neither votes nor campaigns. Or the log has
   * holes, so it does not campaign.
   */
  public static final int DAMAGED = 32;

  /** The replica has lost its state, and no other server has offered one for long. */
  public static final int STATE_LOST = 64;

  /** With {@link #STATE_LOST}: REFOUND can keep the readable part of the replica's snapshot. */
  public static final int SALVAGEABLE = 128;

  /**
   * With {@link #SALVAGEABLE}: that snapshot is truncated or has no item boundaries, or entries
   * after it are missing.
   */
  public static final int INCOMPLETE = 256;

  /**
   * With {@link #SALVAGEABLE}: {@link #KEEP_OLDER_VALUES} revives no lock or lease. The tools of
   * 0.3.0 ask for it.
   */
  public static final int ENDS_STALE_LOCKS = 512;

  /** In place of a server in REFOUND: a {@link #SALVAGEABLE} replica must salvage its snapshot. */
  public static final long SALVAGE_SNAPSHOT = 1L << 33;

  /** Added to {@link #SALVAGE_SNAPSHOT}: lost keys may fall back to their values in the tables. */
  public static final long KEEP_OLDER_VALUES = 1L << 34;

  /** Added to a server's id in REFOUND: it is not lost, but has reported {@link #DAMAGED}. */
  public static final long DAMAGED_SERVER = 1L << 32;

  private static final int FIXED_BYTES = 80;

  public boolean has(int trouble) {
    return (troubles & trouble) != 0;
  }

  /** Bytes that {@link #encode} writes. */
  public int bytes() {
    return FIXED_BYTES + configuration.bytes();
  }

  public void encode(ByteBuffer buffer, int at) {
    buffer.putLong(at, replica).putInt(at + 8, leader).putInt(at + 12, troubles);
    buffer.putLong(at + 16, term).putLong(at + 24, votedFor).putLong(at + 32, lastIndex);
    buffer.putLong(at + 40, lastTerm).putLong(at + 48, commitIndex);
    buffer.putLong(at + 56, campaign.term()).putInt(at + 64, campaign.cause().ordinal());
    buffer.putInt(at + 68, campaign.formerLeader()).putLong(at + 72, campaign.beganNanos());
    configuration.encode(buffer, at + FIXED_BYTES);
  }

  /** Reads a report, and skips what follows it; null if the bytes are none. */
  public static @Nullable GroupReport decode(ByteBuffer buffer, int at, int length) {
    Configuration configuration =
        Configuration.decode(buffer, at + FIXED_BYTES, length - FIXED_BYTES);
    LastCampaign.Cause[] causes = LastCampaign.Cause.values();
    if (configuration == null
        || Integer.compareUnsigned(buffer.getInt(at + 64), causes.length) >= 0) {
      return null;
    }
    return new GroupReport(
        buffer.getLong(at),
        buffer.getInt(at + 8),
        buffer.getLong(at + 16),
        buffer.getLong(at + 24),
        buffer.getLong(at + 32),
        buffer.getLong(at + 40),
        buffer.getLong(at + 48),
        buffer.getInt(at + 12),
        new LastCampaign(
            buffer.getLong(at + 56),
            causes[buffer.getInt(at + 64)],
            buffer.getInt(at + 68),
            buffer.getLong(at + 72)),
        configuration);
  }
}

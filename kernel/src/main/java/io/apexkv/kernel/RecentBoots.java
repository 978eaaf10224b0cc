package io.apexkv.kernel;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The recent boot history of a data directory. It exposes a diverged copy of the directory,
 * regardless of later restarts and log length. A boot that crashed early may be missing.
 *
 * @param boots oldest first
 */
public record RecentBoots(List<Boot> boots) {

  /**
   * One start.
   *
   * @param logPosition how far the log was durable when it began
   */
  public record Boot(long bootId, long logPosition) {}

  public static final RecentBoots NONE = new RecentBoots(List.of());

  private static final int MAX = 16;

  public RecentBoots {
    boots = List.copyOf(boots);
  }

  /** Returns a copy with one more boot. */
  public RecentBoots with(long bootId, long logPosition) {
    List<Boot> more = new ArrayList<>(boots);
    more.add(new Boot(bootId, logPosition));
    return new RecentBoots(more.subList(Math.max(0, more.size() - MAX), more.size()));
  }

  /**
   * Why this directory cannot descend from one that was seen with this boot id and log position;
   * empty if it can.
   */
  public String contradiction(long heardBootId, long heardPosition) {
    long heard = BootId.counter(heardBootId);
    for (Boot boot : boots) {
      long counter = BootId.counter(boot.bootId);
      if (counter == heard && boot.bootId != heardBootId) {
        return "its boot " + heard + ", but this copy had another boot " + heard;
      }
      if (counter > heard && boot.logPosition < heardPosition) {
        return "that its log had "
            + heardPosition
            + " blocks, but this copy began its later boot "
            + counter
            + " with "
            + boot.logPosition;
      }
    }
    return "";
  }

  /** The encoded length in superblocks and claims. */
  public int bytes() {
    return 1 + boots.size() * 2 * Long.BYTES;
  }

  /** Encodes the history at the buffer's position. */
  public void encode(ByteBuffer out) {
    out.put((byte) boots.size());
    for (Boot boot : boots) {
      out.putLong(boot.bootId).putLong(boot.logPosition);
    }
  }

  /**
   * Decodes a history at the buffer's position.
   *
   * @throws java.nio.BufferUnderflowException if the input is truncated
   */
  public static RecentBoots decode(ByteBuffer in) {
    List<Boot> boots = new ArrayList<>();
    for (int left = in.get() & 0xFF; left > 0; left--) {
      boots.add(new Boot(in.getLong(), in.getLong()));
    }
    return new RecentBoots(boots);
  }
}

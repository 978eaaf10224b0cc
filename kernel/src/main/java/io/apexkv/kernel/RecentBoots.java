package io.apexkv.kernel;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The last starts of a data directory. They show that it is a copy which went its own way, however
 * often it was started since and however long its log is. A boot that crashed early may be missing.
 *
 * @param boots the oldest first
 */
public record RecentBoots(List<Boot> boots) {

  /**
   * One start.
   *
   * @param logPosition how far the log was durable when it began
   */
  public record Boot(long bootId, long logPosition) {}

  public static final RecentBoots NONE = new RecentBoots(List.of());

  private static final int MOST = 16;

  public RecentBoots {
    boots = List.copyOf(boots);
  }

  /** The same after one more start. */
  public RecentBoots with(long bootId, long logPosition) {
    List<Boot> more = new ArrayList<>(boots);
    more.add(new Boot(bootId, logPosition));
    return new RecentBoots(more.subList(Math.max(0, more.size() - MOST), more.size()));
  }

  /**
   * Why this directory is not what became of one that was heard in a boot, with a log of some
   * length. Empty if it may be.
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

  /** The length of its form in superblocks and claims. */
  public int bytes() {
    return 1 + boots.size() * 2 * Long.BYTES;
  }

  /** Writes that form at the buffer's position. */
  public void encode(ByteBuffer out) {
    out.put((byte) boots.size());
    for (Boot boot : boots) {
      out.putLong(boot.bootId).putLong(boot.logPosition);
    }
  }

  /**
   * Reads that form at the buffer's position.
   *
   * @throws java.nio.BufferUnderflowException if the bytes are too few
   */
  public static RecentBoots decode(ByteBuffer in) {
    List<Boot> boots = new ArrayList<>();
    for (int left = in.get() & 0xFF; left > 0; left--) {
      boots.add(new Boot(in.getLong(), in.getLong()));
    }
    return new RecentBoots(boots);
  }
}

package io.apexkv.kernel.state;

import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.KeySpan;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The payload of a SALVAGE entry, which gives up the unreadable keys in some ranges. Replicas can't
 * read the same keys, so only one of them applies the entry. The others load its snapshot.
 *
 * <p>The next entry of its term is a {@link #barrier}. If a new leader has truncated the barrier,
 * the entry has no effect.
 *
 * @param replica the id of the replica that applies the entry
 */
public record Salvage(long replica, List<KeySpan> spans) {

  /** What the local replica does with a SALVAGE entry. */
  public enum Decision {
    APPLY,
    SKIP,
    /** Waits for {@link #TICKET}, or until a snapshot replaces the state. */
    WAIT
  }

  /** Decides for the local replicas. */
  public interface Arbiter {
    Decision decide(long group, long index, Salvage salvage);
  }

  /** No engine issues this ticket. */
  public static final long TICKET = Long.MAX_VALUE;

  /** The entry at which replicas wait until a quorum has stored the result of this entry. */
  public Salvage barrier() {
    return new Salvage(0, spans);
  }

  public boolean isBarrier() {
    return replica == 0;
  }

  public ByteBuffer encode() {
    int bytes = Long.BYTES;
    for (KeySpan span : spans) {
      bytes += 2 * Integer.BYTES + span.lower().capacity() + span.upper().capacity();
    }
    ByteBuffer out = ByteBuffer.allocate(bytes).putLong(replica);
    for (KeySpan span : spans) {
      CorruptRange.putKey(out, span.lower());
      CorruptRange.putKey(out, span.upper());
    }
    return out.flip();
  }

  /** Decodes the remaining bytes of a buffer; null if they are malformed. */
  public static @Nullable Salvage decode(ByteBuffer in) {
    try {
      long replica = in.getLong();
      List<KeySpan> spans = new ArrayList<>();
      do {
        spans.add(new KeySpan(CorruptRange.getKey(in), CorruptRange.getKey(in), false));
      } while (in.hasRemaining());
      return new Salvage(replica, spans);
    } catch (BufferUnderflowException truncated) {
      return null;
    }
  }
}

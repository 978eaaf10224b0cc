package io.apexkv.server.protocol;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.function.LongSupplier;

/**
 * Builds the frames of multi-group sessions, which first-release clients get: one session in each
 * Raft group, all with the same id. So any node can route a command to its key's group, and each
 * group deduplicates its commands.
 *
 * <p>All parts are open before the client learns the id, and none is ever reopened. So a group that
 * has lost its part answers SESSION_EXPIRED, and never mistakes a retry for a new command. The
 * client may leave a group idle for long, so the node renews all parts while the client uses any.
 */
final class MultiGroupSessions {

  /** A 20th of a session's TTL. A full group also never evicts a session used within a minute. */
  static final long RENEWAL_NANOS = 30_000_000_000L;

  /**
   * Exceeds a group's session limit. Beyond it, sessions are merely renewed earlier than needed.
   */
  private static final int MAX_REMEMBERED = 16_384;

  private static final int COMMAND_HEAD_BYTES = 33;

  final Placement placement;
  private final LongSupplier nowNanos;
  private final SecureRandom ids = new SecureRandom();

  /** By partition: a key of four bytes that lies in it. */
  private final int[] keys;

  /** The sessions that were opened or renewed in this period. */
  private LongLongMap renewed = new LongLongMap(0);

  private long periodBeganNanos;

  MultiGroupSessions(Placement placement, LongSupplier nowNanos) {
    this.placement = placement;
    this.nowNanos = nowNanos;
    periodBeganNanos = nowNanos.getAsLong();
    keys = new int[placement.partitions()];
    ByteBuffer key = ByteBuffer.allocate(Integer.BYTES);
    for (int candidate = 1, found = 0; found < keys.length; candidate++) {
      long hash = Placement.hash(key.putInt(0, candidate), 0, Integer.BYTES);
      int partition = (int) Long.remainderUnsigned(hash, keys.length);
      if (keys[partition] == 0) {
        keys[partition] = candidate;
        found++;
      }
    }
  }

  /** The id of a new session, which needs no renewal yet. */
  long newId() {
    long id = ids.nextLong(1, Long.MAX_VALUE) | Principal.ANONYMOUS; // an old client has no login
    takeRenewal(id);
    return id;
  }

  /** Whether a session that is being used has to be renewed now. It is true once in a period. */
  boolean takeRenewal(long session) {
    long now = nowNanos.getAsLong();
    if (now - periodBeganNanos >= RENEWAL_NANOS || renewed.size() >= MAX_REMEMBERED) {
      periodBeganNanos = now;
      renewed = new LongLongMap(0);
    }
    return renewed.put(session, 1) == 0;
  }

  /** Opens a session's part in the group of a partition. */
  ByteBuffer open(int partition, long session, int window, int sequence) {
    return begin(ClientCommand.OPEN_SESSION, 24, sequence, partition)
        .putInt(window)
        .putInt(0)
        .putLong(session);
  }

  /** Closes a session's part in the group of a partition. */
  ByteBuffer close(int partition, long session) {
    return begin(ClientCommand.CLOSE_SESSION, 16, 0, partition).putLong(session);
  }

  /**
   * Renews a session's part with a compare-only transaction. Its sequence number is beyond the
   * window, so it enters the log but consumes none of the client's numbers.
   */
  ByteBuffer renew(int partition, long session) {
    int bytes = COMMAND_HEAD_BYTES + Clauses.FIXED_BYTES + Integer.BYTES;
    ByteBuffer frame = begin(ClientCommand.COMMAND, bytes, 0, partition);
    frame.putLong(session).putLong(Long.MAX_VALUE).putLong(1).put((byte) ClientCommand.TXN);
    frame.putInt(Integer.BYTES).putInt(keys[partition]);
    return frame.put((byte) 0).put((byte) ClauseKind.ABSENT.code()).putLong(0).putInt(0);
  }

  private ByteBuffer begin(int command, int payloadBytes, int sequence, int partition) {
    ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES + payloadBytes);
    ClientFrame.header(frame, 0, command, 0, 0, payloadBytes, sequence);
    return frame.position(ClientFrame.HEADER_BYTES).putLong(placement.groupAt(partition));
  }
}

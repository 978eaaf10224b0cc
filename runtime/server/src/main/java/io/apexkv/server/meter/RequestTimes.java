package io.apexkv.server.meter;

import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.RevisionAnswer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The time from each request to its answer, by command and outcome.
 *
 * <p>Pending requests are in a table of a fixed size, so that clients can't make it grow. Each has
 * a few possible slots. If all of them are taken, its answer counts as {@link #untimed}. Pending
 * requests of one connection with the same sequence number may be taken for each other.
 */
public final class RequestTimes {

  static final int SLOTS = 1 << 15;

  /** A request of a closed connection gets no answer. After this time, its slot is free again. */
  static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int TRIES = 8;
  private static final int STRIDE = 12_517;
  private static final int OUTCOMES = AnswerKind.values().length;

  /** Connection and sequence. 0 marks a free slot: connections count from 1. */
  private final long[] keys = new long[SLOTS];

  private final long[] beganNanos = new long[SLOTS];
  private final byte[] kinds = new byte[SLOTS];
  private final int[] historyKeyspaces = new int[SLOTS];
  final HistoryMeter history = new HistoryMeter();
  private final DurationCounts[] times = new DurationCounts[RequestKind.values().length * OUTCOMES];
  private final AtomicLong untimed = new AtomicLong();

  RequestTimes() {
    Arrays.setAll(times, index -> new DurationCounts());
  }

  /** The durations of these requests. */
  public DurationCounts of(RequestKind command, AnswerKind outcome) {
    return times[command.ordinal() * OUTCOMES + outcome.ordinal()];
  }

  /** How many answers are in no histogram. */
  public long untimed() {
    return untimed.get();
  }

  void asked(long nowNanos, long connection, ByteBuffer frame, int offset, int length) {
    long key = key(connection, frame, offset);
    for (int i = 0; i < TRIES; i++) {
      int slot = slot(key, i);
      if (keys[slot] == 0 || nowNanos - beganNanos[slot] > ABANDONED_NANOS) {
        keys[slot] = key;
        beganNanos[slot] = nowNanos;
        RequestKind kind = RequestKind.of(frame, offset, length);
        kinds[slot] = (byte) kind.ordinal();
        historyKeyspaces[slot] = kind.historyKeyspace(frame, offset, length);
        return;
      }
    }
  }

  void answered(long nowNanos, long connection, ByteBuffer frame, int offset, int length) {
    if ((ClientFrame.flags(frame, offset) & ClientFrame.FLAG_FURTHER) != 0) {
      return;
    }
    long key = key(connection, frame, offset);
    for (int i = 0; i < TRIES; i++) {
      int slot = slot(key, i);
      if (keys[slot] == key) {
        keys[slot] = 0;
        boolean isToGet = kinds[slot] == RequestKind.GET.ordinal();
        int outcome = AnswerKind.of(isToGet, frame, offset, length).ordinal();
        times[kinds[slot] * OUTCOMES + outcome].record(nowNanos - beganNanos[slot]);
        if (historyKeyspaces[slot] != 0
            && outcome == AnswerKind.OK.ordinal()
            && length > ClientFrame.HEADER_BYTES
            && frame.get(offset + ClientFrame.HEADER_BYTES) != RevisionAnswer.NO_KEYSPACE) {
          history.served(
              nowNanos, historyKeyspaces[slot], kinds[slot] == RequestKind.HISTORY_WRITE.ordinal());
        }
        return;
      }
    }
    untimed.setOpaque(untimed.getPlain() + 1);
  }

  private static long key(long connection, ByteBuffer frame, int offset) {
    return (connection << 32) | Integer.toUnsignedLong(ClientFrame.sequence(frame, offset));
  }

  /** Consecutive requests of a connection get consecutive slots, which spares the CPU's caches. */
  private static int slot(long key, int attempt) {
    int start = ((int) (key >>> 32) * 0x9E3779B9) >>> 17;
    return (start + (int) key + attempt * STRIDE) & (SLOTS - 1);
  }
}

package io.apexkv.server.migration;

import java.nio.ByteBuffer;
import java.util.Objects;

/** Replays one group's log with the semantics of disk format 1, for the keys of a slice. */
final class V1StateMachine {

  private static final int NOOP = 0;
  private static final int COMMAND = 1;
  private static final int OPEN_SESSION = 2;
  private static final int CLOSE_SESSION = 3;

  private static final int PUT = 0x02;
  private static final int DEL = 0x03;
  private static final int CAS = 0x24;

  /** In a COMMAND, behind its session, its number and the lowest unanswered number. */
  private static final int OPERATION_AT = 24;

  private final V1GroupLog log;
  private final KeySlice keys;
  private final V1Sessions sessions = new V1Sessions();
  private long appliedIndex;

  /**
   * @param log the group's authoritative log
   */
  V1StateMachine(V1GroupLog log, KeySlice keys) {
    this.log = log;
    this.keys = keys;
  }

  /** Whether the entry's kind and operation exist in disk format 1. */
  static boolean knows(V1Entry entry) {
    return switch (entry.kind()) {
      case NOOP, OPEN_SESSION, CLOSE_SESSION -> true;
      case COMMAND -> {
        int operation = entry.payload().get(OPERATION_AT);
        yield operation == PUT || operation == DEL || operation == CAS;
      }
      default -> false;
    };
  }

  /** Skips an entry that was truncated, and the second copy of one that came back after that. */
  void offer(V1Entry entry) {
    if (entry.index() == appliedIndex + 1 && log.has(entry)) {
      appliedIndex++;
      apply(entry, entry.payload());
    }
  }

  private void apply(V1Entry entry, ByteBuffer payload) {
    long now = entry.logTimeMillis();
    sessions.expire(now);
    switch (entry.kind()) {
      case OPEN_SESSION ->
          sessions.open(
              entry.index(), payload.getInt(0), payload.getInt(4), payload.getLong(8), now);
      case CLOSE_SESSION -> sessions.close(payload.getLong(0));
      case COMMAND -> {
        long session = payload.getLong(0);
        if (session == 0 || sessions.admit(session, payload.getLong(8), payload.getLong(16), now)) {
          execute(payload.position(OPERATION_AT), entry.index());
        }
      }
      default -> {}
    }
  }

  private void execute(ByteBuffer operation, long index) {
    int code = operation.get();
    KeySlice.PlacedKey key = keys.place(takeString(operation));
    if (key == null) {
      return;
    }
    if (code == DEL) {
      keys.delete(key);
      return;
    }
    if (code == CAS) {
      ByteBuffer expected = operation.get() == 0 ? null : takeString(operation);
      if (!Objects.equals(expected, keys.value(key))) {
        return;
      }
    }
    keys.put(key, takeString(operation), index);
  }

  private static ByteBuffer takeString(ByteBuffer buffer) {
    return V1Entry.takeBytes(buffer, buffer.getInt());
  }
}

package io.apexkv.sim.feature.keyspaces;

import io.apexkv.sim.feature.keyspaces.StampedCall.Verb;
import io.apexkv.sim.world.StoredWrite;
import io.apexkv.sim.world.WriteStamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads return, and servers store, only what somebody wrote, with that write's stamp. So each stamp
 * belongs to one write, and each write has one stamp. A write that has FAILED has none.
 */
final class OnlyWritten extends QuorumOracle {
  OnlyWritten() {
    super("written");
  }

  @Override
  void check(StampedHistory history) {
    Map<WriteStamp, StampedCall> writers = new TreeMap<>();
    for (String key : history.storedKeys()) {
      if (!history.keys().contains(key)) {
        fail(history, "a server stored " + key + ", which nobody has asked for");
      }
    }
    for (String key : history.keys()) {
      new OfKey(history, key, writers).check();
    }
  }

  /** Finds the write of each stamp that was seen with one key. */
  private final class OfKey {
    private final StampedHistory history;
    private final String key;
    private final Map<WriteStamp, StampedCall> writers;

    /** The writes that may have taken effect, and whose stamps are not known yet. */
    private final List<StampedCall> open = new ArrayList<>();

    OfKey(StampedHistory history, String key, Map<WriteStamp, StampedCall> writers) {
      this.history = history;
      this.key = key;
      this.writers = writers;
    }

    void check() {
      for (StampedCall call : history.calls(key)) {
        if (!call.isRead() && call.isAnswered()) {
          acknowledged(call);
        } else if (!call.isRead() && !call.isFailed) {
          open.add(call);
        }
      }
      for (StoredWrite write : history.everStored(key)) {
        if (!isWritten(write.stamp(), write.value())) {
          fail(history, "a server stored " + write.stamp() + " for " + key + whose(write.value()));
        }
      }
      for (StampedCall call : history.calls(key)) {
        boolean hasFound = call.isRead() && call.isAnswered() && !call.stamp.isAbsent();
        if (hasFound && !isWritten(call.stamp, call.found)) {
          fail(history, "a client was told " + call + whose(call.found));
        }
      }
    }

    private void acknowledged(StampedCall write) {
      StampedCall other = writers.put(write.stamp, write);
      if (other != null) {
        fail(history, write + " has the stamp of " + other);
      }
      if (!fits(write, write.stamp, write.wish.value())) {
        fail(history, write + " has a stamp of another server, or of another verb");
      }
    }

    /** Unanswered DELs at one node look alike, so any of them may have a stamp. */
    private boolean isWritten(WriteStamp stamp, String value) {
      for (int i = 0; i < open.size() && !writers.containsKey(stamp); i++) {
        if (fits(open.get(i), stamp, value)) {
          writers.put(stamp, open.remove(i));
        }
      }
      StampedCall writer = writers.get(stamp);
      return writer != null && fits(writer, stamp, value);
    }

    private boolean fits(StampedCall write, WriteStamp stamp, String value) {
      return write.wish.equals(
              new StampedCall.Wish(stamp.isEmpty() ? Verb.DEL : Verb.PUT, key, value))
          && write.node == stamp.server();
    }

    private String whose(String value) {
      return history.calls(key).stream()
          .filter(call -> call.wish.verb() == Verb.PUT && call.wish.value().equals(value))
          .map(call -> ", but that value is from " + call)
          .findFirst()
          .orElse(", but no write is left that may have this stamp");
    }
  }
}

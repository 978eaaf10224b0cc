package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * The order of pipelined requests: a GET sees the earlier writes of its connection, and no later
 * one. So for one connection and key, reads wait for writes, and writes for reads. Writes need not
 * wait for each other, because their stamps order them.
 */
final class KeyLanes {
  /** The calls of one connection for one key. */
  static final class Lane {
    private long name;
    private int running;
    private boolean areReads;
    private final ArrayDeque<QuorumCall> waiting = new ArrayDeque<>(0);
  }

  private final LongMap<Lane> lanes = new LongMap<>();
  private final ArrayDeque<Lane> free = new ArrayDeque<>();
  private final Consumer<QuorumCall> start;

  /**
   * @param start hears when a call's turn has come
   */
  KeyLanes(Consumer<QuorumCall> start) {
    this.start = start;
  }

  /**
   * Puts a call at the end of its lane.
   *
   * @param name a hash of connection and key
   */
  void enter(QuorumCall call, long name) {
    Lane lane = lanes.get(name);
    if (lane == null) {
      lane = free.isEmpty() ? new Lane() : free.removeLast();
      lane.name = name;
      lanes.put(name, lane);
    }
    call.lane = lane;
    lane.waiting.addLast(call);
    goOn(lane);
  }

  /** A call has ended. */
  void leave(QuorumCall call) {
    Lane lane = call.lane;
    if (lane == null) {
      return;
    }
    call.lane = null;
    Check.that(lane.running > 0, "only a running call leaves its lane");
    Check.that(call.isRead() == lane.areReads, "a lane runs either reads or writes");
    lane.running--;
    goOn(lane);
    if (lane.running == 0) {
      Check.that(lane.waiting.isEmpty(), "no call waits in an idle lane");
      lanes.remove(lane.name);
      free.addLast(lane);
    }
  }

  private void goOn(Lane lane) {
    while (!lane.waiting.isEmpty()
        && (lane.running == 0 || lane.waiting.getFirst().isRead() == lane.areReads)) {
      QuorumCall call = lane.waiting.removeFirst();
      lane.areReads = call.isRead();
      lane.running++;
      start.accept(call);
    }
  }

  void audit() {
    for (int i = lanes.first(); i >= 0; i = lanes.next(i)) {
      Lane lane = lanes.valueAt(i);
      Check.that(lane.running > 0 && lane.name == lanes.keyAt(i), "only busy lanes are listed");
      Check.that(
          lane.waiting.isEmpty() || lane.waiting.getFirst().isRead() != lane.areReads,
          "a call waits only for calls of the other kind");
    }
  }
}

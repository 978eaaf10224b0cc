package io.apexkv.kernel.quorum;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.function.Consumer;

/** Sends the questions of all calls: one ASK to each server in a flush, oldest first. */
final class CallSender {
  private final PlacementView copyMap;
  private final RowWriter out;
  private final KeptFrames kept;

  /** The calls that have a question to send. */
  private final ArrayList<QuorumCall> calls = new ArrayList<>();

  /** Hears of a call that has left this list. */
  private final Consumer<QuorumCall> released;

  CallSender(PlacementView copyMap, RowWriter out, KeptFrames kept, Consumer<QuorumCall> released) {
    this.copyMap = copyMap;
    this.out = out;
    this.kept = kept;
    this.released = released;
  }

  void add(QuorumCall call) {
    if (!call.isSending && hasUnsent(call)) {
      call.isSending = true;
      calls.add(call);
    }
  }

  private static boolean hasUnsent(QuorumCall call) {
    return (call.copies.unsent | call.standIns.unsent) != 0;
  }

  /** Sends as much as there is room for. All calls go by the lists of the present map. */
  void flush() {
    long places = 0;
    for (int i = 0; i < calls.size(); i++) {
      places |= calls.get(i).copies.unsent | calls.get(i).standIns.unsent;
    }
    for (; places != 0; places &= places - 1) {
      sendTo(Long.numberOfTrailingZeros(places));
    }
    int left = 0;
    for (int i = 0; i < calls.size(); i++) {
      QuorumCall call = calls.get(i);
      call.isSending = hasUnsent(call);
      if (call.isSending) {
        calls.set(left++, call);
      } else {
        released.accept(call);
      }
    }
    while (calls.size() > left) {
      calls.removeLast();
    }
  }

  private void sendTo(int place) {
    out.begin(copyMap.map().servers().get(place).id(), PeerFrame.ASK);
    boolean hasRoom = true;
    for (int i = 0; i < calls.size() && hasRoom; i++) {
      QuorumCall call = calls.get(i);
      hasRoom = send(call, call.copies, 1L << place) && send(call, call.standIns, 1L << place);
    }
    out.end();
  }

  /** False if there was no room. */
  private boolean send(QuorumCall call, Canvass role, long server) {
    PreferenceLists lists = call.lists;
    if ((role.unsent & server) == 0 || lists == null) {
      return true;
    }
    Check.that(server != lists.self, "a coordinator sends no frame to itself");
    int row = out.add(Copies.ASK_HEAD_BYTES + call.opBytes(kept));
    if (row < 0) {
      return false;
    }
    ByteBuffer buffer = out.buffer().putLong(row, call.id);
    int op = row + Copies.ASK_HEAD_BYTES;
    call.putOp(kept, buffer, op, lists.keyspace.epoch(), role == call.standIns);
    call.sent();
    role.unsent &= ~server;
    return true;
  }
}

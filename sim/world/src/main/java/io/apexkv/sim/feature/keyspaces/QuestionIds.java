package io.apexkv.sim.feature.keyspaces;

import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;

/**
 * Part of the check {@code no-going-back}: a coordinator uses an id for only one question.
 * Otherwise a late answer to the first could count for the second, which seeds rarely arrange.
 */
final class QuestionIds implements WorldObserver {

  static final String NAME = "no-going-back";

  /** By node and id: the epoch, and whether it is a write, a read, or a read of only the stamp. */
  private final LongMap<LongLongMap> questions = new LongMap<>();

  @Override
  public void booted(SimNode node) {
    questions.remove(node.id());
  }

  @Override
  public void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {
    for (int at = offset; at < offset + length; at += frames.getInt(at)) {
      int row = at + PeerFrame.HEADER_BYTES;
      while (PeerFrame.kind(frames, at) == PeerFrame.ASK && row < at + frames.getInt(at)) {
        asks(node.id(), frames.getLong(row), frames, row + Long.BYTES);
        row += Long.BYTES + RegisterOp.bytes(frames, row + Long.BYTES);
      }
    }
  }

  private void asks(int node, long id, ByteBuffer frames, int op) {
    LongLongMap ofNode = questions.get(node);
    if (ofNode == null) {
      ofNode = new LongLongMap(0);
      questions.put(node, ofNode);
    }
    RegisterOp.Kind kind = RegisterOp.kind(frames, op);
    int form = !kind.isRead() ? 1 : RegisterOp.needsValue(frames, op) ? 2 : 3;
    long question = 4L * RegisterOp.epoch(frames, op) + form;
    long earlier = ofNode.put(id, question);
    if (earlier != 0 && earlier != question) {
      throw new Violation(
          NAME, "node " + node + " sends a " + kind + " with the id of an earlier question: " + id);
    }
  }
}

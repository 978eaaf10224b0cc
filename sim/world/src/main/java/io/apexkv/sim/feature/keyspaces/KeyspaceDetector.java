package io.apexkv.sim.feature.keyspaces;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;

/** Finds the rare paths of quorum keyspaces that no kernel reports. It changes nothing. */
final class KeyspaceDetector implements WorldObserver {
  // Answers of a copy, by docs/reference/peer-protocol.md.
  private static final int OTHER_EPOCH = 3;
  private static final int TOO_OLD = 5;
  private static final int AHEAD = 6;

  private final World world;
  private ClusterMap map;

  KeyspaceDetector(World world) {
    this.world = world;
    map = world.newestMap();
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // only to save time
  public void flushed(SimNode node) {
    if (world.newestMap() == map) {
      return;
    }
    for (Keyspace now : world.newestMap().keyspaces().rows()) {
      Keyspace before = map.keyspaces().find(now.id());
      if (before != null && before.isMoving() && before.epoch() != now.epoch()) {
        boolean isDone = now.copies().equals(before.next());
        world.mark(
            isDone ? QuorumKeyspaceFeature.COPIES_MOVED : QuorumKeyspaceFeature.MOVE_CHANGED);
      }
    }
    map = world.newestMap();
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    if (event == Trace.SNAPSHOT_LOADED && group == Config.LOCAL_GROUP) {
      world.mark(QuorumKeyspaceFeature.COPIES_LOADED);
    }
  }

  @Override
  public void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {
    for (int at = offset; at < offset + length; at += frames.getInt(at)) {
      if (PeerFrame.kind(frames, at) == PeerFrame.ASK_ANSWER) {
        answers(frames, at + PeerFrame.HEADER_BYTES, at + frames.getInt(at));
      }
    }
  }

  private void answers(ByteBuffer frames, int body, int end) {
    int row = body;
    while (row < end) {
      int op = row + Long.BYTES + 1;
      switch (frames.get(op - 1)) {
        case OTHER_EPOCH -> world.mark(QuorumKeyspaceFeature.EPOCH_REFUSED);
        case TOO_OLD -> world.mark(QuorumKeyspaceFeature.STAMP_SEALED);
        case AHEAD -> world.mark(QuorumKeyspaceFeature.STAMP_AHEAD);
        default -> {}
      }
      if (RegisterOp.kind(frames, op) == RegisterOp.Kind.REPAIR) {
        world.mark(QuorumKeyspaceFeature.READ_REPAIR);
      }
      row = op + RegisterOp.bytes(frames, op);
    }
  }
}

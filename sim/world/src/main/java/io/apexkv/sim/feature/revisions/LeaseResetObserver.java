package io.apexkv.sim.feature.revisions;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.util.TreeSet;

/** Reports the elections that reset leases to their full TTL: all but leadership transfers. */
final class LeaseResetObserver implements WorldObserver {
  private final Runnable listener;

  /** The terms whose leaders started a leadership transfer. */
  private final TreeSet<Long> transferredTerms = new TreeSet<>();

  private long highestTerm;

  LeaseResetObserver(Runnable listener) {
    this.listener = listener;
  }

  @Override
  public void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {
    for (int at = offset; at < offset + length; at += frames.getInt(at)) {
      if (PeerFrame.kind(frames, at) == PeerFrame.TRANSFER
          && PeerFrame.group(frames, at) == RevisionKeys.GROUP) {
        transferredTerms.add(PeerFrame.term(frames, at));
      }
    }
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long term, long second) {
    if (event == Trace.LEADER && group == RevisionKeys.GROUP && term > highestTerm) {
      highestTerm = term;
      if (!transferredTerms.contains(term - 1)) {
        listener.run();
      }
    }
  }
}

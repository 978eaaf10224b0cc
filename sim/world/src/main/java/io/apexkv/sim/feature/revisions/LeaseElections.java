package io.apexkv.sim.feature.revisions;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.util.TreeSet;

/** Tells of the elections after which leases have their whole time: all but hand-overs. */
final class LeaseElections implements WorldObserver {
  private final Runnable listener;

  /** Whose leaders have asked another node to take over. */
  private final TreeSet<Long> handedTerms = new TreeSet<>();

  private long highestTerm;

  LeaseElections(Runnable listener) {
    this.listener = listener;
  }

  @Override
  public void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {
    for (int at = offset; at < offset + length; at += frames.getInt(at)) {
      if (PeerFrame.kind(frames, at) == PeerFrame.TRANSFER
          && PeerFrame.group(frames, at) == RevisionKeys.GROUP) {
        handedTerms.add(PeerFrame.term(frames, at));
      }
    }
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long term, long second) {
    if (event == Trace.LEADER && group == RevisionKeys.GROUP && term > highestTerm) {
      highestTerm = term;
      if (!handedTerms.contains(term - 1)) {
        listener.run();
      }
    }
  }
}

package io.apexkv.sim.feature.keyspaces;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.network.FrameRule;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Delays writes, hints and repairs until the tombstones that superseded them are garbage collected.
 * A copy that stored such a write would resurrect its key.
 *
 * <p>Random network delays are never that long, and a copy drops an ASK that 64 others have
 * overtaken. So this holds back frames of a run's last requests, in plans that delay or reorder
 * frames.
 */
final class DelayedWrites implements FrameRule {
  /** Short enough that a link carries only about as many frames as may overtake a held frame. */
  private static final long BURST_NANOS = 300_000_000;

  private static final int CLIENTS = 4;
  private static final long ANSWERS_NANOS = 3_000_000_000L;
  private static final long STEP_NANOS = 50_000_000;

  private final RunContext context;
  private final World world;
  private final Prng prng;
  private boolean isHolding;
  private boolean hasHeld;

  DelayedWrites(RunContext context) {
    this.context = context;
    world = context.world();
    prng = new Prng(world.luck().draw(Purpose.KEYSPACES, -1, -1, 0));
  }

  /** New clients work for a moment, and some of the frames that they cause are held back. */
  void hold(List<UsedKeyspace> keyspaces) {
    if (!Needs.any(FaultKind.DELAY, FaultKind.REORDER).test(world.plan())) {
      return;
    }
    int first = world.plan().workload().keyspaceClients();
    List<StampedClient> clients =
        IntStream.range(first, first + CLIENTS)
            .mapToObj(client -> new StampedClient(world, keyspaces, client))
            .toList();
    world.operator().decide(this);
    isHolding = true;
    clients.forEach(StampedClient::start);
    world.runUntil(world.nowNanos() + BURST_NANOS);
    clients.forEach(StampedClient::stop);
    isHolding = false;
    context.await(
        ANSWERS_NANOS,
        STEP_NANOS,
        () ->
            context
                .convergence()
                .unanswered(clients.stream().mapToInt(StampedClient::pending).sum()));
  }

  @Override
  public Fate fate(int from, int to, byte[] frame) {
    boolean holds =
        isHolding
            && PeerFrame.kind(ByteBuffer.wrap(frame), 0) == PeerFrame.ASK
            && prng.chance(1, 3);
    hasHeld |= holds;
    return holds ? Fate.HOLD : Fate.PASS;
  }

  /** Delivers the held frames, and gives the copies time to apply them. */
  void release() {
    if (hasHeld) {
      world.operator().decide(FrameRule.NONE);
      world.runUntil(world.nowNanos() + world.plan().cluster().timing().electionTimeoutNanos());
    }
  }
}

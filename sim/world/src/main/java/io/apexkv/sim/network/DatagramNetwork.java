package io.apexkv.sim.network;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.event.Event;
import io.apexkv.sim.event.EventQueue;
import io.apexkv.sim.event.Luck;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Shapes;
import java.nio.ByteBuffer;

/**
 * Datagrams between servers. Cuts and noise lose, double and delay them as they do frames. But they
 * need no connection and keep no order, and one may reach a later process of its receiver. None is
 * damaged, because a host drops what its seal does not match.
 */
public final class DatagramNetwork {

  private static final long MILLI = 1_000_000L;

  /** What the network tells a node. */
  public interface Receiver {
    /** See {@link io.apexkv.kernel.Inputs#datagram}. */
    void datagram(int peer, byte[] payload);
  }

  private final EventQueue queue;
  private final Luck luck;
  private final Shapes shapes;
  private final Reach reach;
  private final Noise noise;
  private final Receiver[] nodes;

  /** By sender and receiver: datagrams so far. The number of one decides its luck. */
  private final long[][] sent;

  /**
   * @param nodes node n at n - 1
   */
  public DatagramNetwork(
      EventQueue queue, Luck luck, Shapes shapes, Reach reach, Noise noise, Receiver[] nodes) {
    this.queue = queue;
    this.luck = luck;
    this.shapes = shapes;
    this.reach = reach;
    this.noise = noise;
    this.nodes = nodes.clone();
    sent = new long[nodes.length + 1][nodes.length + 1];
  }

  /** Puts a datagram on its way. */
  public void send(long startNanos, int from, int to, ByteBuffer payload, int offset, int length) {
    byte[] bytes = new byte[length];
    payload.get(offset, bytes);
    Prng dice = new Prng(luck.draw(Purpose.DATAGRAM, from, to, sent[from][to]++));
    long arrival = startNanos + shapes.peerLink().nanos(dice.next());
    arrival += noise.lateNanos(from, to, startNanos);
    if (suffers(dice, FaultKind.DELAY, from, to) || suffers(dice, FaultKind.REORDER, from, to)) {
      arrival += dice.below(200 * MILLI);
    }
    if (!suffers(dice, FaultKind.DROP, from, to) && !suffers(dice, FaultKind.BIT_FLIP, from, to)) {
      queue.at(arrival, new Flight(from, to, bytes));
    }
    if (suffers(dice, FaultKind.DUPLICATE, from, to)) {
      queue.at(arrival + dice.below(300 * MILLI), new Flight(from, to, bytes));
    }
  }

  private boolean suffers(Prng dice, FaultKind kind, int from, int to) {
    return dice.chance(noise.perMillion(kind, from, to), Luck.MILLION);
  }

  private final class Flight extends Event {
    private final int from;
    private final int to;
    private final byte[] bytes;

    Flight(int from, int to, byte[] bytes) {
      this.from = from;
      this.to = to;
      this.bytes = bytes;
    }

    @Override
    protected void happen() {
      if (reach.passes(Reach.node(from), Reach.node(to))) {
        nodes[to - 1].datagram(from, bytes);
      }
    }
  }
}

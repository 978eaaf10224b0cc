package io.apexkv.kernel.replica;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.SpareMemory;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.clients.ForwardLink;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.watch.ChangeRing;
import io.apexkv.kernel.watch.GroupHistory;
import io.apexkv.kernel.watch.HiddenKeyEngine;
import io.apexkv.kernel.watch.ReadSets;
import io.apexkv.kernel.watch.ReadyWatches;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * The histories of a node's groups, and when they record. Recording copies each value twice, so a
 * group records only while it is watched on some node, and for a while after that.
 *
 * <p>A node with a watch tells all other servers, at once and then every second. So the watch can
 * go on at any replica. If a message is lost, only that replica's history begins later.
 */
public final class Histories {
  /** How long a group records after its last watch. */
  static final long LINGER_NANOS = 300_000_000_000L;

  private static final long ROUND_NANOS = 1_000_000_000L;
  private static final int FRAME_BYTES = ClientFrame.HEADER_BYTES + 8;

  /** Why a group records. */
  private static final class Demand {
    long untilNanos;
    long ttlsUntilNanos;

    /** Whether it had a watch here since the last round; then the others were told of it. */
    boolean isLocal;
  }

  /** The watches that have something to send. */
  public final ReadyWatches ready = new ReadyWatches();

  /** The keys that cross-partition reads observe. */
  public final ReadSets readSets;

  private final Knobs knobs;
  private final Placement placement;
  private final KernelClock clock;
  private final ChangeRing ring;
  private final ForwardLink link;
  private final Outbox outbox;
  private final ByteBuffer notice = ByteBuffer.allocate(FRAME_BYTES);

  /** By group. */
  private final LongMap<GroupHistory> histories = new LongMap<>();

  /** By group: those that record. */
  private final LongMap<Demand> demands = new LongMap<>();

  private long roundAtNanos = Long.MAX_VALUE;

  public Histories(
      Config config, KernelClock clock, SpareMemory memory, ForwardLink link, Outbox outbox) {
    knobs = config.knobs();
    placement = config.placement();
    readSets = new ReadSets(config.timing(), clock);
    this.clock = clock;
    this.link = link;
    this.outbox = outbox;
    ring = new ChangeRing(memory);
    ClientFrame.header(notice, 0, ClientCommand.WATCH, 0, 0, 8, 0);
  }

  /** Gives a group that has empty contents a history; returns the engine that entries must use. */
  Engine begin(long group, Engine contents, GroupHistory.Clock replica) {
    GroupHistory history = new GroupHistory(group, ring, ready, replica);
    GroupHistory dropped = histories.put(group, history);
    if (dropped != null) {
      dropped.jumpTo(0);
    }
    if (demands.containsKey(group)) {
      history.startRecording();
    }
    return new HiddenKeyEngine(contents, history, placement, readSets);
  }

  /** The history of a group that exists. */
  public GroupHistory of(long group) {
    return Objects.requireNonNull(histories.get(group));
  }

  /** A client wants to watch a group here. */
  public void wantedHere(long group) {
    Demand demand = demand(group, LINGER_NANOS);
    if (!demand.isLocal) {
      demand.isLocal = true;
      tellOthers(group);
    }
  }

  /** Another server says that it has a watch of a group. */
  public void wantedElsewhere(long group) {
    demand(group, LINGER_NANOS);
  }

  /** A client gets a page of a group here, and may want to watch from its index on. */
  void scanned(long group, boolean wantsTtls) {
    long nanos = knobs.get(Knob.SCAN_RECORDING_MILLIS) * 1_000_000L;
    Demand demand = demand(group, nanos);
    if (wantsTtls) {
      demand.ttlsUntilNanos = clock.nowNanos() + nanos;
      of(group).recordTtls(true);
    }
  }

  private Demand demand(long group, long nanos) {
    Demand demand = demands.get(group);
    if (demand == null) {
      demand = new Demand();
      demand.untilNanos = clock.nowNanos();
      demand.ttlsUntilNanos = clock.nowNanos();
      demands.put(group, demand);
      of(group).startRecording();
      roundAtNanos = Math.min(roundAtNanos, clock.nowNanos() + ROUND_NANOS);
    }
    demand.untilNanos = Math.max(demand.untilNanos, clock.nowNanos() + nanos);
    return demand;
  }

  private void tellOthers(long group) {
    notice.putLong(ClientFrame.HEADER_BYTES, group);
    for (int peer : outbox.connected()) {
      link.forward(peer, link.takeNumber(), 0, notice, 0, FRAME_BYTES);
    }
  }

  /** Renews what is watched here, and stops what nobody has watched for long. */
  public void flush() {
    if (clock.nowNanos() < roundAtNanos) {
      return;
    }
    for (int i = demands.first(); i >= 0; i = demands.next(i)) {
      long group = demands.keyAt(i);
      demands.valueAt(i).isLocal = false;
      of(group).recordTtls(demands.valueAt(i).ttlsUntilNanos > clock.nowNanos());
      if (of(group).hasWatches()) {
        wantedHere(group);
      } else if (demands.valueAt(i).untilNanos <= clock.nowNanos()) {
        knobs.reached(Knob.SCAN_RECORDING_MILLIS);
        of(group).stopRecording();
        demands.remove(group);
      }
    }
    if (demands.isEmpty()) {
      ring.clear();
    }
    roundAtNanos = demands.isEmpty() ? Long.MAX_VALUE : clock.nowNanos() + ROUND_NANOS;
  }

  /** When {@link #flush} must run at the latest. */
  public long nextDeadlineNanos() {
    return roundAtNanos;
  }

  /** Checks the read sets, and each history against its demand. Returns the number of cursors. */
  public int audit() {
    readSets.audit();
    int cursors = 0;
    for (int i = histories.first(); i >= 0; i = histories.next(i)) {
      cursors += histories.valueAt(i).audit();
      Check.that(
          histories.valueAt(i).isRecording() == demands.containsKey(histories.keyAt(i)),
          "a group records exactly while that is demanded");
    }
    Check.that(
        demands.isEmpty() || roundAtNanos <= clock.nowNanos() + ROUND_NANOS, "a round is due");
    return cursors;
  }
}

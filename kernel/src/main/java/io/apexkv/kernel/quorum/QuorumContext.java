package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import java.nio.ByteBuffer;

/** What the parts of a {@link QuorumNode} share. */
final class QuorumContext {
  /** A server that has not answered for so many election timeouts is overdue. */
  static final int OVERDUE_TIMEOUTS = 4;

  /** But a call must have time left to ask others. */
  private static final long MOST_OVERDUE_NANOS = 1_000_000_000L;

  final Config config;
  final LocalLog log;
  final Registers registers;
  final Ahead ahead;
  final StampClock clock;
  final RowWriter out;
  final TraceQueue traces;

  /** Holds any one operation, for a moment. */
  final ByteBuffer scratch;

  final long timeoutNanos;
  final long overdueNanos;
  final long patienceNanos;

  /** By id: the keyspaces that have copies, as this server's map shows them. */
  final LongMap<PreferenceLists> keyspaces = new LongMap<>();

  ClusterMap map = ClusterMap.UNKNOWN;
  long nowNanos;
  long wallMillis;

  private long lastId;

  QuorumContext(
      Config config,
      LocalLog log,
      Engine empty,
      Outbox outbox,
      TraceQueue traces,
      ByteBuffer scratch) {
    this.config = config;
    this.log = log;
    this.traces = traces;
    this.scratch = scratch;
    clock = new StampClock(config.node());
    registers = new Registers(empty, this::see);
    ahead = new Ahead(registers.engine());
    out = new RowWriter(config, outbox);
    timeoutNanos = config.timing().electionTimeoutNanos();
    overdueNanos = Math.min(OVERDUE_TIMEOUTS * timeoutNanos, MOST_OVERDUE_NANOS);
    patienceNanos = config.timing().patienceNanos();
  }

  void booted(long bootCounter) {
    clock.booted(bootCounter);
    out.numbers.booted(bootCounter);
    lastId = bootCounter << 40;
  }

  /** The clock that stamps go by. It is the wall clock, unless clocks were set back. */
  long stampMillis() {
    return map.keyspaces().stampMillis(wallMillis);
  }

  /** This server has seen a stamp with this time. */
  void see(long time) {
    clock.see(time, stampMillis());
  }

  /** A number for a question to other servers, which no earlier one had. */
  long nextId() {
    return ++lastId;
  }

  /** A keyspace's shelf, if this server serves it in the epoch of its map; else null. */
  @Nullable
  Shelf served(PreferenceLists lists) {
    Shelf shelf = log.isReady() ? registers.shelf(lists.keyspace.id()) : null;
    return shelf != null && shelf.note.epoch() == lists.keyspace.epoch() ? shelf : null;
  }

  /** Whether bytes from a peer begin with a whole operation, which ends before an offset. */
  boolean isWhole(ByteBuffer buffer, int op, int end) {
    return RegisterOp.isWhole(buffer, op, end - op, config.limits().maxValueBytes());
  }
}

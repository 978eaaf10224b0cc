package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.quorum.storage.LocalLog;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.Registers;
import io.apexkv.kernel.quorum.storage.Stamp;
import io.apexkv.kernel.quorum.storage.StoredKey;
import io.apexkv.kernel.ring.CopyMoves;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySchema;
import io.apexkv.kernel.store.MemoryDemand;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.Operation;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * All that one server does for the quorum keyspaces. This class only joins the parts, and orders
 * their flush. It exists from the cluster's first keyspace on.
 */
public final class QuorumNode {
  /** A server reports so many times in an election timeout. */
  private static final int REPORTS_IN_TIMEOUT = 3;

  private final Config config;
  private final KernelClock clock;
  private final ByteBuffer scratch;
  private final PlacementView copyMap = new PlacementView();
  private final StampClock stamps;
  private final Registers registers;
  private final TombstoneAdmission tombstones;
  private final RowWriter out;
  private final Neighbours neighbours;
  private final Coordinator coordinator;
  private final QuorumScanCoordinator scans;
  private final Handoff handoff;
  private final Comparison comparison;
  private final AntiEntropy antiEntropy;
  private final Cleaner cleaner;
  private final Inventory inventory;
  private final LeafRepair leafRepair;
  private final CopyMoves moves = new CopyMoves();

  private final DroppedKeyspaceNames droppedNames = new DroppedKeyspaceNames();

  private long mapVersion;
  private long keptMapVersion;
  private long tickAtNanos;
  private long reportAtNanos;

  /** Whether a server may have come or gone since the last flush. */
  private boolean hasNews;

  /** As of the last tick. */
  private boolean hasLostKeyspace;

  private boolean hasReplayed;

  /**
   * A node whose registers are empty.
   *
   * @param engine makes an empty one, which takes values that are {@link RegisterOp#ORIGIN_BYTES}
   *     longer than a client's
   * @param kept where operations wait for their quorum
   * @param scratch holds the largest client frame; others use it between the calls of this node
   */
  public QuorumNode(
      Config config,
      KernelClock clock,
      LocalLog log,
      Function<KeySchema, Engine> engine,
      Outbox outbox,
      TraceQueue traces,
      KeptFrames kept,
      ByteBuffer scratch) {
    this.config = config;
    this.clock = clock;
    this.scratch = scratch;
    stamps =
        new StampClock(
            config.node(), () -> copyMap.map().keyspaces().stampMillis(clock.wallMillis()));
    registers = new Registers(engine, stamps::see, log::isReady);
    tombstones = new TombstoneAdmission(config.limits(), log, registers);
    out = new RowWriter(config, outbox);
    neighbours = new Neighbours(config, clock, stamps, copyMap, out);
    CallPlan plan = new CallPlan(config.timing(), clock, stamps, neighbours, out);
    Function<Copies.AnswerSink, Copies> copies =
        own -> new Copies(config, stamps, copyMap, log, tombstones, registers, out, scratch, own);
    coordinator =
        new Coordinator(config, clock, stamps, copyMap, out, scratch, kept, plan, log, copies);
    Function<KeyListResponder.AnswerSink, KeyListResponder> lister =
        own -> new KeyListResponder(config, clock, copyMap, registers, out, scratch, own);
    scans = new QuorumScanCoordinator(config, clock, copyMap, out, coordinator, lister);
    handoff = new Handoff(traces, copyMap, log, registers, scratch, coordinator, config.knobs());
    comparison = new Comparison(config.limits(), registers, out, config.knobs());
    Pull pull = new Pull(config, clock, stamps, log, tombstones, registers, out, scratch);
    antiEntropy = new AntiEntropy(config, clock, traces, copyMap, log, registers, pull);
    cleaner = new Cleaner(config, clock, traces, copyMap, log, registers, scratch);
    leafRepair = new LeafRepair(config, copyMap, log, registers, neighbours, antiEntropy);
    inventory = new Inventory(config, clock, stamps, copyMap, log, registers, scratch, antiEntropy);
  }

  /** The log is read. Only then may anything but the log's methods be called. */
  public void booted(long bootCounter) {
    stamps.booted(bootCounter);
    out.booted(bootCounter);
    tickAtNanos = clock.nowNanos();
    reportAtNanos = clock.nowNanos();
  }

  // The local group's log.

  /** What snapshots save and load. */
  public Engine engine() {
    return registers.engine();
  }

  /** Brings an entry's key within reach. Has the result of {@link Engine#prefetch}. */
  public long prefetch(ByteBuffer buffer, int op) {
    return engine()
        .prefetch(
            buffer,
            RegisterOp.key(op),
            RegisterOp.keyLength(buffer, op),
            engine().needsOldValues());
  }

  /**
   * How much memory must be left for an operation. Tombstones free memory only when hints are
   * delivered and copies are equal, so what helps with that comes before new values.
   */
  public MemoryDemand.Kind growthKind(ByteBuffer buffer, int op) {
    boolean isTombstone = Stamp.isTombstone(RegisterOp.origin(buffer, op));
    return switch (RegisterOp.kind(buffer, op)) {
      case NOTE, REMOVE -> MemoryDemand.Kind.UPKEEP;
      case DELIVERY, REPAIR -> isTombstone ? MemoryDemand.Kind.UPKEEP : MemoryDemand.Kind.HELP;
      case WRITE ->
          !isTombstone
              ? MemoryDemand.Kind.VALUE
              : registers.mayHaveValue(buffer, op)
                  ? MemoryDemand.Kind.UPKEEP
                  : MemoryDemand.Kind.HELP;
      default -> MemoryDemand.Kind.VALUE;
    };
  }

  /** Applies an entry that is on disk. */
  public void apply(long index, ByteBuffer buffer, int op) {
    RegisterOp.Kind kind = RegisterOp.kind(buffer, op);
    coordinator.local().applied(index, kind, registers.apply(buffer, op));
    if (kind == RegisterOp.Kind.NOTE) {
      tickAtNanos = clock.nowNanos();
      reportAtNanos = clock.nowNanos();
    }
  }

  // After a loss of writes.

  public LeafRepair leafRepair() {
    return leafRepair;
  }

  /**
   * The log has lost writes. Until {@link #endRefill}, this server only takes from other copies.
   */
  public void beginRefill() {
    registers.setRefilling(true);
    coordinator.local().forgetWrites();
    reportAtNanos = clock.nowNanos();
  }

  /** Whether no keyspace could be served after a refill, so that it would only destroy. */
  public boolean isRefillInVain() {
    return copyMap.placed().size() > 0
        && areAll(Integer.MAX_VALUE, PreferenceLists::isBeyondRefill);
  }

  /** Whether one up to an id will not be served after it. */
  public boolean isAnyBeyondRefill(int lastKeyspace) {
    return !areAll(lastKeyspace, lists -> !lists.isBeyondRefill());
  }

  /** Whether this server's files may have acknowledged writes that no refill restores. */
  public boolean mayHaveLastCopies() {
    return !areAll(
        Integer.MAX_VALUE, lists -> !lists.isBeyondRefill() && !antiEntropy.hasLostSource(lists));
  }

  /** Whether enough other copies answer, in all keyspaces up to an id that have so many. */
  public boolean canRefill(int lastKeyspace) {
    return areAll(lastKeyspace, lists -> lists.isBeyondRefill() || antiEntropy.canRefill(lists));
  }

  /** The registers will be emptied. Keyspaces with higher ids came after the loss. */
  public void willBeEmptied(int lastKeyspace) {
    inventory.setLostUpTo(lastKeyspace);
  }

  /** Whether it has taken all from enough copies in the present epochs, or noted that it can't. */
  public boolean isRefilled(int lastKeyspace) {
    return areAll(
        lastKeyspace,
        lists -> lists.isBeyondRefill() ? isLost(lists) : antiEntropy.isRefilled(lists));
  }

  /** Whether a keyspace waits for an operator, because its copies here are lost for good. */
  public boolean hasLostKeyspace() {
    return hasLostKeyspace;
  }

  /** Whether the map and the local log are replayed, so that earlier boots' losses are known. */
  public boolean hasReplayed() {
    return hasReplayed;
  }

  private void findLostKeyspaces() {
    hasReplayed |= mapVersion > 0 && registers.isReady();
    hasLostKeyspace = false;
    LongMap<PreferenceLists> all = copyMap.placed();
    for (int i = all.first(); i >= 0; i = all.next(i)) {
      hasLostKeyspace |= isLost(all.valueAt(i));
    }
  }

  private boolean isLost(PreferenceLists lists) {
    return registers.note(lists.keyspace.id()).isLost();
  }

  private boolean areAll(int lastKeyspace, Predicate<PreferenceLists> test) {
    LongMap<PreferenceLists> all = copyMap.placed();
    for (int i = all.first(); i >= 0; i = all.next(i)) {
      if (all.keyAt(i) <= lastKeyspace && !test.test(all.valueAt(i))) {
        return false;
      }
    }
    return true;
  }

  public void endRefill() {
    registers.setRefilling(false);
    inventory.setLostUpTo(0);
    findLostKeyspaces();
    reportAtNanos = clock.nowNanos();
  }

  // Clients.

  /**
   * Begins a client's GET, PUT or DEL.
   *
   * @param connection the requests of one connection and key take effect in their order
   * @param request parsed from the frame; its key has at most {@code KeyspaceFrames.MAX_KEY_BYTES}
   * @return null, and the listener will hear the result; or else the whole message of an error
   */
  public @Nullable String begin(
      Keyspace keyspace,
      long connection,
      Operation request,
      boolean needsValue,
      ByteBuffer frame,
      CallListener listener,
      int cookie) {
    boolean isRead = request.code() == ClientCommand.GET;
    if (!copyMap.placed().containsKey(keyspace.id())) {
      return CallErrors.unplaced(keyspace, copyMap.map().keyspaces());
    }
    if (!isRead && neighbours.isOwnClockWrong()) {
      return CallErrors.WRONG_CLOCK;
    }
    ByteBuffer op = scratch;
    int key = RegisterOp.key(0);
    int keyLength = StoredKey.PREFIX_BYTES + request.keyLength();
    int leaf = Keyspace.leafOf(frame, request.keyOffset(), request.keyLength());
    RegisterOp.putKind(op, 0, isRead ? RegisterOp.Kind.READ : RegisterOp.Kind.WRITE, 0);
    RegisterOp.putLengths(op, 0, keyLength, request.valueLength());
    StoredKey.putPrefix(op, key, keyspace.id(), StoredKey.COPY, leaf);
    Bytes.copy(frame, request.keyOffset(), op, key + StoredKey.PREFIX_BYTES, request.keyLength());
    if (request.code() == ClientCommand.PUT) {
      Bytes.copy(
          frame, request.valueOffset(), op, RegisterOp.headBytes(op, 0), request.valueLength());
    }
    if (isRead) {
      RegisterOp.putStamp(op, 0, needsValue ? 0 : RegisterOp.STAMP_ONLY, Stamp.ABSENT);
    } else {
      long time = stamps.next();
      RegisterOp.putStamp(op, 0, time, stamps.origin(request.code() == ClientCommand.DEL));
    }
    long hash = registers.hash(op, 0);
    if (isRead) {
      registers.ahead().add(hash);
    }
    long lane = (hash + Mix.mix64(connection)) | 1;
    return coordinator.begin(listener, cookie, lane) ? null : CallErrors.NO_ROOM;
  }

  /**
   * Begins a page of a client's SCAN.
   *
   * @return null, and the listener will hear the result; or else the whole message of an error
   */
  public @Nullable String scan(
      Keyspace keyspace, ScanRange range, ScanPageListener listener, int cookie) {
    if (!copyMap.placed().containsKey(keyspace.id())) {
      return CallErrors.unplaced(keyspace, copyMap.map().keyspaces());
    }
    scans.begin(keyspace.id(), range, listener, cookie);
    return null;
  }

  /** The answer to GET_KEYSPACES. */
  public KeyspaceReport report() {
    return report(inventory.holdings(true), neighbours.clocks());
  }

  private KeyspaceReport report(List<Holding> holdings, List<KeyspaceReport.Clock> clocks) {
    return new KeyspaceReport(
        clock.wallMillis(),
        stamps.last(),
        holdings,
        coordinator.counts(),
        clocks,
        inventory.lead(),
        copyMap.map().keyspaces().droppedNames().isEmpty() ? 0 : keptMapVersion);
  }

  // Other servers.

  /** Takes a frame of one of the kinds that are for quorum keyspaces; false if it is malformed. */
  public boolean accept(int peer, ByteBuffer buffer, int offset, int length) {
    int body = offset + PeerFrame.HEADER_BYTES;
    int end = offset + length;
    FrameDeduplicator numbers = out.numbers;
    long number = PeerFrame.term(buffer, offset);
    return switch (PeerFrame.kind(buffer, offset)) {
      case PeerFrame.ASK ->
          !numbers.isNew(peer, number) || coordinator.local().accept(peer, buffer, body, end);
      case PeerFrame.ASK_ANSWER ->
          !numbers.isNew(peer, number) || coordinator.accept(peer, number > 0, buffer, body, end);
      case PeerFrame.COMPARE -> comparison.accept(peer, buffer, body, end);
      case PeerFrame.COMPARE_ANSWER -> antiEntropy.accept(peer, buffer, body, end);
      case PeerFrame.LIST -> scans.acceptRequest(peer, buffer.slice(body, end - body));
      case PeerFrame.LIST_ANSWER -> scans.acceptAnswer(peer, buffer.slice(body, end - body));
      default -> {
        hasNews = true;
        yield neighbours.accept(peer, buffer, body, end);
      }
    };
  }

  public void peerDown(int peer) {
    neighbours.peerDown(peer);
    out.numbers.peerDown(peer);
    tickAtNanos = clock.nowNanos();
  }

  // The leader of group 0.

  /** The map with the next step of each keyspace's move, and of its forgetting. */
  public ClusterMap plan(ClusterMap map, Liveness.Seen seen) {
    moves.time(clock.nowNanos());
    KeyspaceTable table = TimestampOffset.next(map, neighbours::reportOf);
    if (!table.droppedNames().isEmpty() && droppedNames.areFree(map, neighbours::reportOf)) {
      table = table.withDroppedNames(List.of());
    }
    for (Keyspace keyspace : map.keyspaces().rows()) {
      if (table.droppedNames().contains(keyspace.name())) {
        continue; // it has no copies yet
      }
      Keyspace moved = moves.next(map, keyspace, seen, neighbours::reportOf);
      Check.that(
          !keyspace.isPlaced()
              || moved.copies().equals(keyspace.copies())
              || moved.copies().equals(keyspace.next()),
          "only the copies that a move has filled replace the old ones");
      table = table.with(moved.with(Forgetting.next(map, moved, neighbours::reportOf)));
    }
    return map.with(table);
  }

  /** Whether a server may keep hints, or take some. */
  public boolean mayHaveHints(int server) {
    return PendingHints.mayHaveHints(copyMap.map(), neighbours.reportOf(server));
  }

  /** Whether a write may depend on the hints of servers that are away. */
  public boolean mayNeedAbsentHints() {
    return PendingHints.mayNeedAbsent(copyMap.map(), neighbours::reportOf);
  }

  // The flush.

  /**
   * Acts on all that has happened. Entries were applied, and the log is not staged yet.
   *
   * @param keptVersion of the map that this server has also after a crash
   */
  public void flush(ClusterMap map, long version, long keptVersion) {
    keptMapVersion = keptVersion;
    if (version != mapVersion) {
      mapVersion = version;
      follow(map);
      tickAtNanos = clock.nowNanos();
    }
    if (clock.nowNanos() >= tickAtNanos) {
      tick();
    } else if (hasNews) {
      findReachable();
    }
    tombstones.flush();
    comparison.flush();
    antiEntropy.flush();
    cleaner.flush();
    scans.flush();
    registers.ahead().touch();
    coordinator.flush();
    if (handoff.flush()) {
      coordinator.flush();
    }
  }

  private void follow(ClusterMap map) {
    droppedNames.follow(map.keyspaces(), mapVersion);
    copyMap.follow(map, config.node(), clock.nowNanos(), antiEntropy::replace);
  }

  private void tick() {
    boolean isIdle = copyMap.map().keyspaces().isIdle();
    tickAtNanos =
        clock.nowNanos()
            + (isIdle ? config.timing().electionTimeoutNanos() : config.timing().heartbeatNanos());
    inventory.note(mapVersion);
    findLostKeyspaces();
    stamps.see(inventory.newestTime()); // it may have been too far ahead when it was stored
    if (clock.nowNanos() >= reportAtNanos && !isIdle) {
      reportAtNanos =
          clock.nowNanos() + config.timing().electionTimeoutNanos() / REPORTS_IN_TIMEOUT;
      neighbours.tell(report(inventory.holdings(false), List.of()));
    }
    findReachable();
    coordinator.touchAll();
    scans.tick();
    handoff.tick();
    antiEntropy.tick();
    cleaner.tick();
  }

  private void findReachable() {
    hasNews = false;
    LongMap<PreferenceLists> all = copyMap.placed();
    for (int i = all.first(); i >= 0; i = all.next(i)) {
      PreferenceLists lists = all.valueAt(i);
      long reachable = neighbours.reachable(lists);
      if (reachable != lists.reachable) {
        lists.reachable = reachable;
        lists.reachableSinceNanos = clock.nowNanos();
      }
    }
  }

  /** When {@link #flush} must run at the latest. */
  public long nextDeadlineNanos() {
    if (coordinator.hasMore() || scans.hasMore()) {
      return clock.nowNanos();
    }
    return Math.min(tickAtNanos, cleaner.nextDeadlineNanos());
  }

  /** Checks the registers, the calls, and what is derived from the map. */
  public void audit() {
    registers.audit();
    coordinator.audit();
    antiEntropy.audit();
    scans.audit();
    for (Keyspace keyspace : copyMap.map().keyspaces().rows()) {
      if (keyspace.isPlaced()) {
        Objects.requireNonNull(copyMap.placed().get(keyspace.id())).audit(keyspace);
      }
    }
  }
}

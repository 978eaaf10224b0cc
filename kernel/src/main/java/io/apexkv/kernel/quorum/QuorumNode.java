package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Bytes;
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
import io.apexkv.kernel.ring.CopyMoves;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.Operation;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * All that one server does for the quorum keyspaces. This class only joins the parts, and orders
 * their flush. It exists from the cluster's first keyspace on.
 */
public final class QuorumNode {
  /** A server reports so many times in an election timeout. */
  private static final int REPORTS_IN_TIMEOUT = 3;

  private final QuorumContext context;
  private final Neighbours neighbours;
  private final Coordinator coordinator;
  private final QuorumScans scans;
  private final Handoff handoff;
  private final Comparison comparison;
  private final AntiEntropy antiEntropy;
  private final Cleaner cleaner;
  private final Inventory inventory;
  private final CopyMoves moves = new CopyMoves();

  private final DroppedNames droppedNames = new DroppedNames();

  private long mapVersion;
  private long keptMapVersion;
  private long tickAtNanos;
  private long reportAtNanos;

  /** Whether a server may have come or gone since the last flush. */
  private boolean hasNews;

  /**
   * A node whose registers are empty.
   *
   * @param engine empty; it takes values that are {@link RegisterOp#ORIGIN_BYTES} longer than a
   *     client's
   * @param kept where operations wait for their quorum
   * @param scratch holds the largest client frame; others use it between the calls of this node
   */
  public QuorumNode(
      Config config,
      LocalLog log,
      Engine engine,
      Outbox outbox,
      TraceQueue traces,
      KeptFrames kept,
      ByteBuffer scratch) {
    context = new QuorumContext(config, log, engine, outbox, traces, scratch);
    neighbours = new Neighbours(context);
    coordinator = new Coordinator(context, neighbours, kept);
    scans = new QuorumScans(context, coordinator);
    handoff = new Handoff(context, coordinator);
    comparison = new Comparison(context);
    antiEntropy = new AntiEntropy(context);
    cleaner = new Cleaner(context);
    inventory = new Inventory(context, antiEntropy);
  }

  /** The log is read. Only then may anything but {@link #time} and the log's methods be called. */
  public void booted(long bootCounter) {
    context.booted(bootCounter);
    tickAtNanos = context.nowNanos;
    reportAtNanos = context.nowNanos;
  }

  /** Sets the time of what follows. */
  public void time(long nowNanos, long wallMillis) {
    context.nowNanos = nowNanos;
    context.wallMillis = wallMillis;
  }

  // The local group's log.

  /** What snapshots save and load. */
  public Engine engine() {
    return context.registers.engine();
  }

  /** Whether there is memory to apply an entry now. */
  public boolean hasRoom(ByteBuffer buffer, int op) {
    return context.registers.hasRoom(buffer, op);
  }

  /** Whether an entry, applied now, would remove an item or replace one of the same size. */
  public boolean needsNoRoom(ByteBuffer buffer, int op) {
    return context.registers.needsNoRoom(buffer, op);
  }

  /** See {@link ReserveUse}. */
  public int reserveParts(ByteBuffer buffer, int op) {
    boolean isTombstone = Stamp.isTombstone(RegisterOp.origin(buffer, op));
    return ReserveUse.parts(
        RegisterOp.kind(buffer, op), isTombstone, context.registers.hasValue(buffer, op));
  }

  /** Applies an entry that is on disk, and that {@link #hasRoom}. */
  public void apply(long index, ByteBuffer buffer, int op) {
    RegisterOp.Kind kind = RegisterOp.kind(buffer, op);
    coordinator.local().applied(index, kind, context.registers.apply(buffer, op));
    if (kind == RegisterOp.Kind.NOTE) {
      tickAtNanos = context.nowNanos;
      reportAtNanos = context.nowNanos;
    }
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
      ByteBuffer frame,
      CallListener listener,
      int cookie) {
    boolean isRead = request.code() == ClientCommand.GET;
    if (!context.keyspaces.containsKey(keyspace.id())) {
      return CallErrors.unplaced(keyspace, context.map.keyspaces());
    }
    if (!isRead && neighbours.isOwnClockWrong()) {
      return CallErrors.WRONG_CLOCK;
    }
    ByteBuffer op = context.scratch;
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
    if (!isRead) {
      long time = context.clock.next(context.stampMillis());
      RegisterOp.putStamp(op, 0, time, context.clock.origin(request.code() == ClientCommand.DEL));
    }
    long hash = context.registers.hash(op, 0);
    if (isRead) {
      context.ahead.add(hash);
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
      Keyspace keyspace, ScanRange range, PageListener listener, int cookie) {
    return context.keyspaces.containsKey(keyspace.id())
        ? scans.begin(keyspace.id(), range, listener, cookie)
        : CallErrors.unplaced(keyspace, context.map.keyspaces());
  }

  /** The answer to GET_KEYSPACES. */
  public KeyspaceReport report() {
    return report(inventory.holdings(true), neighbours.clocks(), true);
  }

  private KeyspaceReport report(
      List<Holding> holdings, List<KeyspaceReport.Clock> clocks, boolean withLead) {
    return new KeyspaceReport(
        context.wallMillis,
        context.clock.last(),
        holdings,
        coordinator.counts(),
        clocks,
        withLead ? inventory.lead() : KeyspaceReport.Lead.NONE,
        context.map.keyspaces().droppedNames().isEmpty() ? 0 : keptMapVersion);
  }

  // Other servers.

  /** Takes a frame of one of the kinds that are for quorum keyspaces; false if it is malformed. */
  public boolean accept(int peer, ByteBuffer buffer, int offset, int length) {
    int body = offset + PeerFrame.HEADER_BYTES;
    int end = offset + length;
    FrameNumbers numbers = context.out.numbers;
    long number = PeerFrame.term(buffer, offset);
    return switch (PeerFrame.kind(buffer, offset)) {
      case PeerFrame.ASK ->
          !numbers.isNew(peer, number) || coordinator.local().accept(peer, buffer, body, end);
      case PeerFrame.ASK_ANSWER ->
          !numbers.isNew(peer, number) || coordinator.accept(peer, number > 0, buffer, body, end);
      case PeerFrame.COMPARE -> comparison.accept(peer, buffer, body, end);
      case PeerFrame.COMPARE_ANSWER -> antiEntropy.accept(peer, buffer, body, end);
      case PeerFrame.LIST -> scans.acceptQuestion(peer, buffer.slice(body, end - body));
      case PeerFrame.LIST_ANSWER -> scans.acceptAnswer(peer, buffer.slice(body, end - body));
      default -> {
        hasNews = true;
        yield neighbours.accept(peer, buffer, body, end);
      }
    };
  }

  public void peerDown(int peer) {
    neighbours.peerDown(peer);
    context.out.numbers.peerDown(peer);
    tickAtNanos = context.nowNanos;
  }

  // The leader of group 0.

  /** The map with the next step of each keyspace's move, and of its forgetting. */
  public ClusterMap plan(ClusterMap map, Liveness.Seen seen) {
    moves.time(context.nowNanos);
    KeyspaceTable table = StampLead.next(map, neighbours::reportOf);
    if (!table.droppedNames().isEmpty() && droppedNames.areFree(map, neighbours::reportOf)) {
      table = table.withDroppedNames(List.of());
    }
    for (Keyspace keyspace : map.keyspaces().rows()) {
      if (table.droppedNames().contains(keyspace.name())) {
        continue; // it has no copies yet
      }
      Keyspace moved = moves.next(map, keyspace, seen, neighbours::reportOf);
      table = table.with(moved.with(Forgetting.next(map, moved, neighbours::reportOf)));
    }
    return map.with(table);
  }

  /** Whether a server may keep hints, or take some. */
  public boolean mayHaveHints(int server) {
    KeyspaceReport report = neighbours.reportOf(server);
    for (Keyspace keyspace : context.map.keyspaces().rows()) {
      Holding holding = report == null ? null : report.holding(keyspace.id());
      if (keyspace.settings().isSloppy() && (holding == null || !holding.steps().isRetired())) {
        return true;
      }
    }
    return false;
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
      tickAtNanos = context.nowNanos;
    }
    if (context.nowNanos >= tickAtNanos) {
      tick();
    } else if (hasNews) {
      findReachable();
    }
    antiEntropy.flush();
    cleaner.flush();
    scans.flush();
    context.ahead.touch();
    coordinator.flush();
    if (handoff.flush()) {
      coordinator.flush();
    }
  }

  private void follow(ClusterMap map) {
    context.map = map;
    context.out.isNumbering = map.level() >= ClusterLevel.TWO;
    droppedNames.follow(map.keyspaces(), mapVersion);
    for (long id : context.keyspaces.keysAscending()) {
      if (map.keyspaces().find((int) id) == null) {
        context.keyspaces.remove(id);
        antiEntropy.replace((int) id, null);
      }
    }
    for (Keyspace keyspace : map.keyspaces().rows()) {
      PreferenceLists known = context.keyspaces.get(keyspace.id());
      if (keyspace.isPlaced() && (known == null || !known.areOf(keyspace, map.servers()))) {
        PreferenceLists lists = new PreferenceLists(keyspace, map.servers(), context.config.node());
        lists.reachableSinceNanos = context.nowNanos;
        context.keyspaces.put(keyspace.id(), lists);
        antiEntropy.replace(keyspace.id(), lists);
      }
    }
  }

  private void tick() {
    boolean isIdle = context.map.keyspaces().isIdle();
    tickAtNanos =
        context.nowNanos
            + (isIdle ? context.timeoutNanos : context.config.timing().heartbeatNanos());
    inventory.note(mapVersion);
    context.see(inventory.newestTime()); // it may have been too far ahead when it was stored
    if (context.nowNanos >= reportAtNanos && !isIdle) {
      reportAtNanos = context.nowNanos + context.timeoutNanos / REPORTS_IN_TIMEOUT;
      boolean withLead = context.map.level() >= ClusterLevel.TWO;
      neighbours.tell(report(inventory.holdings(false), List.of(), withLead));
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
    LongMap<PreferenceLists> all = context.keyspaces;
    for (int i = all.first(); i >= 0; i = all.next(i)) {
      PreferenceLists lists = all.valueAt(i);
      long reachable = neighbours.reachable(lists);
      if (reachable != lists.reachable) {
        lists.reachable = reachable;
        lists.reachableSinceNanos = context.nowNanos;
      }
    }
  }

  /** When {@link #flush} must run at the latest. */
  public long nextDeadlineNanos() {
    if (coordinator.hasMore() || scans.hasMore()) {
      return context.nowNanos;
    }
    return Math.min(tickAtNanos, cleaner.nextDeadlineNanos());
  }
}

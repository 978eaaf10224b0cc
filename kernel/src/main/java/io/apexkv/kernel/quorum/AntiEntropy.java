package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.quorum.storage.LocalLog;
import io.apexkv.kernel.quorum.storage.Registers;
import io.apexkv.kernel.quorum.storage.Shelf;
import io.apexkv.kernel.quorum.storage.StoredKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Keeps this server's copies up to date: it decides from whom to {@link Pull}, and when. A
 * <i>source</i> is a server that has an old copy of a partition which this one holds or gets.
 *
 * <p>It pulls from a source when that is back, when a move or {@link Forgetting} waits for it, and
 * else every 64 election timeouts. A pull that finds writes missing is soon followed by another.
 */
final class AntiEntropy {
  private static final int PERIOD_TIMEOUTS = 64;

  /** The pause after a pull that had no room for all writes. */
  private static final int FULL_TIMEOUTS = 8;

  /** What this server has taken from another one, in one epoch of a keyspace. */
  private static final class Source {
    final PreferenceLists lists;
    final int server;
    final long partitions;
    long dueNanos;

    /** The time that it had closed when the last complete pull began; -1 if there was none. */
    long closed = -1;

    /** Like {@link #closed}, but the pull may have omitted tombstones. */
    long valuesClosed = -1;

    /** Its damaged leaves in the last pull that took all its writes; null if there was none. */
    @Nullable BitSet damaged;

    /** The partitions that may lack some of its writes. */
    long stale;

    /** Whether the last pull found this server's memory full. */
    boolean foundNoRoom;

    /** The earliest next pull, if a step waits for one. */
    long pausedUntilNanos;

    Source(PreferenceLists lists, int server, long partitions, long nowNanos) {
      this.lists = lists;
      this.server = server;
      this.partitions = partitions;
      stale = partitions;
      dueNanos = nowNanos;
      pausedUntilNanos = nowNanos;
    }

    boolean isReachable() {
      return (lists.reachable & lists.setOf(server)) != 0;
    }
  }

  private final Config config;
  private final KernelClock clock;
  private final TraceQueue traces;
  private final PlacementView copyMap;
  private final LocalLog log;
  private final Registers registers;
  private final Pull pull;
  private final List<Source> sources = new ArrayList<>();
  private final TreeMap<Integer, List<Source>> sourcesByKeyspace = new TreeMap<>();
  private @Nullable Source current;

  AntiEntropy(
      Config config,
      KernelClock clock,
      TraceQueue traces,
      PlacementView copyMap,
      LocalLog log,
      Registers registers,
      Pull pull) {
    this.config = config;
    this.clock = clock;
    this.traces = traces;
    this.copyMap = copyMap;
    this.log = log;
    this.registers = registers;
    this.pull = pull;
  }

  /** A keyspace has other lists; null if it is gone. */
  void replace(int keyspace, @Nullable PreferenceLists lists) {
    sources.removeIf(source -> source.lists.keyspace.id() == keyspace);
    sourcesByKeyspace.remove(keyspace);
    if (current != null && current.lists.keyspace.id() == keyspace) {
      current = null;
    }
    if (lists == null) {
      return;
    }
    Set<Integer> servers = new TreeSet<>();
    lists.keyspace.copies().forEach(servers::addAll);
    for (int server : servers) {
      long shared = lists.held & lists.keyspace.partitionsHeldBy(server);
      if (shared != 0 && server != config.node()) {
        sources.add(new Source(lists, server, shared, clock.nowNanos()));
        sourcesByKeyspace.computeIfAbsent(keyspace, _ -> new ArrayList<>()).add(sources.getLast());
      }
    }
  }

  private List<Source> sourcesOf(PreferenceLists lists) {
    return sourcesByKeyspace.getOrDefault(lists.keyspace.id(), List.of());
  }

  /** Notes who is away, and begins the pull that has been due longest. */
  void tick() {
    Source first = null;
    for (Source source : sources) {
      Shelf shelf = registers.served(source.lists.keyspace);
      if (shelf == null || !source.isReachable()) {
        source.stale = source.partitions;
        source.dueNanos = Math.min(source.dueNanos, clock.nowNanos());
        continue;
      }
      if (source.closed < shelf.note().horizons().closed()) {
        source.dueNanos = Math.min(source.dueNanos, source.pausedUntilNanos);
      }
      first = first == null || source.dueNanos < first.dueNanos ? source : first;
    }
    if (current == null && first != null && first.dueNanos <= clock.nowNanos()) {
      current = first;
      pull.begin(first.lists, first.server, first.partitions);
    }
  }

  /** Takes COMPARE_ANSWER; false if it is malformed. */
  boolean accept(int peer, ByteBuffer buffer, int body, int end) {
    Source source = current;
    Shelf shelf = source == null ? null : registers.served(source.lists.keyspace);
    return source == null
        || shelf == null
        || pull.accept(source.lists, shelf, peer, buffer, body, end);
  }

  void flush() {
    Source source = current;
    if (source == null) {
      return;
    }
    Shelf shelf = registers.served(source.lists.keyspace);
    Pull.State state = shelf == null ? Pull.State.FAILED : pull.goOn(source.lists, shelf);
    if (state == Pull.State.ASKED || state == Pull.State.STORING) {
      return;
    }
    current = null;
    boolean isDone = state == Pull.State.DONE;
    if (isDone && pull.closed() >= 0) {
      source.damaged = pull.damagedAtPeer();
      long closed = source.damaged.isEmpty() ? pull.closed() : -1;
      source.valuesClosed = Math.max(source.valuesClosed, closed);
      source.closed = Math.max(source.closed, Math.min(closed, pull.oldestOmitted() - 1));
    }
    source.foundNoRoom = pull.hasSkipped() && log.freeBytes() < config.memory().chunkBytes();
    source.stale = pull.stalePartitions() | (isDone ? 0 : source.stale);
    int pauseTimeouts = source.foundNoRoom ? FULL_TIMEOUTS : 1;
    source.pausedUntilNanos =
        clock.nowNanos() + pauseTimeouts * config.timing().electionTimeoutNanos();
    int timeouts = isDone && source.stale == 0 ? PERIOD_TIMEOUTS : pauseTimeouts;
    source.dueNanos = clock.nowNanos() + timeouts * config.timing().electionTimeoutNanos();
    if (isDone && pull.taken() > 0 && !pull.hasSkipped()) {
      traces.add(Trace.COPIES_REPAIRED, 0, source.lists.keyspace.id(), pull.taken());
    }
    tick();
  }

  /** How many of this server's copies of a keyspace may lack writes. */
  int differing(PreferenceLists lists) {
    long stale = 0;
    for (Source source : sourcesOf(lists)) {
      stale |= source.stale;
    }
    return Long.bitCount(stale);
  }

  /** Whether this server lacks writes of a keyspace because its memory is full. */
  boolean isFull(PreferenceLists lists) {
    for (Source source : sourcesOf(lists)) {
      if (source.foundNoRoom) {
        return true;
      }
    }
    return false;
  }

  /** The time, at most a closed one, up to which this server has pulled all sources' writes. */
  long caughtUp(PreferenceLists lists, long closed) {
    long time = closed;
    for (Source source : sourcesOf(lists)) {
      time = Math.min(time, source.closed);
    }
    return time;
  }

  /** Whether only omitted tombstones keep this server from being {@link #caughtUp}. */
  boolean lacksOnlyTombstones(PreferenceLists lists, long closed) {
    for (Source source : sourcesOf(lists)) {
      if (source.valuesClosed < closed) {
        return false;
      }
    }
    return caughtUp(lists, closed) < closed;
  }

  /**
   * Whether it has pulled each partition that comes to it from enough sources. It does not wait for
   * servers that were declared lost.
   */
  boolean isFilled(PreferenceLists lists) {
    int needed = QuorumRule.sourcesOfFill(lists.keyspace.settings());
    Check.that(meetsEachQuorum(lists, needed), "a new copy's sources meet each read and write");
    for (long left = lists.coming; left != 0; left &= left - 1) {
      int pulled = 0;
      int awaited = 0;
      for (Source source : sourcesOf(lists)) {
        if ((source.partitions & Long.lowestOneBit(left)) != 0) {
          pulled += source.closed >= 0 ? 1 : 0;
          awaited += source.closed < 0 && !isLost(source.server) ? 1 : 0;
        }
      }
      if (pulled < needed && awaited > 0) {
        return false;
      }
    }
    return true;
  }

  /** Whether enough sources answer to give this server back the writes that it has lost. */
  boolean canRefill(PreferenceLists lists) {
    return !isFull(lists) && areEnoughToRefill(lists, lists.held, Source::isReachable);
  }

  /** Whether a refill does without a source, because an operator has replaced that server. */
  boolean hasLostSource(PreferenceLists lists) {
    for (Source source : sourcesOf(lists)) {
      if (isLost(source.server)) {
        return true;
      }
    }
    return false;
  }

  /** Whether it has pulled from so many. */
  boolean isRefilled(PreferenceLists lists) {
    return areEnoughToRefill(lists, lists.held, source -> source.closed >= 0);
  }

  /** Whether it has pulled a leaf from so many sources on which the leaf was intact. */
  boolean isRefilled(PreferenceLists lists, int leaf) {
    return areEnoughToRefill(
        lists,
        1L << (leaf / StoredKey.LEAVES_OF_PARTITION),
        source -> source.damaged != null && !source.damaged.get(leaf));
  }

  /** Whether it has taken all writes of all reachable sources. */
  boolean hasPulledAll(PreferenceLists lists) {
    for (Source source : sourcesOf(lists)) {
      if (source.isReachable() && source.damaged == null) {
        return false;
      }
    }
    return true;
  }

  /**
   * As in a move, nobody waits for servers that were declared lost. But one source must be left.
   */
  private boolean areEnoughToRefill(
      PreferenceLists lists, long partitions, Predicate<Source> helps) {
    int needed = QuorumRule.sourcesOfRefill(lists.keyspace.settings());
    Check.that(meetsEachQuorum(lists, needed), "a refill's sources meet each read and write");
    for (long left = partitions & lists.held & ~lists.coming; left != 0; left &= left - 1) {
      int all = 0;
      int helping = 0;
      int awaited = 0;
      for (Source source : sourcesOf(lists)) {
        if ((source.partitions & Long.lowestOneBit(left)) != 0) {
          all++;
          helping += helps.test(source) ? 1 : 0;
          awaited += helps.test(source) || isLost(source.server) ? 0 : 1;
        }
      }
      if (helping < needed && (all < needed || helping == 0 || awaited > 0)) {
        return false;
      }
    }
    return true;
  }

  private boolean isLost(int server) {
    ServerRow row = copyMap.map().server(server);
    return row == null || row.state() == ServerRow.State.LOST;
  }

  private static boolean meetsEachQuorum(PreferenceLists lists, int servers) {
    KeyspaceSettings settings = lists.keyspace.settings();
    return servers + Math.min(settings.read(), settings.write()) > settings.copies();
  }

  void audit() {
    Check.that(current == null || sources.contains(current), "a pull ends with its epoch");
    for (Source source : sources) {
      Check.that(
          source.lists.equals(copyMap.placed().get(source.lists.keyspace.id()))
              && sourcesOf(source.lists).contains(source),
          "the sources are those of the present epoch");
      Check.that(source.closed <= source.valuesClosed, "a copy with all writes has all values");
    }
  }
}

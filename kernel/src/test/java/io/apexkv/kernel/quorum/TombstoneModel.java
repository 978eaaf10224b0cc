package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Horizons;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.quorum.storage.Note;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.RegisterOp.Kind;
import io.apexkv.kernel.quorum.storage.Registers;
import io.apexkv.kernel.quorum.storage.Stamp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * One key of a sloppy keyspace, with three copies and two stand-ins. Messages are lost, late and
 * repeated. Servers are away, have skewed clocks, and lag behind the map.
 *
 * <p>The rules are the real ones: {@link Note#refusal}, {@link Registers#isForgotten} and {@link
 * Forgetting#next}. The model stands for the parts that call them.
 */
final class TombstoneModel {

  /** A rule that is left out. */
  enum Flaw {
    NONE,
    /** Tombstones go when the grace time is over. */
    FORGETS_BY_AGE,
    /** A time is closed although a server has a hint. */
    NO_WAIT_FOR_HINTS,
    /** A time is forgotten although a copy has not compared since it was closed. */
    NO_WAIT_FOR_COMPARING,
    /** A server takes writes, hints and deliveries of any age. */
    TAKES_LATE_WRITES,
    /** A copy takes from another one what is older than the forgotten tombstones. */
    TAKES_LATE_COPIES,
    /** A full copy that has omitted a tombstone still takes an older value. */
    TAKES_VALUE_AFTER_OMITTING
  }

  /** How a run has ended. */
  enum Outcome {
    CORRECT,
    DELETED_KEY_RETURNED,
    WRITE_LOST,
    COPIES_DIFFER,
    HINT_NEVER_DELIVERED,
    TOMBSTONE_NEVER_FORGOTTEN
  }

  private static final int COPIES = 3;
  private static final int SERVERS = 5;
  private static final int EPOCH = 1;
  private static final int WRITES = 4;
  private static final int STORMY_STEPS = 1_500;
  private static final int MOST_CALM_STEPS = 10_000;
  private static final ClusterMap MAP = ClusterMap.ofFounders(Configs.members(SERVERS), 1);
  private static final KeyspaceSettings SETTINGS =
      new KeyspaceSettings("model", COPIES, 2, 2, true, KeyspaceSettings.MIN_GRACE_MILLIS);

  /** No two writes have the same time. */
  private record Write(long time, boolean isTombstone) {
    static final Write NONE = new Write(0, true);

    Write newer(Write other) {
      return other.time > time ? other : this;
    }
  }

  /** What a server does when a message reaches it. */
  private record Message(Server to, Runnable arrival) {}

  private static final class Server {
    final long skewMillis;
    boolean isAway;
    boolean isFull;
    Note note = new Note(EPOCH, Horizons.NONE, false, false, false);
    Write copy = Write.NONE;
    Write hint = Write.NONE;
    long drained;

    /** By copy: the time that it had closed when this server's last pull from it began. */
    final long[] pulled = new long[COPIES];

    /** Like {@link #pulled}, but the pull may have omitted a tombstone. */
    final long[] pulledValues = new long[COPIES];

    /** The last one that has reached the leader of group 0. */
    @Nullable KeyspaceReport report;

    Server(long skewMillis) {
      this.skewMillis = skewMillis;
    }

    boolean hasHint() {
      return !hint.equals(Write.NONE);
    }

    boolean hasTombstone() {
      return copy.isTombstone && !copy.equals(Write.NONE);
    }
  }

  private final SplittableRandom random;
  private final Flaw flaw;

  /** In the storm, only one in so many handoffs begins, and one in so many pulls. */
  private final int handoffOdds;

  private final int pullOdds;

  private final List<Server> servers = new ArrayList<>();
  private final List<Server> copies;
  private final List<Message> network = new ArrayList<>();

  /** Messages that arrive (again) at the end, when all tombstones are forgotten. */
  private final List<Message> stragglers = new ArrayList<>();

  /** What any copy has ever stored, and a late read repair may carry. */
  private final List<Write> stored = new ArrayList<>();

  private Keyspace row = new Keyspace(1, SETTINGS, EPOCH, List.of(), List.of(), Horizons.NONE);
  private long nowMillis = 1_000;
  private int writes;
  private Write newestAcknowledged = Write.NONE;
  private Write newestDeletion = Write.NONE;
  private boolean isCalm;

  TombstoneModel(long seed, Flaw flaw) {
    this.flaw = flaw;
    random = new SplittableRandom(seed);
    handoffOdds = random.nextBoolean() ? 1 : 100;
    pullOdds = random.nextBoolean() ? 1 : 100;
    for (int i = 0; i < SERVERS; i++) {
      servers.add(new Server(random.nextInt(-80, 80)));
    }
    copies = servers.subList(0, COPIES);
    copies.forEach(copy -> copy.isFull = random.nextInt(3) == 0);
  }

  /** A storm, and then a calm in which the copies must come to the right end. */
  Outcome run() {
    for (int i = 0; i < STORMY_STEPS; i++) {
      Server server = any(servers);
      server.isAway ^= random.nextInt(server.isAway ? 10 : 100) == 0;
      if (!server.isAway && random.nextInt(STORMY_STEPS) < WRITES) {
        write(server);
      }
      step(server);
    }
    isCalm = true;
    servers.forEach(server -> server.isAway = false);
    settle();
    network.addAll(stragglers);
    settle();
    return outcome();
  }

  boolean hasForgotten() {
    return row.horizons().forgotten() > 0;
  }

  private void settle() {
    for (int i = 0; i < MOST_CALM_STEPS && !isSettled(); i++) {
      step(any(servers));
    }
  }

  private boolean isSettled() {
    return network.isEmpty()
        && servers.stream().noneMatch(server -> server.hasHint() || server.hasTombstone())
        && copies.stream().allMatch(server -> server.copy.equals(copies.getFirst().copy));
  }

  private void step(Server server) {
    nowMillis++;
    if (server.isAway) {
      return;
    }
    switch (random.nextInt(6)) {
      case 0 -> note(server);
      case 1 -> report(server);
      case 2 -> lead();
      case 3 -> {
        if (isCalm || random.nextInt(handoffOdds) == 0) {
          handOff(server);
        }
        if (isCalm || random.nextInt(pullOdds) == 0) {
          pull(server, any(copies));
        }
      }
      default -> deliver();
    }
  }

  private <T> T any(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }

  private void send(Server to, Runnable arrival) {
    Message message = new Message(to, arrival);
    if (isCalm || random.nextInt(8) > 0) {
      network.add(message);
    }
    if (!isCalm && random.nextInt(16) == 0) {
      stragglers.add(message);
    }
  }

  private void deliver() {
    if (!network.isEmpty()) {
      Message message = network.remove(random.nextInt(network.size()));
      if (!message.to.isAway) {
        message.arrival.run();
      }
    }
  }

  /**
   * As the {@link Coordinator} does. Any copy may seem to be away, so any write may leave hints.
   */
  private void write(Server coordinator) {
    long time = Stamp.time(nowMillis + coordinator.skewMillis) + ++writes;
    Write write = new Write(time, random.nextBoolean());
    newestDeletion = write.isTombstone ? newestDeletion.newer(write) : newestDeletion;
    Runnable acknowledge = () -> newestAcknowledged = newestAcknowledged.newer(write);
    Set<Server> have = new HashSet<>();
    for (Server to : servers) {
      if (random.nextBoolean()) {
        ask(to, copies.contains(to) ? Kind.WRITE : Kind.HINT, write, have, acknowledge);
      }
    }
  }

  /** As the {@link Handoff} does. */
  private void handOff(Server standIn) {
    if (standIn.hasHint()) {
      Write hint = standIn.hint;
      Runnable remove = () -> standIn.hint = standIn.hint.equals(hint) ? Write.NONE : standIn.hint;
      Set<Server> have = new HashSet<>();
      copies.forEach(to -> ask(to, Kind.DELIVERY, hint, have, remove));
    }
  }

  /** Sends a write to one server of a call, which is {@code done} when W of them have it. */
  private void ask(Server to, Kind kind, Write write, Set<Server> have, Runnable done) {
    send(
        to,
        () -> {
          if (apply(to, kind, write) && have.add(to) && have.size() == SETTINGS.write()) {
            done.run();
          }
        });
  }

  /** As a {@link Pull} does. A late answer also stands for a late read repair. */
  private void pull(Server server, Server source) {
    if (copies.contains(server) && !source.isAway) {
      long closed = source.note.horizons().closed();
      Write write = source.copy;
      int index = copies.indexOf(source);
      long omitsUpTo = server.note.omitsUpTo();
      send(
          server,
          () -> {
            if (server.isFull && !isCalm && !write.isTombstone && random.nextBoolean()) {
              server.pulled[index] =
                  Math.max(server.pulled[index], Math.min(closed, write.time - 1));
              return; // no space for the value
            }
            boolean isBehind =
                omits(server, Kind.REPAIR, write)
                    && write.time > Math.max(omitsUpTo, server.note.horizons().forgotten());
            apply(server, Kind.REPAIR, write);
            server.pulledValues[index] = Math.max(server.pulledValues[index], closed);
            server.pulled[index] =
                Math.max(
                    server.pulled[index], isBehind ? Math.min(closed, write.time - 1) : closed);
          });
    }
  }

  /** As the {@link TombstoneAdmission} does. */
  private static boolean omits(Server server, Kind kind, Write write) {
    return server.isFull
        && write.isTombstone
        && server.copy.equals(Write.NONE)
        && (kind == Kind.WRITE || kind == Kind.REPAIR);
  }

  /** As the {@link Registers} do; false if the server refuses. */
  private boolean apply(Server server, Kind kind, Write write) {
    if (flaw != Flaw.TAKES_LATE_WRITES && server.note.refusal(kind, EPOCH, write.time) != null) {
      return false;
    }
    ByteBuffer op = ByteBuffer.allocate(RegisterOp.STAMP_BYTES);
    RegisterOp.putKind(op, 0, kind, EPOCH);
    RegisterOp.putStamp(op, 0, write.time, Stamp.origin(1, 0, write.isTombstone));
    boolean isExcluded =
        flaw != Flaw.TAKES_VALUE_AFTER_OMITTING
            && server.copy.equals(Write.NONE)
            && server.note.excludes(op, 0);
    if (isExcluded || omits(server, kind, write)) {
      return false;
    }
    if (kind == Kind.HINT) {
      server.hint = server.hint.newer(write);
    } else if (flaw == Flaw.TAKES_LATE_COPIES || !Registers.isForgotten(server.note, op, 0)) {
      server.copy = server.copy.newer(write);
      if (!stored.contains(write)) {
        stored.add(write);
      }
    }
    return true;
  }

  /** The server catches up with the map, and its {@link Cleaner} follows. */
  private void note(Server server) {
    long closed = row.horizons().closed();
    boolean hasAllValues =
        server.note.horizons().closed() == closed
            && (server.note.hasAllValues()
                || (Arrays.stream(server.pulledValues).allMatch(time -> time >= closed)
                    && Arrays.stream(server.pulled).anyMatch(time -> time < closed)));
    server.note = new Note(EPOCH, row.horizons(), false, false, hasAllValues);
    if (server.copy.isTombstone && server.copy.time <= server.note.horizons().forgotten()) {
      server.copy = Write.NONE;
    }
  }

  /** As the {@link Inventory} does. */
  private void report(Server server) {
    Horizons noted = server.note.horizons();
    int hints = server.hasHint() ? 1 : 0;
    if (hints == 0 || flaw == Flaw.NO_WAIT_FOR_HINTS) {
      server.drained = noted.sealed();
    }
    long caughtUp =
        !copies.contains(server) || flaw == Flaw.NO_WAIT_FOR_COMPARING
            ? noted.closed()
            : Arrays.stream(server.pulled).reduce(noted.closed(), Math::min);
    if (caughtUp == noted.closed() && server.note.hasAllValues()) {
      apply(server, Kind.REPAIR, any(stored)); // at the worst moment
    }
    var steps = new Holding.Steps(true, false, false, server.drained, caughtUp);
    long tombstone = server.copy.isTombstone ? server.copy.time : 0;
    var holding = new Holding(row.id(), EPOCH, steps, 0, 0, tombstone, hints, 0, List.of());
    long wallMillis = nowMillis + server.skewMillis;
    server.report =
        new KeyspaceReport(wallMillis, 0, List.of(holding), KeyspaceReport.Counts.NONE, List.of());
  }

  /** As the leader of group 0 does. */
  private void lead() {
    Horizons next = Forgetting.next(MAP, row, id -> servers.get(id - 1).report);
    long sealed = next.sealed();
    row = row.with(flaw == Flaw.FORGETS_BY_AGE ? new Horizons(sealed, sealed, sealed) : next);
  }

  private Outcome outcome() {
    Set<Write> ends = new HashSet<>();
    for (Server server : copies) {
      // A key without a value may be so because of any deletion, acknowledged or not.
      Write end = server.copy.isTombstone ? newestDeletion : server.copy;
      if (end.time < newestAcknowledged.time) {
        return newestAcknowledged.isTombstone ? Outcome.DELETED_KEY_RETURNED : Outcome.WRITE_LOST;
      }
      ends.add(end);
    }
    if (ends.size() > 1) {
      return Outcome.COPIES_DIFFER;
    }
    if (servers.stream().anyMatch(Server::hasHint)) {
      return Outcome.HINT_NEVER_DELIVERED;
    }
    return copies.stream().anyMatch(Server::hasTombstone)
        ? Outcome.TOMBSTONE_NEVER_FORGOTTEN
        : Outcome.CORRECT;
  }
}

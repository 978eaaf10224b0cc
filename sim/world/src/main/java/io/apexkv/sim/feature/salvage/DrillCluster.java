package io.apexkv.sim.feature.salvage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.state.Salvage;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.disk.SectorRange;
import io.apexkv.sim.feature.DrillPlans;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.CorruptionKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.SubjectFactory;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A small cluster with one partition, and the faults and operator's commands of a drill. */
final class DrillCluster {

  static final long ELECTION_NANOS = 100_000_000;

  private static final long TIMEOUT_NANOS = 1_000 * ELECTION_NANOS;

  /** The header of a row without a key, in which a table stores an index. */
  private static final Pattern INDEX_ROW = Pattern.compile("(?s)\\x80\\x00.{4}\\x00{16}");

  final World world;

  /** The ranges that the operator has tried to give up. */
  final List<KeySpan> givenUp = new ArrayList<>();

  private final Prng prng;

  /**
   * @param losesSnapshots whether the log is short, and the memtable has many keys or all
   */
  DrillCluster(Plan parent, SubjectFactory factory, Prng prng, boolean losesSnapshots) {
    this(parent, factory, prng, prng.chance(1, 4) ? 1 : 3, losesSnapshots);
  }

  DrillCluster(Plan parent, SubjectFactory factory, Prng prng, int nodes, boolean losesSnapshots) {
    this.prng = prng;
    Cluster cluster =
        DrillPlans.cluster(nodes, 1, ELECTION_NANOS)
            .with(
                new MemtableFlushPolicy(
                    MemtableFlushPolicy.Mode.ALWAYS,
                    (losesSnapshots ? 100 + prng.below(150) : 12 + prng.below(20)) << 10));
    if (losesSnapshots) {
      cluster = cluster.with(cluster.limits().but().keptLogBytes(256 << 10).build());
    }
    world = new World(DrillPlans.of(parent, prng.next(), cluster), factory);
    await("the start", world::hasIdentity);
  }

  void pause(long nanos) {
    world.runUntil(world.nowNanos() + nanos);
  }

  /** Polls a condition, which may itself advance the simulation. */
  void await(String what, BooleanSupplier isDone) {
    long deadlineNanos = world.nowNanos() + TIMEOUT_NANOS;
    while (!isDone.getAsBoolean()) {
      if (world.nowNanos() > deadlineNanos) {
        throw new Violation(SalvageFeature.NAME, what + " timed out");
      }
      pause(ELECTION_NANOS / 100);
    }
  }

  List<SimNode> running() {
    return IntStream.rangeClosed(1, world.size())
        .mapToObj(world::node)
        .filter(node -> node.bootId() != 0)
        .toList();
  }

  void startAll() {
    IntStream.rangeClosed(1, world.size()).forEach(world.operator()::start);
    await("a restart", () -> running().size() == world.size());
  }

  /** In each table of the running nodes, flips a bit in the first sector whose text matches. */
  void corrupt(Predicate<String> matches) {
    corruptAt(
        running(),
        payload -> {
          for (int at = 0; at < payload.length(); at += Sectors.PAYLOAD_BYTES) {
            if (matches.test(payload.substring(at, at + Sectors.PAYLOAD_BYTES))) {
              return at;
            }
          }
          return -1;
        });
  }

  /** Corrupts the index and Bloom filter that follow a text in a table. */
  void corruptFilterOf(String text) {
    corruptAt(running(), payload -> filterAfter(payload, text));
  }

  /**
   * Corrupts the first occurrence of a text in each table of one node, and optionally its Bloom
   * filter.
   */
  void corruptTablesOf(int node, String text, boolean losesFilters) {
    List<SimNode> victim = List.of(world.node(node));
    if (losesFilters) {
      corruptAt(victim, payload -> filterAfter(payload, text));
    }
    corruptAt(victim, payload -> payload.indexOf(text));
  }

  private static int filterAfter(String payload, String text) {
    Matcher index = INDEX_ROW.matcher(payload);
    return payload.contains(text) && index.find(payload.indexOf(text)) ? index.end() : -1;
  }

  private void corruptAt(List<SimNode> nodes, ToIntFunction<String> payloadOffset) {
    for (SimNode node : nodes) {
      for (FileId file : new TreeSet<>(subject(node).neededTables())) {
        String payload = payloadOf(node, file);
        long sector = Math.floorDiv(payloadOffset.applyAsInt(payload), Sectors.PAYLOAD_BYTES);
        if (sector >= 0) {
          SectorRange range =
              new SectorRange(file, sector * Sectors.SECTOR_BYTES, Sectors.SECTOR_BYTES);
          node.disk().damage().inject(CorruptionKind.FLIPPED, range, prng);
        }
      }
    }
  }

  private static String payloadOf(SimNode node, FileId file) {
    ByteBuffer sector = ByteBuffer.allocate(Sectors.SECTOR_BYTES);
    StringBuilder payload = new StringBuilder();
    for (long at = 0; at < node.disk().sizeBytes(file); at += sector.capacity()) {
      node.disk().read(file, at, sector, 0, sector.capacity());
      payload.append(new String(sector.array(), 0, Sectors.PAYLOAD_BYTES, ISO_8859_1));
    }
    return payload.toString();
  }

  void scrub() {
    running().forEach(node -> ask(node, ClientCommand.SCRUB, ByteBuffer.allocate(0), _ -> {}));
    pause(5 * ELECTION_NANOS);
  }

  /** Gives up the lost ranges of a group, as {@code apex salvage} does. False if there are none. */
  boolean salvage(long group) {
    int before = givenUp.size();
    for (SimNode node : running()) {
      if (group != Config.LOCAL_GROUP && !subject(node).replica(1).leads()) {
        continue;
      }
      List<KeySpan> spans = new ArrayList<>();
      ask(
          node,
          ClientCommand.GET_REPAIRS,
          ByteBuffer.allocate(0),
          report ->
              report.ranges().stream()
                  .filter(CorruptRange::isLost)
                  .forEach(range -> spans.add(new KeySpan(range.from(), range.to(), false))));
      if (!spans.isEmpty()) {
        givenUp.addAll(spans);
        ByteBuffer salvage = new Salvage(subject(node).replica(1).replica(), spans).encode();
        ByteBuffer payload = ByteBuffer.allocate(Long.BYTES + salvage.remaining());
        ask(node, ClientCommand.SALVAGE, payload.putLong(group).put(salvage).flip(), _ -> {});
      }
    }
    return givenUp.size() > before;
  }

  private void ask(SimNode node, int command, ByteBuffer payload, Consumer<RepairReport> onReport) {
    ask(node, command, payload, ClientAnswer.REPAIRS)
        .map(report -> Objects.requireNonNull(RepairReport.decode(report)))
        .ifPresent(onReport);
  }

  /** Returns the answer, positioned at its payload, if it has the expected code. */
  Optional<ByteBuffer> ask(SimNode node, int command, ByteBuffer payload, int expected) {
    return ask(node, command, 0, payload, expected);
  }

  Optional<ByteBuffer> ask(SimNode node, int command, int flags, ByteBuffer payload, int expected) {
    List<Optional<ByteBuffer>> answers = new ArrayList<>();
    new AdministratorLink(world)
        .withFlags(flags)
        .askOnce(node.id(), command, payload, answer -> answers.add(Optional.ofNullable(answer)));
    await("a command", () -> !answers.isEmpty());
    return answers
        .getFirst()
        .filter(answer -> ClientFrame.command(answer, 0) == expected)
        .map(answer -> answer.position(ClientFrame.HEADER_BYTES));
  }

  /** Whether no corruption is left, and all replicas have applied their logs to equal states. */
  boolean isHealthy() {
    Set<Long> digests = new TreeSet<>();
    for (SimNode node : running()) {
      ReplicaView view = subject(node).replica(1);
      if (!subject(node).openDamage().isEmpty()
          // Zeros in the unused end of a snapshot file are valid, so they stay.
          || node.disk().damage().files().stream()
              .anyMatch(file -> file.kind() != FileId.Kind.SNAPSHOT)
          || view.appliedIndex() < view.lastIndex()) {
        return false;
      }
      digests.add(view.stateDigest());
    }
    return digests.size() == 1;
  }

  private static Subject subject(SimNode node) {
    return Objects.requireNonNull(node.subject());
  }
}

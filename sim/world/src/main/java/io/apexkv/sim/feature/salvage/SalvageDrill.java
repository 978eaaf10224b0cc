package io.apexkv.sim.feature.salvage;

import static io.apexkv.sim.feature.salvage.DrillCluster.ELECTION_NANOS;
import static io.apexkv.sim.feature.salvage.DrillKeyspace.ABSENT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.sim.feature.salvage.DrillKeyspace.Kind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.SubjectFactory;
import io.apexkv.sim.world.Violation;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Corrupts all current copies of a key, and salvages while nodes crash. Older values remain in
 * older runs, and sometimes on a stale server.
 *
 * <p>A read returns an error or the last write. It may find a key absent only in a range that was
 * given up, and only if it was written before the corruption. A lost key never returns. In the end
 * all replicas are equal, and all keys are served.
 */
final class SalvageDrill {

  private static final int KEYS = 60;

  /** A value fills at least one whole sector. */
  private static final int VALUE_BYTES = 1_100;

  private final Prng prng;
  private final DrillCluster cluster;
  private final DrillKeyspace keyspace;

  /** The last value that was written or read, by key. */
  private final Map<String, String> model = new TreeMap<>();

  /** The writes with an unknown outcome. */
  private final Map<String, String> pending = new TreeMap<>();

  private final String victim;
  private long crashesLeft;
  private int lostKeys;

  /** Several blocks of values. A range that is far too wide must not excuse its losses. */
  private int maxLostKeys = KEYS / 3;

  SalvageDrill(Plan parent, SubjectFactory factory, Prng prng) {
    this.prng = prng;
    cluster = new DrillCluster(parent, factory, prng, /* losesSnapshots= */ false);
    keyspace = new DrillKeyspace(cluster, Kind.values()[(int) prng.below(Kind.values().length)]);
    victim = key(prng.below(KEYS));
    crashesLeft = prng.below(3);
  }

  /** Returns whether a key was lost. A restart may instead restore it from the log. */
  boolean run() {
    fill();
    corrupt();
    cluster.await("the salvage of a " + keyspace.kind + " keyspace", this::salvageRound);
    readAll();
    cluster.givenUp.clear();
    write(victim, value(victim, 4));
    cluster.running().forEach(SimNode::crash);
    cluster.startAll();
    readAll();
    cluster.await("the convergence", cluster::isHealthy);
    return lostKeys > 0;
  }

  private void fill() {
    for (int i = 0; i < KEYS; i++) {
      write(key(i), value(key(i), 1));
    }
    if (cluster.world.size() > 1 && keyspace.kind == Kind.QUORUM && prng.chance(3, 4)) {
      cluster.world.node(3).crash();
    }
    write(victim, value(victim, 2));
    for (int i = 0; i < KEYS * 2 / 3; i++) {
      String key = key(prng.below(2 * KEYS));
      if (!key.equals(victim)) {
        write(key, prng.chance(1, 8) ? ABSENT : value(key, 2));
      }
    }
    cluster.pause(2 * ELECTION_NANOS);
  }

  private void corrupt() {
    if (keyspace.kind == Kind.PLAIN && victim.hashCode() % 3 == 0) {
      cluster.corruptFilterOf(value(victim, 2));
      maxLostKeys = Integer.MAX_VALUE;
    }
    cluster.corrupt(value(victim, 2)::contains);
    if (keyspace.kind == Kind.HISTORY) {
      // Heads, changes, values or lease members.
      String area =
          ISO_8859_1.decode(RevisionKeys.prefix()).toString() + (char) (1 + prng.below(4));
      cluster.corrupt(sector -> sector.contains(area));
      maxLostKeys = Integer.MAX_VALUE;
    }
    if (keyspace.kind == Kind.QUORUM && prng.chance(1, 2)) {
      // The secondary index, whose entries have no values.
      cluster.corrupt(sector -> sector.contains(victim + "\0") && !sector.contains("><k"));
      maxLostKeys = Integer.MAX_VALUE; // the block index may share that sector
    }
    if (keyspace.kind != Kind.QUORUM && prng.chance(1, 3)) {
      String blocked = value(victim, 3);
      (keyspace.write(victim, blocked) ? model : pending).put(victim, blocked);
    }
    cluster.scrub();
  }

  /** Returns whether the cluster is healthy. */
  private boolean salvageRound() {
    cluster.startAll();
    read(victim);
    read(key(prng.below(KEYS)));
    cluster.scrub();
    if (cluster.salvage(keyspace.kind == Kind.QUORUM ? Config.LOCAL_GROUP : 1) && crashesLeft > 0) {
      crashesLeft--;
      cluster.pause(prng.below((4 * ELECTION_NANOS) >> prng.below(5)));
      cluster.world.node(1 + (int) prng.below(cluster.world.size())).crash();
      read(victim);
      cluster.pause(prng.below(20 * ELECTION_NANOS));
      return false;
    }
    cluster.pause(5 * ELECTION_NANOS);
    return cluster.isHealthy();
  }

  private void write(String key, String value) {
    cluster.await("a write of " + key, () -> keyspace.write(key, value));
    model.put(key, value);
    pending.remove(key);
  }

  private void readAll() {
    for (String key : List.copyOf(model.keySet())) {
      cluster.await("a read of " + key, () -> read(key));
    }
  }

  /** Returns false after an error. */
  private boolean read(String key) {
    Optional<String> found = keyspace.read(key);
    found.ifPresent(value -> check(key, value));
    return found.isPresent();
  }

  private void check(String key, String found) {
    String expected = Objects.requireNonNull(model.put(key, found));
    if (found.equals(expected) || pending.remove(key, found)) {
      return;
    }
    lostKeys++;
    if (!found.equals(ABSENT)
        || expected.equals(value(victim, 3))
        || lostKeys > maxLostKeys
        || cluster.givenUp.stream().noneMatch(span -> keyspace.mayBeIn(span, key))) {
      throw new Violation(
          SalvageFeature.NAME,
          String.format(
              Locale.ROOT,
              "%s of a %s keyspace is '%.8s', expected '%.8s'",
              key,
              keyspace.kind,
              found,
              expected));
    }
  }

  private static String key(long number) {
    return "k" + (100 + number);
  }

  private static String value(String key, int version) {
    String word = "<" + key + " " + version + ">";
    return word.repeat(VALUE_BYTES / word.length());
  }
}

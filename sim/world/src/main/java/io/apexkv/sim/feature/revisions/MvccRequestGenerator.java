package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyComparison;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.kernel.base.Prng;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Generates the random MVCC requests of one client. */
final class MvccRequestGenerator {
  /** This many puts fit within the smallest request size limit. */
  private static final int BULK_KEYS = 100;

  private static final int MAX_DEPTH = 3;

  private final MvccWorkloadProfile profile;
  private final Prng prng;
  private final int client;
  private int values;
  private byte[] lastKey = {1};
  private byte[] lastValue = {};

  MvccRequestGenerator(MvccWorkloadProfile profile, Prng prng, int client) {
    this.profile = profile;
    this.prng = prng;
    this.client = client;
  }

  <T> T oneOf(List<T> choices) {
    return choices.get((int) prng.below(choices.size()));
  }

  private byte[] key() {
    return ModelVersion.bytes(
        prng.chance(1, 3) ? profile.keys().getFirst() : oneOf(profile.keys()));
  }

  /** An empty value, or a unique value whose parts also differ from each other. */
  byte[] value() {
    if (prng.chance(1, 30)) {
      return new byte[0];
    }
    int max = profile.maxValueBytes();
    long bytes =
        prng.chance(1, profile.longOneIn())
            ? Math.min(max, prng.below(max * 5L / 4))
            : prng.below(40);
    byte[] name = ModelVersion.bytes(client + "." + ++values + " ");
    byte[] value = Arrays.copyOf(name, (int) Math.max(bytes, name.length));
    for (int i = name.length; i < value.length; i++) {
      value[i] = (byte) ((values + i) % 251);
    }
    return value;
  }

  /** A random key range, which may end before it begins. */
  KeyInterval interval() {
    return switch ((int) prng.below(8)) {
      case 0, 1 -> KeyInterval.all();
      case 2, 3 -> KeyInterval.prefix(key());
      case 4 -> new KeyInterval(key(), key());
      case 5 -> new KeyInterval(key(), new byte[1]);
      default -> KeyInterval.of(key());
    };
  }

  private KeyInterval mostlyOneKey() {
    return prng.chance(1, 5) ? interval() : KeyInterval.of(key());
  }

  /** A random revision: usually retained, and often near the compact or the latest revision. */
  long revision(MvccChecker checker) {
    long compactRevision = Math.min(checker.maxCompactRevision(), checker.revision());
    long revision =
        switch ((int) prng.below(4)) {
          case 0 -> compactRevision + oneOf(List.of(-1, 0, 0, 0, 1));
          case 1 -> checker.revision() - 2 + prng.below(5);
          default -> compactRevision + prng.below(checker.revision() - compactRevision + 1);
        };
    return Math.max(1, revision);
  }

  RangeQuery query(long revision) {
    long limit = prng.chance(1, 3) ? prng.below(6) : Long.MAX_VALUE;
    return new RangeQuery(
        interval(),
        revision,
        limit,
        prng.chance(3, 4),
        limit == 0 || prng.chance(1, 2),
        Long.MAX_VALUE);
  }

  /** A random lease id, usually a recent one; 0 if none was granted. */
  long lease(MvccChecker checker) {
    List<Long> all = checker.leases().granted();
    int from = prng.chance(1, 5) ? 0 : Math.max(0, all.size() - 3);
    return all.isEmpty() ? 0 : oneOf(all.subList(from, all.size()));
  }

  HistoryStep transaction(MvccChecker checker) {
    long lease = prng.chance(1, 3) ? lease(checker) : 0;
    return profile.bulkSets() > 0 && prng.chance(1, 25) ? bulkSet(lease) : step(checker, lease, 0);
  }

  private HistoryStep bulkSet(long lease) {
    byte[] value = ModelVersion.bytes(client + "." + ++values);
    List<HistoryStep> puts = new ArrayList<>();
    for (String key : bulkKeys((int) prng.below(profile.bulkSets()))) {
      puts.add(new HistoryStep.Put(ModelVersion.bytes(key), value, lease));
    }
    return new HistoryStep.If(List.of(), puts, List.of());
  }

  static List<String> bulkKeys(int bulkSet) {
    return IntStream.range(0, BULK_KEYS)
        .mapToObj(key -> "ac" + (char) bulkSet + (char) key)
        .toList();
  }

  private HistoryStep step(MvccChecker checker, long lease, int depth) {
    if (depth < MAX_DEPTH && prng.chance(1, 2 + 4L * depth)) {
      return new HistoryStep.If(
          some(2, () -> comparison(checker)),
          some(4, () -> step(checker, lease, depth + 1)),
          some(3, () -> step(checker, lease, depth + 1)));
    }
    return switch ((int) prng.below(6)) {
      case 0 -> new HistoryStep.Delete(mostlyOneKey());
      case 1 -> new HistoryStep.Read(query(prng.chance(1, 4) ? revision(checker) : 0));
      default -> put(prng.chance(1, 6) ? 0 : lease);
    };
  }

  private <T> List<T> some(int max, Supplier<T> draw) {
    List<T> drawn = new ArrayList<>();
    for (long left = prng.below(max + 1L); left > 0; left--) {
      drawn.add(draw.get());
    }
    return drawn;
  }

  private HistoryStep put(long lease) {
    lastKey = key();
    lastValue = value();
    return new HistoryStep.Put(
        lastKey,
        prng.chance(1, 12) ? null : lastValue,
        prng.chance(1, 12) ? null : Long.valueOf(lease));
  }

  private KeyComparison comparison(MvccChecker checker) {
    if (prng.chance(1, 8)) { // optimistic locking: any concurrent put changes the result
      return new KeyComparison(
          KeyInterval.all(),
          KeyComparison.Field.REVISION,
          KeyComparison.Relation.LESS,
          checker.revision() + 1,
          new byte[0]);
    }
    KeyComparison.Field field = oneOf(List.of(KeyComparison.Field.values()));
    long number =
        switch (field) {
          case WRITES -> prng.below(4);
          case CREATED, REVISION -> checker.revision() - prng.below(1L << prng.below(7));
          case LEASE -> lease(checker);
          case VALUE -> 0;
        };
    return new KeyComparison(
        prng.chance(1, 3) ? KeyInterval.of(lastKey) : mostlyOneKey(),
        field,
        oneOf(List.of(KeyComparison.Relation.values())),
        prng.chance(1, 4) ? 0 : number,
        field == KeyComparison.Field.VALUE ? lastValue : new byte[0]);
  }
}

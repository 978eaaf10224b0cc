package io.apexkv.sim.feature.transactions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.sim.client.TransactionJournal;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Draws one client's transactions, and plain operations on the same keys. Keys come in families of
 * three that share a part in braces: two with text, and a counter. Comparisons use what the client
 * has seen last, so they often hold. The keys of every second family get times to live.
 */
public final class TransactionGenerator {

  public static final int FAMILIES = 4;
  private static final int BAIT_MILLIS = 4;

  /** A longer value gets nearly the maximum length, so that SSTables store it as a large item. */
  private static final int LARGE_PADDING_BYTES = 2048;

  /** Just after the key of a bait must be gone. */
  public static final long BITE_NANOS = (BAIT_MILLIS + 1) * 1_200_000L;

  /**
   * A request, and the transaction that it is or that it is a short form of.
   *
   * @param readsLength whether the request reads a length, and its meaning only stands in for that
   */
  public record Drawn(ClientRequest request, Transaction meaning, boolean readsLength) {
    public Drawn(ClientRequest request, Transaction meaning) {
      this(request, meaning, false);
    }

    static Drawn of(ClientRequest request) {
      return new Drawn(request, Objects.requireNonNull(request.meaning()));
    }

    /** The request's clauses for the journal. */
    List<Transaction.Clause> clauses() {
      byte[] key = meaning.clauses().getFirst().key();
      return readsLength
          ? List.of(
              new Transaction.Clause(
                  Clauses.THEN, ClauseKind.TTL, key, ClauseKind.LENGTH, new byte[0]))
          : meaning.clauses();
    }

    public static Drawn of(Transaction transaction) {
      return new Drawn(ClientRequest.transact(transaction), transaction);
    }
  }

  private final Prng prng;
  private final int client;
  private final int maxValueBytes;
  private final boolean sendsUncommon;
  private final TreeMap<String, byte[]> values = new TreeMap<>();
  private final TreeMap<String, Long> versions = new TreeMap<>();
  private int written;
  private List<String> keys = family(0);
  private boolean expires;

  public TransactionGenerator(Prng prng, int client, Plan plan) {
    this.prng = prng;
    this.client = client;
    maxValueBytes = plan.cluster().limits().maxValueBytes();
    sendsUncommon = plan.workload().has(ExtraWorkload.UNCOMMON_REQUESTS);
  }

  /** The keys of a family; the counter is the last. */
  public static List<String> family(int family) {
    return List.of("t{" + family + "}a", "t{" + family + "}b", "t{" + family + "}n");
  }

  public static Drawn read(String key, ReadFrom from) {
    return new Drawn(ClientRequest.getItem(key.getBytes(UTF_8), from), new Transaction().get(key));
  }

  Drawn next() {
    int family = below(FAMILIES);
    return next(family(family), family % 2 == 1);
  }

  /** A request on any two text keys and a counter. */
  public Drawn next(List<String> family, boolean mayExpire) {
    keys = family;
    expires = mayExpire;
    if (prng.chance(1, 3)) {
      return plain(keys.get(below(2)), below(8));
    }
    Transaction transaction = new Transaction();
    int comparisons = below(3);
    for (int i = 0; i < comparisons; i++) {
      compare(transaction);
    }
    for (int i = below(4); i >= 0; i--) {
      operate(transaction);
    }
    transaction.otherwise();
    for (int i = comparisons == 0 ? 0 : below(3); i > 0; i--) {
      operate(transaction);
    }
    return Drawn.of(transaction);
  }

  /**
   * Lets the text keys of a family expire shortly after each other, within {@link #BAIT_MILLIS}. A
   * leader pauses after its entry for the first, so the second stays due for a while.
   */
  public Drawn bait(int family) {
    List<String> texts = family(family);
    return Drawn.of(
        new Transaction()
            .put(texts.get(0).getBytes(UTF_8), newValue(), Duration.ofMillis(1))
            .put(texts.get(1).getBytes(UTF_8), newValue(), Duration.ofMillis(BAIT_MILLIS)));
  }

  /** A plain operation on the key of a bait that expires last. */
  Drawn bite(int family) {
    return plain(family(family).get(1), 1 + below(6));
  }

  private Drawn plain(String name, int kind) {
    byte[] key = name.getBytes(UTF_8);
    byte[] value = newValue();
    if (sendsUncommon && prng.chance(1, 2)) {
      return uncommon(name, key, value);
    }
    byte[] expected = values.getOrDefault(name, value);
    return switch (kind) {
      case 0 -> new Drawn(ClientRequest.put(key, value), new Transaction().put(key, value));
      case 1 -> new Drawn(ClientRequest.delete(key), new Transaction().delete(key));
      case 2 ->
          new Drawn(
              ClientRequest.compareAndSet(key, expected, value),
              new Transaction().ifValue(key, expected).put(key, value));
      case 3, 4 -> read(name, ReadFrom.ANY_REPLICA);
      default -> read(name, ReadFrom.LEADER);
    };
  }

  private Drawn uncommon(String name, byte[] key, byte[] value) {
    return switch (below(6)) {
      case 0 -> Drawn.of(ClientRequest.compareAndSet(key, null, value));
      case 1 -> Drawn.of(ClientRequest.compareAndSet(key, versions.getOrDefault(name, 1L), value));
      case 2 -> Drawn.of(ClientRequest.get(key, anyReplicaOrLeader()));
      case 3 ->
          new Drawn(
              ClientRequest.getLength(key, anyReplicaOrLeader()),
              new Transaction().timeToLive(key),
              true);
      case 4 -> Drawn.of(new Transaction().ifPresent(key).get(key));
      default -> Drawn.of(new Transaction().append(key, value));
    };
  }

  private ReadFrom anyReplicaOrLeader() {
    return prng.chance(1, 2) ? ReadFrom.ANY_REPLICA : ReadFrom.LEADER;
  }

  private void compare(Transaction transaction) {
    String key = anyKey();
    switch (below(6)) {
      case 0 -> transaction.ifAbsent(key);
      case 1 -> transaction.ifPresent(key);
      case 2, 3 -> transaction.ifVersion(key, versions.getOrDefault(key, 1L));
      default -> transaction.ifValue(key.getBytes(UTF_8), values.getOrDefault(key, new byte[0]));
    }
  }

  private void operate(Transaction transaction) {
    byte[] text = keys.get(below(2)).getBytes(UTF_8);
    switch (below(expires ? 19 : 12)) {
      case 12, 13, 14 -> transaction.put(text, newValue(), timeToLive());
      case 15, 16 -> transaction.expire(anyKey(), timeToLive());
      case 17 -> transaction.persist(anyKey());
      case 18 -> transaction.timeToLive(anyKey());
      case 0, 1 -> transaction.put(text, newValue());
      case 2, 3 -> transaction.append(text, newValue());
      case 4 -> transaction.delete(anyKey());
      case 5, 6 -> transaction.increment(keys.getLast(), below(19) - 6L);
      case 7 -> transaction.increment(anyKey(), prng.chance(1, 4) ? Long.MAX_VALUE : 1);
      default -> transaction.get(anyKey());
    }
  }

  /** Mostly over before the key is written again; some outlive elections and restarts. */
  private Duration timeToLive() {
    return Duration.ofMillis(1L + below(prng.chance(1, 4) ? 1500 : 20));
  }

  private String anyKey() {
    return keys.get(below(keys.size()));
  }

  /** No two are equal. Some are so long that they outgrow what a leader expects. */
  public byte[] newValue() {
    int padding = prng.chance(1, 8) ? below(maxValueBytes / 3) : 0;
    if (sendsUncommon && padding > LARGE_PADDING_BYTES) {
      padding = maxValueBytes - 32 - below(256);
    }
    return ("c" + client + "-" + ++written + ".".repeat(padding)).getBytes(UTF_8);
  }

  private int below(int bound) {
    return (int) prng.below(bound);
  }

  /** Notes the values and versions in an outcome. */
  public void saw(Transaction asked, Outcome outcome) {
    if (outcome instanceof Outcome.Item item) {
      saw(
          asked.clauses().getFirst(),
          new OperationResult(true, item.version(), 0, 0, item.value()));
    } else if (outcome instanceof TransactionResult result) {
      int branch = result.succeeded() ? Clauses.THEN : Clauses.ELSE;
      List<Transaction.Clause> ran =
          asked.clauses().stream().filter(clause -> clause.section() == branch).toList();
      for (int i = 0; i < Math.min(ran.size(), result.results().size()); i++) {
        saw(ran.get(i), result.get(i));
      }
    }
  }

  private void saw(Transaction.Clause clause, OperationResult result) {
    String key = TransactionJournal.text(clause.key());
    byte[] value = result.value();
    if (result.version() > 0 && clause.kind() != ClauseKind.TTL) {
      versions.put(key, result.version());
      values.put(key, value == null ? clause.value() : value);
    }
  }
}

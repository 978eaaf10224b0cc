package io.apexkv.sim.feature.crosspartition;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.TransactionJournal;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.feature.transactions.JournalingClient;
import io.apexkv.sim.feature.transactions.TransactionGenerator;
import io.apexkv.sim.feature.transactions.TransactionGenerator.Drawn;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.ExtraWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends random transactions whose keys are in several partitions, and plain operations on the same
 * keys. It loses some answers, and sometimes dies with a request in flight.
 */
final class CrossPartitionClient extends JournalingClient {

  private static final int FAMILIES = 3;
  private static final int WINDOW = 2;
  private static final int MAX_DEATHS = 2;
  private static final long MEAN_THINK_NANOS = 40_000_000;

  private final RunContext context;
  private final int number;
  private final Placement placement;

  /** Each has two text keys and a counter. Only the keys of the first family never expire. */
  private final List<List<String>> families = new ArrayList<>();

  private final String lock;
  private final String lease;
  private CoreDriver core;
  private long token;
  private int deaths;

  /**
   * @param number from 0; client 0 has no session
   */
  CrossPartitionClient(RunContext context, TransactionJournal journal, int number) {
    super(context.world(), journal, Purpose.CROSS_PARTITION, number);
    this.context = context;
    this.number = number;
    Cluster cluster = context.plan().cluster();
    placement = cluster.placement();
    for (int i = 0; i < FAMILIES; i++) {
      families.add(SpreadKeys.of(cluster, i, List.of(i + "a", i + "b", i + "n")));
    }
    lock = SpreadKeys.of(cluster, 1, List.of("lock")).getFirst();
    lease = SpreadKeys.of(cluster, 1, List.of("lease")).getFirst();
    core = connect();
  }

  private CoreDriver connect() {
    return number == 0
        ? CoreDriver.withoutSessions(world, 0)
        : new CoreDriver(world, context.oracles().sessions(), context.endpoint(number), WINDOW);
  }

  @Override
  public void start() {
    for (int slot = 0; slot < (number == 0 ? 1 : WINDOW); slot++) {
      think();
    }
  }

  @Override
  public int sessions() {
    return number == 0 ? 0 : 1 + MAX_DEATHS;
  }

  @Override
  public void readAll() {
    read(families.get(number % FAMILIES));
  }

  @Override
  protected CoreDriver core() {
    return core;
  }

  @Override
  public void deleteAll() {
    for (String key : families.get(number % FAMILIES)) {
      invoke(Drawn.of(new Transaction().delete(key)), _ -> {});
    }
  }

  private void think() {
    later(
        thinkNanos(prng, MEAN_THINK_NANOS),
        CrossPartitionFeature.isEnabled(world) ? this::act : this::think);
  }

  private void act() {
    if (number > 0 && prng.chance(1, 20)) {
      core.loseNextAnswer();
    }
    if (deaths < MAX_DEATHS && prng.chance(1, 80)) {
      deaths++;
      later(1 + prng.below(MEAN_THINK_NANOS / 8), this::die);
    }
    int family = (int) prng.below(FAMILIES);
    switch ((int) prng.below(CrossPartitionFeature.isEnabled(world) ? 22 : 16)) {
      case 0, 1 -> useLock();
      case 2 -> useLease();
      case 3, 4 -> raceReads(families.get(family));
      case 5 -> raceExpiry(families.getLast());
      case 16, 17, 18 -> raceWrites(families.get(family), family > 0);
      case 19, 20 -> raceLease();
      case 21 -> readAcross(families.get(family), 1);
      default -> invoke(generator.next(families.get(family), family > 0), _ -> think());
    }
  }

  private void die() {
    CoreDriver dead = core;
    core = connect();
    dead.close();
  }

  private void useLock() {
    if (token == 0) {
      Transaction take = new Transaction().takeTicket(lock, millisBelow(600));
      invoke(
          Drawn.of(usesLeases() ? take.get(families.getFirst().getFirst()) : take),
          outcome -> {
            token = outcome instanceof TransactionResult result ? result.get(0).version() : 0;
            think();
          });
      return;
    }
    List<String> keys = families.getFirst();
    Transaction fenced = new Transaction().ifPresent(keys.getFirst()).whileHolding(lock, token);
    token = prng.chance(1, 2) ? 0 : token;
    fenced.increment(keys.getLast(), 1).otherwise().delete(keys.getLast());
    invoke(Drawn.of(fenced), _ -> think());
  }

  private void useLease() {
    if (usesLeases()) {
      raceRevocation();
      return;
    }
    Transaction next =
        prng.chance(1, 2)
            ? new Transaction().grant(lease, millisBelow(300))
            : new Transaction().get(families.getFirst().getFirst()).get(lease);
    invoke(Drawn.of(next), _ -> think());
  }

  /** Revokes a lease, or lets it expire, while a transaction uses one of its keys. */
  private void raceRevocation() {
    List<String> keys =
        SpreadKeys.of(context.plan().cluster(), number, List.of(number + "owner", number + "next"));
    String name = keys.getFirst();
    String member = "{" + name + "}member";
    invoke(
        Drawn.of(new Transaction().grant(name, millisBelow(prng.chance(1, 2) ? 100 : 60_000))),
        outcome -> {
          if (isStopped() || !(outcome instanceof TransactionResult granted)) {
            think();
            return;
          }
          long id = granted.get(0).version();
          Transaction join = new Transaction().inLease(name, id).putLeased(member, "1");
          Transaction use = new Transaction();
          if (prng.chance(3, 4)) { // the keys of a coordinator mostly get no intent
            use.ifAbsent("{" + keys.getLast() + "}absent");
          }
          use.ifPresent(member).increment(keys.getLast(), 1);
          invoke(
              Drawn.of(join.get(keys.getLast())),
              _ -> {
                if (isStopped()) {
                  return;
                }
                invoke(Drawn.of(use.increment(member, 1)), _ -> {});
                later(
                    1 + prng.below(MEAN_THINK_NANOS / 8),
                    () ->
                        invoke(
                            Drawn.of(new Transaction().inLease(name, id).revoke(name)),
                            _ -> think()));
              });
        });
  }

  /** Reads across partitions while the keys change in turn. */
  private void raceWrites(List<String> keys, boolean mayExpire) {
    writeInTurn(keys, mayExpire, 4);
    readAcross(keys, 3);
  }

  private void writeInTurn(List<String> keys, boolean mayExpire, int left) {
    byte[] key = keys.get(left % 2).getBytes(UTF_8);
    Transaction write =
        switch ((int) prng.below(mayExpire ? 4 : 2)) {
          case 0 -> new Transaction().delete(key);
          case 1 -> new Transaction().put(key, generator.newValue());
          case 2 -> new Transaction().put(key, generator.newValue(), millisBelow(20));
          default -> new Transaction().expire(key, millisBelow(20));
        };
    invoke(
        Drawn.of(write),
        outcome -> {
          if (left > 1 && outcome instanceof TransactionResult) {
            later(1, () -> writeInTurn(keys, mayExpire, left - 1));
          }
        });
  }

  /** Reads a leased key while its lease is renewed, shortened or revoked. */
  private void raceLease() {
    Transaction change =
        prng.chance(1, 3)
            ? new Transaction().revoke(lease)
            : new Transaction().renew(lease, millisBelow(30));
    invoke(
        Drawn.of(new Transaction().grant(lease, millisBelow(300))),
        _ ->
            later(
                1,
                () -> {
                  invoke(Drawn.of(change), _ -> {});
                  readAcross(List.of(families.getFirst().getFirst(), lease), 3);
                }));
  }

  private void readAcross(List<String> keys, int left) {
    Transaction read =
        prng.chance(1, 4) ? new Transaction().ifPresent(keys.get(1)) : new Transaction();
    keys.forEach(read::get);
    if (prng.chance(1, 6)) {
      read.timeToLive(keys.get(1));
    }
    read.otherwise().get(keys.getFirst());
    invoke(
        Drawn.of(read),
        outcome ->
            later(
                1,
                left > 1 && outcome instanceof TransactionResult
                    ? () -> readAcross(keys, left - 1)
                    : this::think));
  }

  /** Reads two keys in turn during their transaction. No old value may follow a new one. */
  private void raceReads(List<String> keys) {
    Transaction both = new Transaction();
    keys.subList(0, 2).forEach(key -> both.put(key.getBytes(UTF_8), generator.newValue()));
    invoke(Drawn.of(both), _ -> {});
    readInTurn(keys, 8);
  }

  private void readInTurn(List<String> keys, int left) {
    String key = keys.get(left % 2);
    Completion then =
        outcome ->
            later(
                1,
                left == 1 || outcome instanceof Outcome.Failed
                    ? this::think
                    : () -> readInTurn(keys, left - 1));
    switch ((int) prng.below(4)) {
      case 0 -> scan(key, then);
      case 1 -> invoke(TransactionGenerator.read(key, ReadFrom.ANY_REPLICA), then);
      default -> invoke(TransactionGenerator.read(key, ReadFrom.LEADER), then);
    }
  }

  /** A page with the key counts as a read of that key. */
  private void scan(String key, Completion then) {
    int submission = journal.invoked(new Transaction().get(key));
    submit(
        core,
        ClientRequest.scan(SpreadKeys.groupOf(placement, key), Scan.prefix(key)),
        outcome -> {
          journal.ended(
              submission,
              outcome instanceof Page page && !page.items().isEmpty()
                  ? new Outcome.Value(page.items().getFirst().value())
                  : new Outcome.Failed("CLOSED: no page with the key came"));
          then.completed(outcome);
        });
  }

  /** Compares and reads a key that may expire between PREPARE and COMMIT. */
  private void raceExpiry(List<String> keys) {
    String key = keys.getFirst();
    Transaction bait =
        new Transaction().put(key.getBytes(UTF_8), generator.newValue(), millisBelow(20));
    Transaction bite = new Transaction().ifPresent(key).get(key).delete(keys.get(1));
    invoke(Drawn.of(bait), _ -> later(1, () -> invoke(Drawn.of(bite), _ -> think())));
  }

  private boolean usesLeases() {
    return context.plan().workload().has(ExtraWorkload.LEASES_ACROSS);
  }

  private Duration millisBelow(int bound) {
    return Duration.ofMillis(1 + prng.below(bound));
  }
}

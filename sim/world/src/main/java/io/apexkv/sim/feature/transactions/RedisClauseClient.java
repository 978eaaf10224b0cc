package io.apexkv.sim.feature.transactions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.Transaction.Clause;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ExpiryCondition;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.client.TransactionJournal;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends the clauses that only a Redis port makes: PUT_KEEP_TTL, EXPIRE_IF and length reads. It uses
 * the expiring keys of the {@link TransactionClient}s, and reads what time to live they have
 * afterwards.
 */
final class RedisClauseClient extends SimClient {
  private static final long MEAN_THINK_NANOS = 40_000_000;
  private static final byte[] NOTHING = {};

  private final TransactionJournal journal;
  private final Prng prng;
  private final CoreDriver core;
  private int written;

  RedisClauseClient(World world, TransactionJournal journal) {
    super(world);
    this.journal = journal;
    prng = new Prng(world.luck().draw(Purpose.TRANSACTIONS, 0, 2, 0));
    core = CoreDriver.withoutSessions(world, 0);
  }

  @Override
  public void start() {
    later(thinkNanos(prng, MEAN_THINK_NANOS), this::act);
  }

  private void act() {
    int family = 1 + 2 * (int) prng.below(TransactionGenerator.FAMILIES / 2);
    byte[] key = TransactionGenerator.family(family).get((int) prng.below(2)).getBytes(UTF_8);
    List<Clause> clauses = new ArrayList<>();
    if (prng.chance(1, 3)) {
      clauses.add(new Clause(Clauses.THEN, ClauseKind.TTL, key, ClauseKind.LENGTH, NOTHING));
      if (prng.chance(1, 2)) {
        send(key, clauses);
        return;
      }
    }
    if (prng.chance(1, 3)) {
      clauses.add(new Clause(Clauses.THEN, ClauseKind.PUT, key, millis(), newValue()));
    }
    if (prng.chance(1, 3)) {
      clauses.add(new Clause(Clauses.THEN, ClauseKind.PUT_KEEP_TTL, key, 0, newValue()));
    } else {
      long number = ExpiryCondition.of((int) prng.below(ExpiryCondition.ALWAYS + 1), millis());
      clauses.add(new Clause(Clauses.THEN, ClauseKind.EXPIRE_IF, key, number, NOTHING));
    }
    clauses.add(new Clause(Clauses.THEN, ClauseKind.TTL, key, 0, NOTHING));

    send(key, clauses);
  }

  private void send(byte[] key, List<Clause> clauses) {
    int number = journal.invoked(clauses);
    core.sendInstead(ClientCommand.TXN, RawFrames.clauses(clauses).array());
    submit(
        core,
        ClientRequest.transact(new Transaction().delete(key)), // a write, so it is sent only once
        outcome -> {
          journal.ended(number, outcome);
          start();
        });
  }

  /** A log-uniform TTL of up to a second, so that most TTLs differ clearly from each other. */
  private long millis() {
    return prng.below(1L << prng.below(11));
  }

  private byte[] newValue() {
    return ("r-" + ++written).getBytes(UTF_8);
  }
}

package io.apexkv.sim.feature.transactions;

import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.TransactionJournal;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.transactions.TransactionGenerator.Drawn;
import io.apexkv.sim.oracle.SessionsInUse;
import io.apexkv.sim.world.World;

/**
 * A client of transactions: the core of the real Java client, on keys that only such clients use.
 * It loses some answers on purpose, so that it has to ask again.
 */
final class TransactionClient extends JournalingClient {

  private static final int WINDOW = 2;
  private static final long MEAN_THINK_NANOS = 12_000_000;
  private static final int LOSES_ONE_IN = 40;
  private static final int BAITS_ONE_IN = 10;

  private final CoreDriver core;

  /**
   * @param number among the clients of transactions, from 0
   * @param endpoint its place in the network, which it may share with others
   */
  TransactionClient(
      World world, TransactionJournal journal, SessionsInUse sessions, int number, int endpoint) {
    super(world, journal, Purpose.TRANSACTIONS, number);
    core = new CoreDriver(world, sessions, endpoint, WINDOW);
  }

  @Override
  public void start() {
    for (int slot = 0; slot < WINDOW; slot++) {
      think();
    }
  }

  @Override
  public int sessions() {
    return 1;
  }

  /** Reads every key; the checker judges what it finds. */
  @Override
  public void readAll() {
    for (int family = 0; family < TransactionGenerator.FAMILIES; family++) {
      read(TransactionGenerator.family(family));
    }
  }

  @Override
  protected CoreDriver core() {
    return core;
  }

  /** Deletes every key. Its session then keeps no more results that take memory. */
  @Override
  public void deleteAll() {
    for (int family = 0; family < TransactionGenerator.FAMILIES; family++) {
      Transaction deletions = new Transaction();
      TransactionGenerator.family(family).forEach(deletions::delete);
      invoke(Drawn.of(deletions), outcome -> {});
    }
  }

  private void think() {
    later(thinkNanos(prng, MEAN_THINK_NANOS), this::act);
  }

  private void act() {
    if (prng.chance(1, LOSES_ONE_IN)) {
      core.loseNextAnswer();
    }
    if (prng.chance(1, BAITS_ONE_IN)) {
      int family = 1 + 2 * (int) prng.below(TransactionGenerator.FAMILIES / 2);
      Runnable bite = () -> invoke(generator.bite(family), outcome -> think());
      invoke(generator.bait(family), outcome -> later(TransactionGenerator.BITE_NANOS, bite));
    } else {
      invoke(generator.next(), outcome -> think());
    }
  }

  @Override
  protected void invoke(Drawn drawn, Completion then) {
    super.invoke(
        drawn,
        outcome -> {
          if (outcome instanceof TransactionResult result) {
            world.mark(
                result.succeeded()
                    ? TransactionFeature.TRANSACTION_THEN
                    : TransactionFeature.TRANSACTION_ELSE);
          }
          then.completed(outcome);
        });
  }
}

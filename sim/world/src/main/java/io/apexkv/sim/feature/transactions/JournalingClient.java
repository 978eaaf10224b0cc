package io.apexkv.sim.feature.transactions;

import io.apexkv.client.core.Completion;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.client.TransactionJournal;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.transactions.TransactionGenerator.Drawn;
import io.apexkv.sim.world.World;
import java.util.List;

/** A client that sends generated transactions, and records them for the serializability check. */
public abstract class JournalingClient extends SimClient {

  protected final TransactionJournal journal;
  protected final Prng prng;
  protected final TransactionGenerator generator;

  private int unread;

  /**
   * @param number among the clients with this purpose, from 0
   */
  protected JournalingClient(World world, TransactionJournal journal, Purpose purpose, int number) {
    super(world);
    this.journal = journal;
    prng = new Prng(world.luck().draw(purpose, number, 0, 0));
    generator = new TransactionGenerator(prng, number, world.plan());
  }

  /** The driver for the next request. */
  protected abstract CoreDriver core();

  /** Reads keys for {@link #readAll}. */
  protected final void read(List<String> keys) {
    for (String key : keys) {
      unread++;
      invoke(
          TransactionGenerator.read(key, ReadFrom.LEADER),
          outcome -> unread -= outcome instanceof Outcome.Failed ? 0 : 1);
    }
  }

  @Override
  public final int unserved() {
    return unread;
  }

  protected void invoke(Drawn drawn, Completion then) {
    int submission = journal.invoked(drawn.clauses());
    submit(
        core(),
        drawn.request(),
        outcome -> {
          journal.ended(submission, drawn.readsLength() ? asLength(outcome) : outcome);
          generator.saw(drawn.meaning(), outcome);
          then.completed(outcome);
        });
  }

  /** A node may answer a length read with the whole item. */
  private static Outcome asLength(Outcome outcome) {
    return outcome instanceof Outcome.Item item
        ? new TransactionResult(
            true, List.of(new OperationResult(true, item.version(), 0, item.value().length, null)))
        : outcome;
  }
}

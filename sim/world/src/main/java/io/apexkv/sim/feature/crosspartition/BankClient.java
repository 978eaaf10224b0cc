package io.apexkv.sim.feature.crosspartition;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.world.AdministratorLink;
import java.nio.ByteBuffer;

/**
 * Transfers money and audits the {@link Bank}, without sessions. One stream of transfers goes to
 * random nodes, which forward them, on connections that close if the answer is late.
 */
final class BankClient extends SimClient {

  private static final long MEAN_THINK_NANOS = 40_000_000;

  private final Bank bank;
  private final Prng prng;
  private final CoreDriver core;
  private final AdministratorLink link;

  BankClient(RunContext context, Bank bank) {
    super(context.world());
    this.bank = bank;
    prng = new Prng(world.luck().draw(Purpose.CROSS_PARTITION, 0, 1, 0));
    core = CoreDriver.withoutSessions(world, context.endpoint(1));
    link = new AdministratorLink(world);
  }

  @Override
  public void start() {
    if (CrossPartitionFeature.isEnabled(world)) {
      think(this::act);
      think(this::forward);
    } else {
      think(this::start);
    }
  }

  private void act() {
    boolean isAudit = prng.chance(1, 2);
    submit(
        core,
        ClientRequest.transact(isAudit ? bank.audit(account()) : transfer()),
        outcome -> {
          if (isAudit) {
            bank.check("in a transaction", outcome);
          }
          think(this::act);
        });
  }

  private void forward() {
    link.askOnce(
        1 + (int) prng.below(world.size()),
        ClientCommand.TXN,
        ByteBuffer.wrap(RawFrames.clauses(transfer().clauses()).array()),
        _ -> think(this::forward));
  }

  private Transaction transfer() {
    return bank.transfer(account(), account(), 1 + prng.below(1_000));
  }

  private int account() {
    return (int) prng.below(Bank.ACCOUNTS);
  }

  private void think(Runnable action) {
    later(1 + prng.below(2 * MEAN_THINK_NANOS), action);
  }
}

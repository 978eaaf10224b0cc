package io.apexkv.sim.feature.crosspartition;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.world.AdministratorLink;
import java.nio.ByteBuffer;
import java.util.ArrayList;

/**
 * Transfers money and audits the {@link Bank}, without sessions. One stream of transfers goes to
 * random nodes, which forward them, on connections that close if the answer is late. Transfers are
 * densest around the start of each fault, so that the fault finds transactions in every step.
 */
final class BankClient extends SimClient {

  private static final long MEAN_THINK_NANOS = 80_000_000;

  /** A burst lasts this long before its fault, and as long after it. */
  private static final long BURST_NANOS = 15_000_000;

  private static final int WIDE_AUDIT_ODDS = 6;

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
      think(this::auditAnywhere);
      world.plan().faults().stream().mapToLong(Fault::atNanos).distinct().forEach(this::burstAt);
    } else {
      think(this::start);
    }
  }

  private void burstAt(long atNanos) {
    long delayNanos = atNanos - BURST_NANOS - world.nowNanos();
    for (int first = 0; delayNanos > 0 && first < Bank.ACCOUNTS; first += 2) {
      int source = first + (int) prng.below(2);
      later(delayNanos + prng.below(BURST_NANOS), () -> burst(source, atNanos + BURST_NANOS));
    }
  }

  /** The streams of a burst have separate accounts, so they do not wait for each other. */
  private void burst(int source, long untilNanos) {
    if (!isStopped() && world.nowNanos() < untilNanos && pending() < 2 * Bank.ACCOUNTS) {
      send(
          bank.transfer(source, source ^ 1, amount()),
          _ -> later(1, () -> burst(source, untilNanos)));
    }
  }

  /** An audit races a transfer. */
  private void act() {
    send(transfer(), _ -> {});
    send(
        bank.audit(account()),
        outcome -> {
          bank.check("in a transaction", outcome);
          think(this::act);
        });
  }

  private void send(Transaction transaction, Completion then) {
    submit(core, ClientRequest.transact(transaction), then);
  }

  private long amount() {
    return 1 + prng.below(1_000);
  }

  /** With small slices, some of these have more clauses than the client library allows. */
  private void forward() {
    int node = 1 + (int) prng.below(world.size());
    var clauses = new ArrayList<>(transfer().clauses());
    for (int left = bank.isSliced() && prng.chance(1, 4) ? 16 : 0; left > 0; left--) {
      clauses.addAll(transfer().clauses());
    }
    link.askOnce(
        node,
        ClientCommand.TXN,
        ByteBuffer.wrap(RawFrames.clauses(clauses).array()),
        _ -> think(this::forward));
  }

  /** Any node coordinates a LONG_READ, as for its Redis clients. */
  private void auditAnywhere() {
    if (prng.below(WIDE_AUDIT_ODDS) == 0) {
      send(
          bank.writeExpiring(1L << prng.below(4)),
          _ -> {
            burst(account(), world.nowNanos() + 2 * BURST_NANOS);
            later(1 + prng.below(BURST_NANOS), () -> longRead(bank.readExpiring()));
          });
    } else {
      longRead(new Transaction());
    }
  }

  /** Further keys make the audit wider than a transaction may be. */
  private void longRead(Transaction further) {
    var clauses = new ArrayList<>(bank.audit(account()).clauses());
    clauses.addAll(further.clauses());
    link.askOnce(
        1 + (int) prng.below(world.size()),
        ClientCommand.LONG_READ,
        ByteBuffer.wrap(RawFrames.clauses(clauses).array()),
        answer -> {
          if (answer != null && ClientFrame.command(answer, 0) == ClientAnswer.RESULTS_PIECE) {
            bank.checkPiece(answer.duplicate().position(ClientFrame.HEADER_BYTES));
          }
          think(this::auditAnywhere);
        });
  }

  private Transaction transfer() {
    return bank.transfer(account(), account(), amount());
  }

  private int account() {
    return (int) prng.below(Bank.ACCOUNTS);
  }

  private void think(Runnable action) {
    later(thinkNanos(prng, MEAN_THINK_NANOS), action);
  }
}

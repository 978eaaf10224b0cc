package io.apexkv.sim.feature.users;

import io.apexkv.client.core.Transaction;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserReport;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;

/**
 * Changes rights again and again, and asks nodes which table they keep. It also writes the keys of
 * the tenants, and lets one of these belong to a lease with another name.
 */
final class UserAdmin extends SimClient {

  /** No tenant writes it. */
  static final String LEASED_KEY = Regime.TAG + "ableased";

  private static final String LEASE_NAME = Regime.TAG + "zname";
  private static final long MEAN_THINK_NANOS = 40_000_000;
  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  private final Regimes regimes;
  private final Prng prng;
  private final AdministratorLink link;

  UserAdmin(World world, Regimes regimes) {
    super(world);
    this.regimes = regimes;
    prng = new Prng(world.luck().draw(Purpose.USERS, Regime.USERS, 0, 0));
    link = new AdministratorLink(world);
  }

  @Override
  public void start() {
    later(1 + prng.below(2 * MEAN_THINK_NANOS), this::act);
  }

  private void act() {
    int node = 1 + (int) prng.below(world.size());
    if (Needs.HISTORY.test(world.plan()) && prng.chance(1, 5)) {
      useHistory(node);
      return;
    }
    switch ((int) prng.below(8)) {
      case 0 -> lease(node);
      case 1, 2, 3 -> write(node);
      default ->
          link.askOnce(
              node, ClientCommand.GET_USERS, ByteBuffer.allocate(0), answer -> told(node, answer));
    }
  }

  private void useHistory(int node) {
    boolean creates = regimes.keyspace == 0;
    link.askOnce(
        node,
        ClientCommand.HISTORY_WRITE,
        HistoryWishes.payload(regimes.keyspace, this::callHistory),
        answer -> {
          if (creates
              && answer != null
              && ClientFrame.command(answer, 0) == ClientAnswer.RESULTS
              && answer.get(PAYLOAD) == RevisionAnswer.OK) {
            regimes.keyspace = (int) answer.getLong(PAYLOAD + RevisionAnswer.NUMBER_AT);
          }
          start();
        });
  }

  private void callHistory(HistoryCalls calls) {
    if (regimes.keyspace == 0) {
      HistoryCalls.create(calls.sender(), "tenants", 0, false, HistoryWishes.unheard());
    } else if (prng.chance(1, 3)) {
      calls.grant(HistoryWishes.ADMINS_LEASE, 2_000, HistoryWishes.unheard());
    } else {
      calls.run(HistoryWishes.put(Wishes.anyKey(prng), regimes), HistoryWishes.unheard());
    }
  }

  private void told(int node, @Nullable ByteBuffer answer) {
    if (answer == null || ClientFrame.command(answer, 0) != ClientAnswer.USERS) {
      start();
      return;
    }
    UserReport report =
        Objects.requireNonNull(
            UserCodec.decodeReport(answer, PAYLOAD, answer.capacity() - PAYLOAD));
    int number = Regime.numberOf(report.table());
    if (report.isKept()) {
      regimes.confirmed(node, number);
    }
    if (number == regimes.newest().number() && (number == 0 || prng.chance(1, 6))) {
      regimes.add(regimes.newest().next(prng));
    }
    if (number == regimes.newest().number()) {
      start();
    } else {
      ByteBuffer change = UserCodec.encodeChange(report.version(), regimes.newest().table());
      link.askOnce(node, ClientCommand.SET_USERS, change, _ -> start());
    }
  }

  private void write(int node) {
    String key = Wishes.anyKey(prng);
    transact(node, new Transaction().put(key, regimes.newValue(key)), this::start);
  }

  private void lease(int node) {
    Transaction join =
        new Transaction()
            .inLease(LEASE_NAME, 0)
            .putLeased(LEASED_KEY, regimes.newValue(LEASED_KEY));
    transact(
        node,
        new Transaction().grant(LEASE_NAME, Duration.ofSeconds(2)),
        () -> transact(node, join, this::start));
  }

  private void transact(int node, Transaction transaction, Runnable then) {
    link.askOnce(
        node, ClientCommand.TXN, RawFrames.clauses(transaction.clauses()), _ -> then.run());
  }
}

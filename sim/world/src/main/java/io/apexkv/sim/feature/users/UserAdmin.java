package io.apexkv.sim.feature.users;

import io.apexkv.client.core.Transaction;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.Trace;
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
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A simulated admin that keeps changing permissions, and polls which user table each node has
 * stored. It also writes the tenants' keys, and attaches one to a lease with another name.
 */
final class UserAdmin extends SimClient {

  /** No tenant writes it. */
  static final String LEASED_KEY = AclModel.TAG + "ableased";

  private static final String LEASE_NAME = AclModel.TAG + "zname";
  private static final long MEAN_THINK_NANOS = 40_000_000;
  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  private final AuthorizationChecker checker;
  private final Prng prng;
  private final AdministratorLink link;

  /** A table that was read, and how often any node had started by then. */
  private record Copy(long version, long sentNanos, long boots) {}

  /** The last one from each node. */
  private final Map<Integer, Copy> copies = new TreeMap<>();

  private long newestVersion;

  UserAdmin(World world, AuthorizationChecker checker, int instance) {
    super(world);
    this.checker = checker;
    prng = new Prng(world.luck().draw(Purpose.USERS, AclModel.USERS, 0, instance));
    link = new AdministratorLink(world);
  }

  @Override
  public void start() {
    later(thinkNanos(prng, MEAN_THINK_NANOS), this::act);
  }

  private void act() {
    int node = 1 + (int) prng.below(world.size());
    if (Needs.HISTORY.test(world.plan()) && prng.chance(1, 5)) {
      useHistory(node);
      return;
    }
    switch ((int) prng.below(9)) {
      case 0 -> lease(node);
      case 1, 2, 3 -> write(node);
      case 4 -> awaitUsers(node);
      default -> readUsers(node);
    }
  }

  private void readUsers(int node) {
    long sentNanos = world.nowNanos();
    link.askOnce(
        node,
        ClientCommand.GET_USERS,
        ByteBuffer.allocate(0),
        answer -> onUserReport(node, sentNanos, answer));
  }

  /** Watches or confirms the newest version that this admin has read, or the one after it. */
  private void awaitUsers(int node) {
    long version = newestVersion + prng.below(2);
    boolean confirms = prng.chance(2, 3);
    link.askOnce(
        node,
        confirms ? ClientCommand.CONFIRM_USERS : ClientCommand.WATCH_USERS,
        ByteBuffer.allocate(2 * Long.BYTES).putLong(0, version).putLong(Long.BYTES, prng.below(50)),
        answer -> {
          if (confirms && answer != null && ClientFrame.command(answer, 0) == ClientAnswer.INDEX) {
            checkConfirmation(node, version, answer.getLong(PAYLOAD));
          }
          start();
        });
  }

  /**
   * The node must count this admin's copy of an older table. Half the time allows for its clock.
   */
  private void checkConfirmation(int node, long version, long restNanos) {
    Copy copy = copies.get(node);
    checker.requireCopyExpired(
        node,
        copy == null
            || copy.version >= version
            || copy.boots != world.traced(Trace.RECOVERED)
            || world.nowNanos() + restNanos >= copy.sentNanos + Timing.userGraceNanos(0) / 2);
  }

  private void useHistory(int node) {
    boolean creates = checker.keyspace == 0;
    link.askOnce(
        node,
        ClientCommand.HISTORY_WRITE,
        TenantMvccRequests.payload(checker.keyspace, this::callHistory),
        answer -> {
          if (creates
              && answer != null
              && ClientFrame.command(answer, 0) == ClientAnswer.RESULTS
              && answer.get(PAYLOAD) == RevisionAnswer.OK) {
            checker.keyspace = (int) answer.getLong(PAYLOAD + RevisionAnswer.NUMBER_AT);
          }
          start();
        });
  }

  private void callHistory(HistoryCalls calls) {
    if (checker.keyspace == 0) {
      HistoryCalls.create(calls.sender(), "tenants", 0, false, TenantMvccRequests.ignoreResult());
    } else if (prng.chance(1, 3)) {
      calls.grant(TenantMvccRequests.ADMINS_LEASE, 2_000, TenantMvccRequests.ignoreResult());
    } else {
      calls.run(
          TenantMvccRequests.put(TenantRequests.anyKey(prng), checker),
          TenantMvccRequests.ignoreResult());
    }
  }

  private void onUserReport(int node, long sentNanos, @Nullable ByteBuffer answer) {
    if (answer == null || ClientFrame.command(answer, 0) != ClientAnswer.USERS) {
      start();
      return;
    }
    UserReport report =
        Objects.requireNonNull(
            UserCodec.decodeReport(answer, PAYLOAD, answer.capacity() - PAYLOAD));
    newestVersion = Math.max(newestVersion, report.version());
    copies.put(node, new Copy(report.version(), sentNanos, world.traced(Trace.RECOVERED)));
    int number = AclModel.numberOf(report.table());
    if (report.isKept()) {
      checker.confirmed(node, number);
    }
    int pollsPerChange = sendsUncommonRequests() ? 3 : 6;
    if (number == checker.newest().number() && (number == 0 || prng.chance(1, pollsPerChange))) {
      checker.add(checker.newest().next(prng));
    }
    if (number == checker.newest().number()) {
      start();
    } else {
      ByteBuffer change = UserCodec.encodeChange(report.version(), checker.newest().table());
      link.askOnce(node, ClientCommand.SET_USERS, change, _ -> start());
    }
  }

  private void write(int node) {
    String key = TenantRequests.anyKey(prng);
    transact(node, new Transaction().put(key, checker.newValue(key)), this::start);
  }

  private void lease(int node) {
    Transaction join =
        new Transaction()
            .inLease(LEASE_NAME, 0)
            .putLeased(LEASED_KEY, checker.newValue(LEASED_KEY));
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

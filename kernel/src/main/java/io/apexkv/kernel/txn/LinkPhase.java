package io.apexkv.kernel.txn;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.LeaseLink;
import io.apexkv.kernel.txn.StepCalls.Reply;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.LeaseStep;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Precedes a transaction with a PUT_LEASED: links the lease at its home, and then begins its
 * proxies. It writes their ids into the clauses, so that each participant can vote alone. It takes
 * no locks, because the guard checks the lease again.
 */
final class LinkPhase implements PendingTxn.Phase {

  /** No lease has this id. The transaction then fails as usual, in its session. */
  private static final long ENDED = Long.MAX_VALUE;

  private final TxnCoordinator coordinator;
  private final PendingTxn txn;
  private final Placement placement;
  private final Clauses clauses = new Clauses();
  private final int guard;
  private final long home;

  /** The steps to send at the next tick. */
  private final ArrayDeque<Runnable> unsent = new ArrayDeque<>();

  /** The partitions that may lack their proxy. */
  private final TreeSet<Long> awaited = new TreeSet<>();

  LinkPhase(TxnCoordinator coordinator, PendingTxn txn, Clauses original, Placement placement) {
    this.coordinator = coordinator;
    this.txn = txn;
    this.placement = placement;
    ByteBuffer copy = original.copy();
    String problem = clauses.parse(copy, 0, copy.capacity(), Integer.MAX_VALUE);
    Check.that(problem == null, "a coordinated transaction is well formed");
    guard = clauses.indexOf(ClauseKind.LEASE);
    home = clauses.groupOf(guard, placement);
    ByteBuffer name = KeySpan.copyOf(copy, clauses.keyOffset(guard), clauses.keyLength(guard));
    ByteBuffer link = LeaseStep.frame(LeaseStep.LINK, home, clauses.number(guard), name);
    unsent.add(() -> send(link, this::linked));
    coordinator.beginAttempt(txn);
  }

  @Override
  public void tick() {
    if (txn.isAbandoned(coordinator.nowNanos())) {
      coordinator.end(txn, TxnCoordinator.NOT_RUN);
      return;
    }
    while (!unsent.isEmpty()) {
      unsent.remove().run();
    }
  }

  private void linked(Reply reply) {
    boolean lives = reply.code() == ClientAnswer.RESULTS;
    long proxy = lives ? LeaseLink.decode(reply.payload(), 0).proxy() : ENDED;
    long lease = lives ? LeaseLink.leaseOf(proxy) : ENDED;
    for (int i = 0; i < clauses.count(); i++) {
      if (i == guard || clauses.kind(i) == ClauseKind.PUT_LEASED) {
        long group = clauses.groupOf(i, placement);
        boolean isRemote = lives && group != home;
        clauses.buffer().putLong(clauses.numberOffset(i), isRemote ? proxy : lease);
        if (isRemote && awaited.add(group)) {
          send(LeaseStep.frame(LeaseStep.PROXY, group, proxy, reply.payload()), _ -> done(group));
        }
      }
    }
    done(home);
  }

  private void done(long group) {
    awaited.remove(group);
    if (awaited.isEmpty()) {
      txn.phase = new QueuePhase(coordinator, txn, new TxnPlan(clauses, placement, null));
      txn.phase.tick();
    }
  }

  private void send(ByteBuffer frame, Consumer<Reply> callback) {
    coordinator.calls.send(
        frame,
        reply -> {
          if (!equals(txn.phase)) {
            return;
          }
          if (reply.code() != ClientAnswer.ERROR) {
            callback.accept(reply);
          } else if (ErrorCause.TXN_CONFLICT.matches(reply.error())
              || PreparePhase.isLeaderChange(reply.error())) {
            unsent.add(() -> send(frame, callback));
          } else {
            coordinator.end(txn, reply.error());
          }
        });
  }
}

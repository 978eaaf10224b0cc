package io.apexkv.etcd.service;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.etcd.link.ClusterAccess;
import io.apexkv.etcd.link.LeaderStatus;
import io.apexkv.kernel.wire.ErrorWord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;

/**
 * Holds requests and responses back until the endpoint's user table is current. The nodes see only
 * the endpoint's own login. So after a pause or a partition, nothing else keeps new data from a
 * caller who has lost its access meanwhile.
 */
final class UserTableGate {

  private static final String NO_USERS =
      ErrorWord.NO_LEADER + ": the endpoint can't read the users";

  private record Waiter(long sinceNanos, Runnable onCurrent, Runnable onFailure) {}

  private final ClusterAccess link;
  private final Scheduler scheduler;
  private final Supplier<LeaderStatus> status;
  private final Supplier<String> replica;
  private final Runnable refresh;
  private final long freshNanos;
  private final long timeoutNanos;

  private final Queue<Waiter> waitingForLeader = new ArrayDeque<>();
  private final List<Waiter> waitingForReplica = new ArrayList<>();
  private boolean isAskingReplica;

  /**
   * @param status has the table that authorizes calls
   * @param replica the address of the node that answers stale reads
   * @param refresh updates that status from the link
   */
  UserTableGate(
      ClusterAccess link,
      Scheduler scheduler,
      Supplier<LeaderStatus> status,
      Supplier<String> replica,
      Runnable refresh) {
    this.link = link;
    this.scheduler = scheduler;
    this.status = status;
    this.replica = replica;
    this.refresh = refresh;
    freshNanos = link.timeouts().freshUsers().toNanos();
    timeoutNanos = link.timeouts().request().toNanos();
  }

  /** By the clock, because no tick passes while the process is paused. */
  boolean isOpen() {
    return scheduler.nanoTime() - status.get().askedNanos() < freshNanos;
  }

  /** Waits for the leader's table, for at most the timeout of a request. */
  void await(Runnable onCurrent, Runnable onTimeout) {
    waitingForLeader.add(new Waiter(scheduler.nanoTime(), onCurrent, onTimeout));
  }

  /**
   * Delays a response until the table is as new as its data. A replica may have caught up long
   * before the leader can be polled, so its data waits for its own table.
   */
  Completion guard(ClientRequest request, Completion completion) {
    boolean isStale = request.readFrom() == ReadFrom.STALE;
    boolean isWrite = request.isWrite();
    return outcome -> {
      if (!(outcome instanceof Outcome.Value) || (!isStale && isOpen())) {
        completion.completed(outcome);
        return;
      }
      Outcome failure = isWrite ? new Outcome.Unknown(NO_USERS) : new Outcome.Failed(NO_USERS);
      (isStale ? waitingForReplica : waitingForLeader)
          .add(
              new Waiter(
                  scheduler.nanoTime(),
                  () -> completion.completed(outcome),
                  () -> completion.completed(failure)));
      askReplica();
    };
  }

  /** Call it after each refresh. Slow polls never open the gate, but each frees earlier waiters. */
  void release() {
    while (!waitingForLeader.isEmpty()) {
      long sinceNanos = waitingForLeader.element().sinceNanos();
      if (isOpen() || status.get().askedNanos() - sinceNanos > 0) {
        waitingForLeader.remove().onCurrent().run();
      } else if (scheduler.nanoTime() - sinceNanos >= timeoutNanos) {
        waitingForLeader.remove().onFailure().run();
      } else {
        return;
      }
    }
  }

  /** One request serves all responses that have arrived before it. */
  private void askReplica() {
    if (isAskingReplica || waitingForReplica.isEmpty()) {
      return;
    }
    isAskingReplica = true;
    List<Waiter> batch = List.copyOf(waitingForReplica);
    waitingForReplica.clear();
    var _ =
        link.pollUsersAt(replica.get())
            .whenCompleteAsync(
                (_, failure) -> {
                  isAskingReplica = false;
                  askReplica();
                  refresh.run();
                  batch.forEach(
                      each -> (failure == null ? each.onCurrent() : each.onFailure()).run());
                },
                scheduler);
  }
}

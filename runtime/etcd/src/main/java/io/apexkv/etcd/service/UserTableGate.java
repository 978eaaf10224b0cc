package io.apexkv.etcd.service;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.etcd.link.ClusterAccess;
import io.apexkv.etcd.link.LeaderStatus;
import io.apexkv.kernel.wire.ErrorWord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Holds requests and responses back until the endpoint's user table is current. The nodes see only
 * the endpoint's own login. So after a pause or a partition, nothing else keeps new data from a
 * caller who has lost its access meanwhile.
 */
final class UserTableGate {

  private static final String NO_USERS =
      ErrorWord.NO_LEADER + ": the endpoint can't read the users";

  /** Its action is told whether the table has become current. */
  private record Waiter(long sinceNanos, Consumer<Boolean> action) {}

  private final ClusterAccess link;
  private final Scheduler scheduler;
  private final Supplier<LeaderStatus> status;
  private final Runnable refresh;
  private final long freshNanos;
  private final long timeoutNanos;
  private final long maxHeldBytes;

  private final Queue<Waiter> waitingForLeader = new ArrayDeque<>();

  /** For each replica that is being polled, the responses that wait for its next poll. */
  private final Map<String, List<Consumer<Boolean>>> waitingForReplica = new HashMap<>();

  private long heldBytes;

  /**
   * @param status has the table that authorizes calls
   * @param refresh updates that status from the link
   * @param maxHeldBytes for responses, which are not in their calls' budget yet
   */
  UserTableGate(
      ClusterAccess link,
      Scheduler scheduler,
      Supplier<LeaderStatus> status,
      Runnable refresh,
      long maxHeldBytes) {
    this.link = link;
    this.scheduler = scheduler;
    this.status = status;
    this.refresh = refresh;
    this.maxHeldBytes = maxHeldBytes;
    freshNanos = link.timeouts().freshUsers().toNanos();
    timeoutNanos = link.timeouts().request().toNanos();
  }

  /** By the clock, because no tick passes while the process is paused. */
  boolean isOpen() {
    return scheduler.nanoTime() - status.get().askedNanos() < freshNanos;
  }

  /** Waits for the leader's table. The action gets false after the timeout of a request. */
  void await(Consumer<Boolean> action) {
    waitingForLeader.add(new Waiter(scheduler.nanoTime(), action));
  }

  /** Delays a response while the gate is closed. */
  Completion guard(ClientRequest request, Completion completion) {
    boolean isWrite = request.isWrite();
    return outcome -> {
      if (isOpen()) {
        completion.completed(outcome);
      } else {
        hold(outcome, isWrite, completion, this::await);
      }
    };
  }

  /**
   * While the gate is closed, delays the response of a stale read until the table is as new as its
   * replica's. A replica may have caught up long before the leader can be polled.
   */
  Completion guardStale(String replica, Completion completion) {
    return outcome -> {
      if (isOpen()) {
        completion.completed(outcome);
      } else {
        hold(outcome, false, completion, action -> awaitReplica(replica, action));
      }
    };
  }

  private void hold(
      Outcome outcome, boolean isWrite, Completion completion, Consumer<Consumer<Boolean>> wait) {
    if (!(outcome instanceof Outcome.Value value)) {
      completion.completed(outcome);
      return;
    }
    Outcome failure = isWrite ? new Outcome.Unknown(NO_USERS) : new Outcome.Failed(NO_USERS);
    if (heldBytes > maxHeldBytes) {
      completion.completed(failure);
      return;
    }
    heldBytes += value.bytes().length;
    wait.accept(
        isCurrent -> {
          heldBytes -= value.bytes().length;
          completion.completed(isCurrent ? outcome : failure);
        });
  }

  /** Call it after each refresh. A slow poll opens no gate, but releases earlier waiters. */
  void release() {
    while (!waitingForLeader.isEmpty()) {
      long sinceNanos = waitingForLeader.element().sinceNanos();
      boolean isCurrent = isOpen() || status.get().askedNanos() - sinceNanos > 0;
      if (!isCurrent && scheduler.nanoTime() - sinceNanos < timeoutNanos) {
        return;
      }
      waitingForLeader.remove().action().accept(isCurrent);
    }
  }

  private void awaitReplica(String replica, Consumer<Boolean> action) {
    List<Consumer<Boolean>> next = waitingForReplica.get(replica);
    if (next == null) {
      poll(replica, List.of(action));
    } else {
      next.add(action);
    }
  }

  /** One poll serves all responses that have arrived before it. */
  private void poll(String replica, List<Consumer<Boolean>> batch) {
    List<Consumer<Boolean>> next = new ArrayList<>();
    waitingForReplica.put(replica, next);
    Runnable pollAgain =
        () -> {
          waitingForReplica.remove(replica);
          if (!next.isEmpty()) {
            poll(replica, next);
          }
        };
    var _ =
        link.pollUsersAt(replica)
            .whenComplete(
                (_, failure) -> { // separate tasks, so that an exception strands no other waiter
                  scheduler.execute(refresh);
                  batch.forEach(action -> scheduler.execute(() -> action.accept(failure == null)));
                  scheduler.execute(pollAgain);
                });
  }
}

package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongQueue;

/**
 * Linearizable reads without a log entry (thesis, 6.4): a read remembers the commit index, and is
 * confirmed when a majority has proved, after the read came, that it still follows this leader.
 *
 * <p>The proofs are numbered. A read joins the next <em>round</em>, the one that no message carries
 * yet; the messages of the next flush begin it; a peer's answer to any message of this round or a
 * later one counts. So all reads of a batch share one round, and a message that was sent before the
 * read came never counts for it. Under a {@link ReadLease} a read needs no round.
 */
final class ReadIndex {

  private final Replicas replicas;
  private final ReadLease lease;
  private final ReadIndexTargets asked;

  /** A read under the lease has found it due for renewal. */
  private boolean renews;

  /** A backup needs a round, even under the lease. */
  private boolean isRequested;

  /**
   * The latest round that messages carry. It never goes back, also over terms: so what was answered
   * in an earlier term never counts for a read of a later one.
   */
  private long sentRound;

  /** Reads without a majority yet, in order of their rounds. */
  private final LongQueue waitingRounds = new LongQueue();

  private final LongQueue waitingIndexes = new LongQueue();
  private final LongQueue waitingCookies = new LongQueue();

  private final LongQueue confirmedIndexes = new LongQueue();
  private final LongQueue confirmedCookies = new LongQueue();
  private final LongQueue failedCookies = new LongQueue();

  ReadIndex(Replicas replicas, ReadLease lease, ReadIndexTargets asked) {
    this.asked = asked;
    this.replicas = replicas;
    this.lease = lease;
  }

  /** Leadership ends: what is not confirmed never will be. */
  void stepDown() {
    while (!waitingCookies.isEmpty()) {
      failedCookies.addLast(waitingCookies.removeFirst());
    }
    waitingRounds.clear();
    waitingIndexes.clear();
    lease.stepDown();
    asked.stepDown();
  }

  void register(long nowNanos, long readIndex, long cookie) {
    waitingRounds.addLast(sentRound + 1);
    waitingIndexes.addLast(readIndex);
    waitingCookies.addLast(cookie);
    if (lease.holds(nowNanos)) {
      Check.that(
          lease.endNanos() - nowNanos <= LeasePromise.NANOS / 10 * 9,
          "a lease ends well before its promises");
      confirmUpTo(Long.MAX_VALUE);
      renews = lease.isDue(nowNanos);
    } else if (replicas.isAlone()) {
      // Nobody is asked, and a later write may be committed before the next flush.
      beginRound(nowNanos);
    }
  }

  void requestRound() {
    isRequested = true;
  }

  /** Messages are about to be sent: begins the next round if a read or the lease waits for it. */
  void beginRound(long nowNanos) {
    if (renews || isRequested || (!waitingRounds.isEmpty() && waitingRounds.last() > sentRound)) {
      renews = false;
      isRequested = false;
      sentRound++;
      if (lease.isUsed() && !replicas.isAlone()) {
        sentRound |= LeasePromise.ASKED;
        lease.began(nowNanos, sentRound);
      }
      confirm();
    }
    asked.onFlush(nowNanos, needsAnswers());
  }

  /** Whether anything waits for answers to the latest round. */
  boolean needsAnswers() {
    return waiting() > 0 || lease.isAsking();
  }

  ReadIndexTargets asked() {
    return asked;
  }

  ReadLease lease() {
    return lease;
  }

  /** The round that messages carry. */
  long sentRound() {
    return sentRound;
  }

  /** A voter answered a message of this round, in the current term. Returns whether it is new. */
  boolean answered(Replica voter, long round) {
    boolean isNew = round <= sentRound && voter.rounds.answered(round);
    if (isNew) {
      confirm();
    }
    return isNew;
  }

  /** Takes the next read whose fate is known; confirmed ones first, each kind in order. */
  boolean poll(ReadSlot out) {
    if (!confirmedCookies.isEmpty()) {
      out.set(confirmedCookies.removeFirst(), confirmedIndexes.removeFirst(), true);
      return true;
    }
    if (!failedCookies.isEmpty()) {
      out.set(failedCookies.removeFirst(), 0, false);
      return true;
    }
    return false;
  }

  /** Whether {@link #poll} has an answer. */
  boolean hasFates() {
    return !confirmedCookies.isEmpty() || !failedCookies.isEmpty();
  }

  /** How many reads wait for their round. */
  int waiting() {
    return waitingCookies.size();
  }

  /** Whether a read waits, for its round or to be polled. */
  boolean isBusy() {
    return waiting() > 0 || hasFates();
  }

  /** Confirms the reads whose round a majority has answered; also after the voters have changed. */
  void confirm() {
    replicas.self().rounds.answered(sentRound);
    long confirmedRound = answeredByMajority();
    lease.confirmed(confirmedRound);
    asked.confirmed(confirmedRound);
    confirmUpTo(confirmedRound);
  }

  private void confirmUpTo(long round) {
    while (!waitingRounds.isEmpty() && waitingRounds.first() <= round) {
      waitingRounds.removeFirst();
      confirmedIndexes.addLast(waitingIndexes.removeFirst());
      confirmedCookies.addLast(waitingCookies.removeFirst());
    }
  }

  private long answeredByMajority() {
    return replicas.voters().reachedByMajority(voter -> voter.rounds.lastAnswered());
  }

  /** Checks the queues against each other, and against the rounds. */
  void audit(boolean leads) {
    Check.that(
        waitingRounds.size() == waiting()
            && waitingIndexes.size() == waiting()
            && confirmedIndexes.size() == confirmedCookies.size(),
        "each read has a round and an index");
    Check.that(leads || waiting() == 0, "only a leader has unconfirmed reads", waiting());
    Check.that(
        waiting() == 0 || waitingRounds.first() > answeredByMajority(),
        "a read waits only for a round that lacks a majority");
    Check.that(asked.confirmedRound() <= sentRound, "only a round that was sent is confirmed");
  }
}

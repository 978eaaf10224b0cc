package io.apexkv.kernel.swim;

import io.apexkv.kernel.GossipTiming;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.swim.Opinion.State;

/**
 * This node's rounds of probes (SWIM, sections 3.1 and 4.3).
 *
 * <pre>
 *   the round begins     PING to the next server in turn, and to each accused one
 *   after the timeout    for each target that is silent, PING_REQ to three helpers
 *   the round ends       each target that is still silent has missed its probe
 * </pre>
 *
 * Each wait counts from the step before it. So a node that stood still skips no step, and does not
 * blame others for the time that it has lost.
 */
final class Probes {

  private static final int HELPERS = 3;
  private static final int PROBES_UNTIL_WARNING = 3;
  private static final int ROUNDS_UNTIL_DEAF = 3;
  private static final int PURPOSE_ROUND = 0x5318;
  private static final int PURPOSE_HELPERS = 0x5319;

  private final GossipTiming timing;
  private final long seed;
  private final Beliefs beliefs;
  private final LocalHealth health;
  private final DatagramQueue queue;

  /** Begins at a random number, so that an answer to an earlier process does not count. */
  private int round;

  /** The place of the server whose turn was last. */
  private int turn;

  private long beganNanos;
  private long deadlineNanos = Long.MAX_VALUE;
  private boolean hasAskedHelpers;

  /** An ACK or a NACK of this round has come. */
  private boolean isAnswered;

  /** Rounds that began since the last datagram came. */
  private long quietRounds;

  private boolean isDeaf;

  Probes(GossipTiming timing, long seed, Beliefs beliefs, LocalHealth health, DatagramQueue queue) {
    this.timing = timing;
    this.seed = seed;
    this.beliefs = beliefs;
    this.health = health;
    this.queue = queue;
    round = (int) Streams.draw(seed, PURPOSE_ROUND, 0, 0, 0);
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /** Whether frames reach this node, but datagrams do not. Then it accuses nobody. */
  boolean isDeaf() {
    return isDeaf;
  }

  void beginRound(long nowNanos) {
    round++;
    quietRounds++;
    beganNanos = nowNanos;
    deadlineNanos = nowNanos + health.stretch(timing.timeoutNanos());
    hasAskedHelpers = false;
    isAnswered = false;
    takeTurn();
    for (int i = 0; i < beliefs.size(); i++) {
      Belief other = beliefs.at(i);
      other.isAwaited |= other.isAccused() && other.state() != State.DEAD;
      if (other.isAwaited) {
        ping(other);
      }
    }
  }

  /** The dead cost no round. But they get a PING in their turn, in case a cut has healed. */
  private void takeTurn() {
    for (int i = 0; i < beliefs.size(); i++) {
      turn = (turn + 1) % beliefs.size();
      Belief next = beliefs.at(turn);
      if (next.state() != State.DEAD) {
        next.isAwaited = true;
        return;
      }
      ping(next);
    }
  }

  void ping(Belief target) {
    queue.add(Datagram.PING, target.server(), round, beliefs.self(), target.server());
  }

  /** A valid datagram of any kind has come. */
  void onDatagram() {
    quietRounds = 0;
    isDeaf = false;
  }

  /** An ACK or a NACK for this node has come. */
  void onAnswer(int itsRound, Belief target, boolean isAck) {
    if (itsRound == round) {
      isAnswered = true;
      if (isAck) {
        target.answered();
      }
    }
  }

  /** Does the step whose deadline has come. */
  void step(long nowNanos, Host host) {
    if (hasAskedHelpers) {
      endRound(nowNanos, host);
      beginRound(nowNanos);
      return;
    }
    hasAskedHelpers = true;
    deadlineNanos = nowNanos + health.stretch(timing.intervalNanos() - timing.timeoutNanos());
    for (int i = 0; i < beliefs.size(); i++) {
      Belief target = beliefs.at(i);
      if (target.isAwaited && !target.wasHeardSince(beganNanos)) {
        askHelpers(target);
      }
    }
  }

  private void askHelpers(Belief target) {
    long draw = Streams.draw(seed, PURPOSE_HELPERS, round, target.server(), 0);
    int first = (int) Streams.below(draw, beliefs.size());
    int asked = 0;
    for (int i = 0; i < beliefs.size() && asked < HELPERS; i++) {
      Belief helper = beliefs.at((first + i) % beliefs.size());
      if (helper.state() == State.ALIVE && !helper.isAwaited) {
        queue.add(Datagram.PING_REQ, helper.server(), round, beliefs.self(), target.server());
        asked++;
      }
    }
  }

  private void endRound(long nowNanos, Host host) {
    Check.that(
        nowNanos - beganNanos >= timing.intervalNanos(), "a target has a whole interval to answer");
    isDeaf |= quietRounds >= ROUNDS_UNTIL_DEAF && beliefs.isAnyHeardSince(beganNanos);
    boolean hasMissed = false;
    for (int i = 0; i < beliefs.size(); i++) {
      Belief target = beliefs.at(i);
      if (!target.isAwaited) {
        continue;
      }
      target.isAwaited = false;
      if (target.wasHeardSince(beganNanos)) {
        heardWithoutAck(target, host);
      } else if (!isDeaf) {
        target.missed(nowNanos, beliefs.self(), timing, beliefs.size() + 1);
        hasMissed = true;
      }
    }
    if (hasMissed && !isAnswered) {
      health.worsen();
    } else {
      health.improve();
    }
  }

  private void heardWithoutAck(Belief target, Host host) {
    target.probesWithoutAck++;
    if (target.probesWithoutAck == PROBES_UNTIL_WARNING) {
      host.trace(Trace.DATAGRAMS_UNANSWERED, 0, target.server(), PROBES_UNTIL_WARNING);
    }
  }
}

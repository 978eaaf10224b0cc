package io.apexkv.kernel.swim;

import io.apexkv.kernel.GossipTiming;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.swim.Opinion.State;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * What this node believes of another server. Accusations spread, but the state does not: nobody is
 * dead by hearsay.
 *
 * <pre>
 *   from      to        when
 *   ALIVE     SUSPECT   this node's probe fails, or it hears of the first accusation
 *   SUSPECT   DEAD      the suspicion is old enough, and two probes in a row have failed
 *   any       ALIVE     a higher incarnation is known, or the server is heard on its connection
 * </pre>
 */
final class Belief {

  private static final int MISSES_OF_THE_DEAD = 2;
  private static final long MILLI = 1_000_000;

  private final int server;

  /** The highest one that this node has heard of; 0 if none. All below is about this one. */
  private long incarnation;

  private final int[] accusers = new int[Suspicion.ENOUGH_ACCUSERS];
  private int accuserCount;

  /** When the first accuser's probe failed, on this node's clock. Only valid with an accuser. */
  private long accusedNanos;

  /** This node's probes that failed in a row. */
  private int misses;

  private State state = State.ALIVE;
  private State tracedState = State.ALIVE;

  /** When a frame last came over its connection. */
  private long heardNanos = Long.MIN_VALUE;

  /** It is a target of this round, and has not answered yet. */
  boolean isAwaited;

  /** Probes in a row in which it was heard on its connection, but sent no ACK. */
  int probesWithoutAck;

  Belief(int server) {
    this.server = server;
  }

  int server() {
    return server;
  }

  State state() {
    return state;
  }

  boolean isAccused() {
    return accuserCount > 0;
  }

  boolean wasHeardSince(long nanos) {
    return heardNanos >= nanos;
  }

  /** A frame came over its connection. Accusations stay, because only the server can end them. */
  void heard(long nowNanos) {
    heardNanos = nowNanos;
    misses = 0;
    state = State.ALIVE;
  }

  void answered() {
    isAwaited = false;
    misses = 0;
    probesWithoutAck = 0;
  }

  /** A probe of this node has failed. */
  void missed(long nowNanos, int self, GossipTiming timing, int servers) {
    accuse(self, nowNanos);
    misses++;
    boolean isOver = nowNanos - accusedNanos >= Suspicion.nanos(timing, accuserCount, servers);
    state = isOver && misses >= MISSES_OF_THE_DEAD ? State.DEAD : State.SUSPECT;
    Check.that(
        state != State.DEAD || nowNanos - accusedNanos >= timing.minSuspicionNanos(),
        "a suspect has had its time to refute",
        server);
  }

  /** Takes in what another server says of this one (SWIM, section 4.2). */
  void merge(long nowNanos, ByteBuffer buffer, int row) {
    long said = Datagram.incarnation(buffer, row);
    if (said < incarnation) {
      return;
    }
    if (said > incarnation) {
      incarnation = said;
      accuserCount = 0;
      misses = 0;
      isAwaited = false; // that probe was for the incarnation before
      state = State.ALIVE;
    }
    for (int i = 0; i < accusers.length; i++) {
      int accuser = Datagram.accuser(buffer, row, i);
      if (accuser != 0) {
        accuse(accuser, nowNanos - Datagram.suspectMillis(buffer, row) * MILLI);
      }
    }
  }

  private void accuse(int accuser, long sinceNanos) {
    if (!isAccused()) {
      state = State.SUSPECT;
      accusedNanos = sinceNanos;
    }
    accusedNanos = Math.min(accusedNanos, sinceNanos);
    for (int i = 0; i < accuserCount; i++) {
      if (accusers[i] == accuser) {
        return;
      }
    }
    if (accuserCount < accusers.length) {
      accusers[accuserCount++] = accuser;
    }
  }

  void write(long nowNanos, ByteBuffer buffer, int row) {
    Datagram.putRow(buffer, row, server, incarnation, suspectMillis(nowNanos));
    for (int i = 0; i < accusers.length; i++) {
      Datagram.putAccuser(buffer, row, i, i < accuserCount ? accusers[i] : 0);
    }
  }

  /** Tells the host if the state has changed since the last call. */
  void trace(long nowNanos, Host host) {
    if (state == tracedState) {
      return;
    }
    tracedState = state;
    switch (state) {
      case ALIVE -> host.trace(Trace.SERVER_ALIVE, 0, server, incarnation);
      case SUSPECT -> host.trace(Trace.SERVER_SUSPECT, 0, server, accusers[0]);
      case DEAD -> host.trace(Trace.SERVER_DEAD, 0, server, suspectMillis(nowNanos));
    }
  }

  Opinion opinion(long nowNanos) {
    List<Integer> known = new ArrayList<>();
    for (int i = 0; i < accuserCount; i++) {
      known.add(accusers[i]);
    }
    Collections.sort(known);
    return new Opinion(server, state, suspectMillis(nowNanos), known);
  }

  private long suspectMillis(long nowNanos) {
    return isAccused() ? (nowNanos - accusedNanos) / MILLI : 0;
  }

  void audit() {
    Check.that(state == State.ALIVE || isAccused(), "nobody is suspect without an accuser", server);
    for (int i = 0; i < accuserCount; i++) {
      for (int other = 0; other < i; other++) {
        Check.that(accusers[i] != accusers[other], "an accuser counts once", server);
      }
    }
  }
}

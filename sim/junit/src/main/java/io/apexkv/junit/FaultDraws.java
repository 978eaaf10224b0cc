package io.apexkv.junit;

import io.apexkv.junit.SeededFault.Kind;
import io.apexkv.junit.SeededFault.Trigger;
import io.apexkv.sim.event.Luck;
import io.apexkv.sim.event.Purpose;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Draws the faults of a seed. A fault of servers strikes while a request is in flight, and ends
 * mostly soon, sometimes much later than a client waits. It seldom falls between a write and its
 * answer, so another fault aims there.
 *
 * <p>Faults of single clients aim at the gaps between their operations. They get rarer at each
 * <i>place</i>, such as a put after a get, that they have struck. So a loop makes progress, and the
 * code after it still gets its faults.
 */
final class FaultDraws {

  private static final long MILLI = 1_000_000L;

  /** Faults of servers begin so soon after a request; an answer takes about a millisecond. */
  static final long MAX_DELAY_NANOS = 2 * MILLI;

  private static final long SHORT_NANOS = 400 * MILLI;
  private static final long LONG_NANOS = 45_000 * MILLI;

  /** A long fault of a client outlasts at least the default request timeout. */
  private static final long TIMEOUT_NANOS = 5_000 * MILLI;

  /** To outlast a longer TTL would take too much CPU time. */
  private static final long MAX_TTL_MILLIS = 300_000;

  // One moment in so many brings a fault.
  private static final int SERVER_RARITY = 4;
  private static final int UNKNOWN_RARITY = 64;
  private static final int CRITICAL_RARITY = 2;
  private static final int OTHER_RARITY = 32;

  private final Luck luck;
  private final int groups;

  // Each seed leaves some faults out, because one fault often hides another (swarm testing).
  private final boolean strikesServers;
  private final boolean aimsAtAnswers;
  private final boolean aimsOnlyAtWrites;

  private final Map<String, Integer> strikesByPlace = new HashMap<>();
  private final String[] lastRequests = new String[SimulatedCluster.MOST_CLIENTS];

  /** By client: the longest TTL of its locks, leases and keys. */
  private final long[] ttlNanos = new long[SimulatedCluster.MOST_CLIENTS];

  private int requests;
  private int clientDraws;

  FaultDraws(Luck luck, int groups) {
    this.luck = luck;
    this.groups = groups;
    strikesServers = clientDraw(2) == 0;
    aimsAtAnswers = clientDraw(3) == 0;
    aimsOnlyAtWrites = clientDraw(2) == 0;
  }

  List<SeededFault> beforeRequest(Trigger at, Operation operation) {
    requests++;
    List<SeededFault> faults = new ArrayList<>();
    boolean isCritical = operation.isWrite() && !operation.isOnLock();
    if ((operation.isWrite() && requestDraw(UNKNOWN_RARITY, 5) == 0)
        || (isCritical && aimsAtAnswers && strikes("answer", at, CRITICAL_RARITY))) {
      faults.add(SeededFault.ofClient(at, Kind.UNKNOWN_OUTCOME, 0));
    }
    if (strikesServers && requestDraw(SERVER_RARITY, 0) == 0) {
      faults.add(serverFault(at));
    }
    faults.addAll(isCritical ? clientFault(at, CRITICAL_RARITY) : besideWrites(at, OTHER_RARITY));
    if (operation.ttlMillis() <= MAX_TTL_MILLIS) {
      ttlNanos[at.client()] = Math.max(ttlNanos[at.client()], operation.ttlMillis() * MILLI);
    }
    lastRequests[at.client()] = at.moment();
    return faults;
  }

  /** A pause here makes the answer outdated before the application sees it. */
  List<SeededFault> afterRequest(Trigger at) {
    return besideWrites(at, OTHER_RARITY / 2);
  }

  /** Just after a lock is granted, or before a watch begins. */
  List<SeededFault> atCriticalMoment(Trigger at) {
    return besideWrites(at, CRITICAL_RARITY);
  }

  private List<SeededFault> besideWrites(Trigger at, long rarity) {
    return aimsOnlyAtWrites ? List.of() : clientFault(at, rarity);
  }

  private boolean strikes(String fault, Trigger at, long rarity) {
    String place = fault + lastRequests[at.client()] + at.moment() + ttlNanos[at.client()];
    int earlier = strikesByPlace.getOrDefault(place, 0);
    boolean strikes = clientDraw(rarity << (2 * earlier)) == 0;
    strikesByPlace.put(place, earlier + (strikes ? 1 : 0));
    return strikes;
  }

  private SeededFault serverFault(Trigger at) {
    return new SeededFault(
        at,
        Kind.values()[(int) requestDraw(8, 1)],
        1 + (int) requestDraw(groups, 6),
        requestDraw(MAX_DELAY_NANOS, 4),
        1 + requestDraw(requestDraw(4, 2) == 0 ? LONG_NANOS : SHORT_NANOS, 3));
  }

  private List<SeededFault> clientFault(Trigger at, long rarity) {
    if (!strikes("client", at, rarity)) {
      return List.of();
    }
    long ttl = ttlNanos[at.client()];
    long limitNanos = Math.max(ttl, TIMEOUT_NANOS);
    boolean isShort = clientDraw(ttl > 0 ? 8 : 2) == 0;
    long nanos =
        isShort ? MILLI + clientDraw(SHORT_NANOS) : limitNanos * 5 / 4 + clientDraw(limitNanos / 2);
    Kind kind = clientDraw(4) == 0 ? Kind.ISOLATE_CLIENT : Kind.PAUSE_CLIENT;
    return List.of(SeededFault.ofClient(at, kind, nanos));
  }

  private long requestDraw(long bound, int which) {
    return luck.below(bound, Purpose.FAULT, requests, which, -1);
  }

  private long clientDraw(long bound) {
    return luck.below(bound, Purpose.FAULT, ++clientDraws, 0, -2);
  }
}

package io.apexkv.client.core;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Verifies the cluster identity of new connections before they carry requests, and decides which
 * cluster the client belongs to. See "The right cluster" in {@code
 * docs/reference/wire-protocol.md}.
 *
 * <p>If a node is not known to be in the client's cluster, and no connection to that cluster is
 * open, all addresses are probed. Connections that respond are <em>held</em> until the decision.
 *
 * <pre>
 *   a node of the client's cluster responds   the others are rejected
 *   the seeds that respond agree              a new client adopts their cluster; any other only a
 *                                             restored or refounded descendant of its own
 *   they disagree                             all are rejected; a new client's requests fail
 * </pre>
 */
final class ClusterVerifier {

  private static final long MILLI = 1_000_000L;

  /** How long a new client waits for the other seeds when most of them agree. */
  static final long GRACE_NANOS = 250 * MILLI;

  // Reconnect backoff for an address whose node was rejected.
  private static final long UNCLEAR_BACKOFF_NANOS = 100 * MILLI;
  private static final long SEED_BACKOFF_NANOS = 1_000 * MILLI;
  static final long FOREIGN_BACKOFF_NANOS = 60_000 * MILLI;

  private static final String FOREIGN =
      "a node of another cluster answers there; only a new client can use that cluster";
  private static final String UNCLEAR = "it is not clear yet whether it is of this cluster";

  /** Callbacks into the client core. */
  interface Core {
    /** A node of the right cluster has answered on a new connection. */
    void accept(NodeLink link, ClusterDescription description);

    /** Forgets the cluster that was known, and closes all connections but this one. */
    void switchCluster(NodeLink seed);

    /** Answers DESCRIBE calls to a node that does not know its incarnation yet. */
    void show(NodeLink link, ClusterDescription description);

    /** Fails all requests. None has been sent. */
    void refuseAll(String message);

    /** Refreshes the cluster description, which may be stale. */
    void describeAgain();
  }

  private record Held(NodeLink link, ClusterDescription description, ToldIdentity identity) {}

  private final NodeLinks links;
  private final Topology topology;
  private final Core core;
  private final List<NodeLink> awaited = new ArrayList<>();
  private final List<Held> held = new ArrayList<>();
  private final UnconfirmedIdentityTimer unconfirmed = new UnconfirmedIdentityTimer();
  private @Nullable ToldIdentity known;
  private Era era = new Era();
  private long graceEndsNanos = TimerQueue.NONE;
  private long firstDisagreedNanos = TimerQueue.NONE;

  ClusterVerifier(NodeLinks links, Topology topology, Core core) {
    this.links = links;
    this.topology = topology;
    this.core = core;
  }

  /** The client's cluster, once a node has described it. */
  ToldIdentity known() {
    return Objects.requireNonNull(known);
  }

  synchronized Era era() {
    return era;
  }

  synchronized void inherit(ClusterVerifier predecessor) {
    known = predecessor.known;
    era = predecessor.era();
  }

  void expect(ToldIdentity cluster) {
    known = cluster;
  }

  /** A new client connects to all seeds at once, so that unresponsive seeds time out together. */
  void prepare(long nowNanos) {
    if (known == null) {
      links.connectSeedsBut(List.of(), nowNanos);
    }
  }

  /** A node has described itself on an open connection. False if its cluster was refounded. */
  boolean described(NodeLink link, ClusterDescription description, long nowNanos) {
    ToldIdentity reported = ToldIdentity.of(description);
    if (known != null && known.excludes(reported)) {
      links.dismiss(link, FOREIGN, 0, nowNanos);
      return false;
    }
    known = known == null ? null : known.with(reported);
    unconfirmed.observe(reported, nowNanos);
    return true;
  }

  /** A node has described itself on a new connection. */
  void greeted(NodeLink link, ClusterDescription description, long nowNanos) {
    Held answer = new Held(link, description, ToldIdentity.of(description));
    boolean isInDoubt =
        known != null && known.mayBecome(answer.identity) && unconfirmed.lasts(nowNanos);
    if (isInDoubt && answer.identity.incarnation() != 0) {
      closeOpenLinks(nowNanos);
    }
    boolean cannotDecide = isInDoubt && !answer.identity.isSure() && !held.isEmpty();
    if (known != null && known.admits(answer.identity) && !cannotDecide) {
      known = known.with(answer.identity);
      unconfirmed.observe(answer.identity, nowNanos);
      List<Held> others = end();
      core.accept(link, description);
      others.forEach(other -> reject(other, nowNanos));
    } else if (known != null && links.isAnyOpen()) {
      boolean hasSameId = known.hasIdOf(answer.identity);
      reject(answer, nowNanos);
      if (hasSameId) {
        core.describeAgain(); // the open connections may report the new incarnation by now
      }
    } else {
      if (held.isEmpty()) {
        probeAll(nowNanos);
      }
      awaited.remove(link);
      held.add(answer);
      links.hold(link);
      decide(nowNanos);
    }
  }

  /** The client never uses nodes with and without an incarnation together. */
  private void closeOpenLinks(long nowNanos) {
    for (NodeLink link : List.copyOf(links.all())) {
      if (link.state == NodeLink.State.CONNECTED) {
        links.dismiss(link, UNCLEAR, 0, nowNanos);
      }
    }
  }

  private void probeAll(long nowNanos) {
    for (NodeLink link : links.all()) {
      if (link.isSeed || topology.isMember(link)) {
        awaited.add(link);
        links.connect(link, nowNanos);
      }
    }
  }

  /** Called when a connection has failed, after its calls were notified. */
  void down(NodeLink link, long nowNanos) {
    if (awaited.remove(link) || held.removeIf(answer -> answer.link == link)) {
      decide(nowNanos);
    }
  }

  long nextDeadlineNanos() {
    return graceEndsNanos;
  }

  void onTime(long nowNanos) {
    if (nowNanos >= graceEndsNanos) {
      awaited.clear();
      decide(nowNanos);
    }
  }

  /** Whether a response counts. Behind port forwarding, advertised addresses may reach any node. */
  private boolean hasVote(Held answer) {
    return answer.link.isSeed
        || (known != null
            && known.hasIdOf(answer.identity)
            && (answer.link.trusted || known.incarnation() == 0));
  }

  private void decide(long nowNanos) {
    Held best = null;
    int votes = 0;
    for (Held vote : held) {
      if (!hasVote(vote)) {
        continue;
      }
      votes++;
      if (best == null || (!best.identity.isSure() && best.identity.admits(vote.identity))) {
        best = vote;
      } else if (!best.identity.agreesWith(vote.identity)) {
        disagree(best, vote, nowNanos);
        return;
      }
    }
    if (!held.isEmpty() && !awaited.isEmpty()) {
      if (known == null && 2 * votes > links.seeds()) {
        graceEndsNanos = Math.min(graceEndsNanos, nowNanos + GRACE_NANOS);
      }
    } else if (best == null
        || (known != null && (best.identity.admits(known) || !known.leadsTo(best.identity)))) {
      end().forEach(answer -> reject(answer, nowNanos));
    } else {
      adopt(best, nowNanos);
    }
  }

  private void disagree(Held one, Held other, long nowNanos) {
    if (known == null) {
      firstDisagreedNanos = Math.min(firstDisagreedNanos, nowNanos);
      if (one.identity.staysApartFrom(other.identity, nowNanos - firstDisagreedNanos)) {
        core.refuseAll(
            "WRONG_CLUSTER: "
                + one.link.address
                + " and "
                + other.link.address
                + " are of different clusters; give only the addresses of one");
      }
    }
    List<NodeLink> late = List.copyOf(awaited); // their responses would start another round
    end().forEach(answer -> reject(answer, nowNanos));
    late.forEach(link -> links.dismiss(link, UNCLEAR, UNCLEAR_BACKOFF_NANOS, nowNanos));
  }

  private void adopt(Held best, long nowNanos) {
    List<Held> answers = end();
    if (known != null && !known.mayBecome(best.identity)) {
      nextEra().end();
      core.switchCluster(best.link);
    }
    known = best.identity;
    core.accept(best.link, best.description);
    for (Held answer : answers) {
      if (answer.link.isHeld) {
        greeted(answer.link, answer.description, nowNanos);
      }
    }
  }

  /** Starts a new era, and returns the previous era. */
  private synchronized Era nextEra() {
    Era before = era;
    era = new Era();
    return before;
  }

  /** Finishes the probe round, and returns the held connections. */
  private List<Held> end() {
    List<Held> answers = List.copyOf(held);
    held.clear();
    awaited.clear();
    graceEndsNanos = TimerQueue.NONE;
    return answers;
  }

  private void reject(Held answer, long nowNanos) {
    long backoffNanos = answer.link.isSeed ? SEED_BACKOFF_NANOS : FOREIGN_BACKOFF_NANOS;
    boolean isForeign = known != null && known.excludes(answer.identity);
    if (known != null && answer.identity.admits(known)) {
      core.show(answer.link, answer.description);
    }
    if (isForeign) {
      links.dismiss(answer.link, FOREIGN, backoffNanos, nowNanos);
    } else {
      links.dismiss(answer.link, UNCLEAR, UNCLEAR_BACKOFF_NANOS, nowNanos);
    }
  }
}

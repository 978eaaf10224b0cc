package io.apexkv.kernel.swim;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.GossipTiming;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.swim.Opinion.State;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * One node's part in gossip. It does nothing until {@link #begin}, and nothing at all with {@link
 * GossipTiming#OFF}. Datagrams may be lost, doubled and late. Only {@link #setServers} and {@link
 * #opinions} allocate.
 */
public final class Gossip {

  /** The rounds of a node that doubts its own health take up to so many intervals. */
  public static final int MAX_SLOWDOWN = 8;

  private final ClusterId cluster;
  private final int self;
  private final GossipTiming timing;
  private final Beliefs beliefs;
  private final DatagramQueue queue;
  private final Probes probes;

  private boolean isRunning;

  /** A state may have changed since the last flush. */
  private boolean hasNews;

  /**
   * @param seed the process's own
   */
  public Gossip(ClusterId cluster, int self, GossipTiming timing, long seed) {
    this.cluster = cluster;
    this.self = self;
    this.timing = timing;
    LocalHealth health = new LocalHealth();
    beliefs = new Beliefs(self, seed, health);
    queue = new DatagramQueue(cluster, beliefs);
    probes = new Probes(timing, seed, beliefs, health, queue);
  }

  /** Tells which servers belong to the cluster from now on. Gossip itself never changes that. */
  public void setServers(List<Integer> servers) {
    if (timing.isOn()) {
      beliefs.setServers(servers);
    }
  }

  /**
   * Begins the first round.
   *
   * @param bootCounter durable, and higher than at any earlier start of this server
   */
  public void begin(long nowNanos, long bootCounter) {
    if (timing.isOn()) {
      isRunning = true;
      beliefs.begin(bootCounter);
      probes.beginRound(nowNanos);
    }
  }

  /** A connection came up, so one of its ends may be new. A PING tells each about the other. */
  public void peerUp(int peer) {
    Belief other = beliefs.find(peer);
    if (isRunning && other != null) {
      probes.ping(other);
    }
  }

  /** A frame came over the connection of a peer, so it is alive. */
  public void heard(long nowNanos, int peer) {
    Belief other = beliefs.find(peer);
    if (other != null) {
      hasNews |= other.state() != State.ALIVE;
      other.heard(nowNanos);
    }
  }

  /** Takes a datagram. One that is invalid, or from an unknown server, is dropped. */
  public void accept(long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    if (!isRunning
        || beliefs.find(peer) == null
        || !Datagram.isValid(buffer, offset, length, cluster, peer, self)) {
      return;
    }
    hasNews = true;
    probes.onDatagram();
    beliefs.merge(nowNanos, buffer, offset);
    int kind = Datagram.kind(buffer, offset);
    int round = Datagram.round(buffer, offset);
    int prober = Datagram.prober(buffer, offset);
    int target = Datagram.target(buffer, offset);
    Belief ofTarget = beliefs.find(target);
    if (kind == Datagram.PING) {
      queue.add(Datagram.ACK, peer, round, prober, self);
    } else if (kind == Datagram.PING_REQ) {
      help(nowNanos, round, peer, target);
    } else if (prober == self && ofTarget != null) {
      probes.onAnswer(round, ofTarget, kind == Datagram.ACK);
    } else if (kind == Datagram.ACK && peer == target && beliefs.find(prober) != null) {
      queue.add(Datagram.ACK, prober, round, prober, target);
    }
  }

  /** A helper remembers nothing: the target's ACK names the prober that it must be passed to. */
  private void help(long nowNanos, int round, int prober, int target) {
    Belief ofTarget = beliefs.find(target);
    boolean isHeard = ofTarget != null && ofTarget.wasHeardSince(nowNanos - timing.timeoutNanos());
    queue.add(isHeard ? Datagram.ACK : Datagram.NACK, prober, round, prober, target);
    if (ofTarget != null) {
      queue.add(Datagram.PING, target, round, prober, target);
    }
  }

  /** Does what is due, and gives the host all traces and datagrams. */
  public void flush(long nowNanos, Host host) {
    if (nowNanos >= probes.deadlineNanos()) {
      probes.step(nowNanos, host);
      hasNews = true;
    }
    if (hasNews) {
      hasNews = false;
      beliefs.trace(nowNanos, host);
    }
    queue.emit(nowNanos, host);
  }

  /** When {@link #flush} has something to do without a new input. */
  public long nextDeadlineNanos() {
    return probes.deadlineNanos();
  }

  /** Whether gossip works here, knows this other server, and does not take it for dead. */
  public boolean mayBeAlive(int server) {
    Belief other = beliefs.find(server);
    return hasOpinions() && other != null && other.state() != State.DEAD;
  }

  /** One for each server, this node included, ascending by id; none if gossip does not work. */
  public List<Opinion> opinions(long nowNanos) {
    List<Opinion> opinions = new ArrayList<>();
    if (hasOpinions()) {
      opinions.add(new Opinion(self, State.ALIVE, 0, List.of()));
      for (int i = 0; i < beliefs.size(); i++) {
        opinions.add(beliefs.at(i).opinion(nowNanos));
      }
      opinions.sort(Comparator.comparingInt(Opinion::server));
    }
    return opinions;
  }

  private boolean hasOpinions() {
    return isRunning && !probes.isDeaf();
  }

  public void audit() {
    for (int i = 0; i < beliefs.size(); i++) {
      beliefs.at(i).audit();
    }
  }
}

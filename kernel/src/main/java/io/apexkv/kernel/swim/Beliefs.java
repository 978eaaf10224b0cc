package io.apexkv.kernel.swim;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Streams;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** This node's own incarnation, and a {@link Belief} for each other server of the cluster. */
final class Beliefs {

  private static final int PURPOSE_ORDER = 0x5317;

  private final int self;
  private final long seed;
  private final LocalHealth health;

  /** In the order in which this node probes them. Each process has its own. */
  private List<Belief> others = new ArrayList<>();

  private long incarnation;
  private boolean hasRefuted;

  Beliefs(int self, long seed, LocalHealth health) {
    this.self = self;
    this.seed = seed;
    this.health = health;
  }

  /** A new boot outranks all that was said of earlier ones. */
  void begin(long bootCounter) {
    incarnation = bootCounter << Integer.SIZE;
  }

  /** Beliefs about the servers that stay are kept. A node that is not one of them keeps none. */
  void setServers(List<Integer> servers) {
    List<Belief> next = new ArrayList<>();
    for (int server : servers) {
      if (server != self && servers.contains(self)) {
        Belief known = find(server);
        next.add(known == null ? new Belief(server) : known);
      }
    }
    Check.that(next.size() < Config.MAX_SERVERS, "a datagram holds all servers", next.size());
    next.sort(Comparator.comparingLong(b -> Streams.draw(seed, PURPOSE_ORDER, b.server(), 0, 0)));
    others = next;
  }

  int self() {
    return self;
  }

  /** The number of other servers. */
  int size() {
    return others.size();
  }

  Belief at(int place) {
    return others.get(place);
  }

  /** Null for this node, and for a server that it does not know. */
  @Nullable
  Belief find(int server) {
    for (int i = 0; i < others.size(); i++) {
      if (others.get(i).server() == server) {
        return others.get(i);
      }
    }
    return null;
  }

  /** Whether a frame of any other server has come since then. */
  boolean isAnyHeardSince(long nanos) {
    for (int i = 0; i < others.size(); i++) {
      if (others.get(i).wasHeardSince(nanos)) {
        return true;
      }
    }
    return false;
  }

  /** Takes in the rows of a valid datagram. Rows of unknown servers add nobody. */
  void merge(long nowNanos, ByteBuffer buffer, int offset) {
    for (int i = 0; i < Datagram.rows(buffer, offset); i++) {
      int row = Datagram.row(offset, i);
      int server = Datagram.server(buffer, row);
      Belief belief = find(server);
      if (belief != null) {
        belief.merge(nowNanos, buffer, row);
      } else if (server == self) {
        refute(Datagram.incarnation(buffer, row), Datagram.accuser(buffer, row, 0) != 0);
      }
    }
  }

  /** Others know a higher incarnation only if a copy of this node's disk was started too. */
  private void refute(long said, boolean isAccused) {
    if (said > incarnation || (said == incarnation && isAccused)) {
      incarnation = Math.min(said + 1, Datagram.MAX_INCARNATION);
      hasRefuted = true;
      health.worsen();
    }
  }

  /** Writes a row for each server, this node first, and returns their number. */
  int write(long nowNanos, ByteBuffer buffer) {
    Datagram.putRow(buffer, Datagram.row(0, 0), self, incarnation, 0);
    for (int i = 0; i < others.size(); i++) {
      others.get(i).write(nowNanos, buffer, Datagram.row(0, i + 1));
    }
    return others.size() + 1;
  }

  /** Tells the host what has changed since the last call. */
  void trace(long nowNanos, Host host) {
    if (hasRefuted) {
      hasRefuted = false;
      host.trace(Trace.SUSPICION_REFUTED, 0, incarnation, 0);
    }
    for (int i = 0; i < others.size(); i++) {
      others.get(i).trace(nowNanos, host);
    }
  }
}

package io.apexkv.bench.parts;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.SilentHost;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.peer.PeerRouter;
import io.apexkv.kernel.raft.DiskRoom;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.RaftListener;
import io.apexkv.kernel.raft.Role;
import io.apexkv.kernel.raft.SnapshotTransfer;
import io.apexkv.kernel.raft.log.LogSink;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.SnapshotOffer;
import java.nio.ByteBuffer;

/** Three replicas of one group, with a log that takes everything and keeps nothing. */
final class RaftTrio {

  private static final int MOST_STEPS = 5000;

  /** No log here ever loses its first entry. */
  private static final SnapshotTransfer NO_SNAPSHOTS =
      new SnapshotTransfer() {
        @Override
        public int offerBytes(long group) {
          return SnapshotOffer.BYTES;
        }

        @Override
        public void putOffer(long group, ByteBuffer buffer, int body) {}

        @Override
        public void offered(
            long nowNanos, long group, int peer, ByteBuffer buffer, int body, int bodyBytes) {}
      };

  private static final RaftListener NOBODY =
      new RaftListener() {
        @Override
        public void roleChanged(Group group, Role from, Role to) {}

        @Override
        public void trace(Trace event, long group, long first, long second) {}
      };

  private final Replica[] replicas = new Replica[BenchConfigs.NODES + 1];
  private final Replica leader;
  private final Proposal proposal = new Proposal();
  private long now = 1_000 * BenchConfigs.MILLI;

  /** One node's Raft. */
  private final class Replica extends SilentHost {
    final int node;
    final Outbox outbox;
    final Groups groups;
    final PeerRouter router;
    final Mailbox mailbox = new Mailbox();
    final Mailbox.Reader reader = this::message;

    Replica(int node) {
      this.node = node;
      Config config = BenchConfigs.of(node);
      outbox = new Outbox(config);
      groups =
          new Groups(
              config,
              MemoryPools.of(config),
              node,
              outbox,
              (group, index, maxBytes, peer) -> false,
              NO_SNAPSHOTS,
              DiskRoom.ENDLESS,
              NOBODY);
      PeerReceiver nobody = (at, peer, buffer, offset, length) -> null;
      router =
          new PeerRouter(
              config,
              groups,
              nobody,
              nobody,
              nobody,
              nobody,
              nobody,
              nobody,
              nobody,
              nobody,
              nobody,
              nobody,
              (peer, position) -> true);
      groups.create(now, 1);
      groups.recovered(now, 0);
      for (int peer = 1; peer <= BenchConfigs.NODES; peer++) {
        if (peer != node) {
          outbox.peerUp(peer);
          outbox.sendSpace(peer, 8 << 20);
        }
      }
    }

    void message(int peer, ByteBuffer buffer, int offset, int length) {
      router.accept(now, peer, buffer, offset, length);
    }

    @Override
    public void send(int peer, ByteBuffer frames, int offset, int length) {
      replicas[peer].mailbox.put(node, frames, offset, length);
      outbox.sendSpace(peer, length);
    }

    void step() {
      groups.time(now, now / BenchConfigs.MILLI);
      mailbox.deliver(reader);
      groups.stage(LogSink.NOWHERE);
      groups.send(now);
      groups.batchDurable(now);
      groups.send(now);
      outbox.emit(this);
      Group group = groups.group(1);
      group.applied(group.view().commitIndex());
    }
  }

  RaftTrio() {
    for (int node = 1; node <= BenchConfigs.NODES; node++) {
      replicas[node] = new Replica(node);
    }
    int steps = 0;
    while (leading() == null && steps++ < MOST_STEPS) {
      step();
    }
    Replica found = leading();
    if (found == null) {
      throw new IllegalStateException("nobody leads");
    }
    leader = found;
    await(leader.groups.group(1).view().lastIndex());
  }

  private @Nullable Replica leading() {
    for (int node = 1; node <= BenchConfigs.NODES; node++) {
      if (replicas[node].groups.group(1).isLeader()) {
        return replicas[node];
      }
    }
    return null;
  }

  private void step() {
    now += BenchConfigs.MILLI;
    for (int node = 1; node <= BenchConfigs.NODES; node++) {
      replicas[node].step();
    }
    for (int node = 1; node <= BenchConfigs.NODES; node++) {
      replicas[node].mailbox.turn();
    }
  }

  /** The leader proposes a command; its index, or a negative number if it has no room. */
  long propose(ByteBuffer payload) {
    proposal.set(EntryCodec.COMMAND, payload, 0, payload.limit());
    return leader.groups.group(1).propose(now, now / BenchConfigs.MILLI, proposal);
  }

  /** Goes on until the leader has committed an index. */
  void await(long index) {
    int steps = 0;
    while (leader.groups.group(1).view().commitIndex() < index) {
      step();
      if (++steps > MOST_STEPS) {
        throw new IllegalStateException("nothing is committed");
      }
    }
  }
}

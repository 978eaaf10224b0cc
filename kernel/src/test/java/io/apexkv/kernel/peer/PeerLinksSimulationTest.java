package io.apexkv.kernel.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterIdentity;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.RecentBoots;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.kit.BareHost;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.kit.SeededRuns;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.RelayHeader;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Runs {@link PeerLinks} and {@link Outbox} on three or four nodes. Each connection keeps its
 * order, but is slow, silent or reset, and its ends learn that at different times. Nodes restart.
 *
 * <p>The model knows nothing of tunnels. A <i>stream</i> is the forwards that a node sends to a
 * peer between two calls of its {@link PeerListener} about that peer.
 *
 * <ul>
 *   <li>A stream arrives in order, without a gap, and at the boot that the listener was told of.
 *   <li>A stream that has not ended arrives whole, also if one link stays down.
 *   <li>When all links work, the tunnels end.
 * </ul>
 */
final class PeerLinksSimulationTest {

  private static final int STEPS_PER_TICK = 2;
  private static final int FAULT_STEPS = 30 * STEPS_PER_TICK;
  private static final int GRACE_TICKS = 32;
  private static final int MAX_HEALING_STEPS = (GRACE_TICKS + 40) * STEPS_PER_TICK;
  private static final int WINDOW_BYTES = 2048;

  private final SeededRuns runs = new SeededRuns();
  private final List<List<Config>> configs = List.of(configs(3), configs(4));

  @Test
  void forwardsKeepTheirOrderOnEveryPath() {
    runs.simulate(1_500, random -> new Cluster(random).run());

    runs.assertMarks(
        "a forward is lost",
        "a forward takes a tunnel",
        "a link stays down",
        "a relay drops a frame",
        "a tunnel drains",
        "a tunnel drains with forwards in flight",
        "a tunnel replaces a connection to an earlier boot",
        "a tunnel takes over");
  }

  private static List<Config> configs(int nodes) {
    return IntStream.rangeClosed(1, nodes)
        .mapToObj(node -> Configs.of(node, nodes, 1, Configs.SMALL, new WindowMemory()))
        .toList();
  }

  /** Its chunks end with the credit, which an outbox must never exceed. */
  private static final class WindowMemory implements Memory {
    @Override
    public int chunkBytes() {
      return HeapMemory.CHUNK_BYTES;
    }

    @Override
    public int available() {
      return 64;
    }

    @Override
    public ByteBuffer take() {
      return ByteBuffer.allocate(WINDOW_BYTES);
    }

    @Override
    public void give(ByteBuffer chunk) {}
  }

  private static final class Stream {
    final long sourceBoot;
    final long targetBoot;
    int sent;
    int delivered;
    int lastSendStep = -1;

    Stream(long sourceBoot, long targetBoot) {
      this.sourceBoot = sourceBoot;
      this.targetBoot = targetBoot;
    }
  }

  private record Forward(Stream stream, int number) {}

  private record Segment(ByteBuffer frames, int dueStep) {}

  /** One direction between two machines. */
  private static final class Wire {
    int maxDelaySteps;
    int silentUntilStep;
  }

  /** One end of a connection. */
  private static final class Socket {
    final ArrayDeque<Segment> inbox = new ArrayDeque<>();
    Socket other = this;
    long peerBoot;
    int freedBytes;
    boolean isReset;

    void reset() {
      isReset = true;
      other.isReset = true;
    }
  }

  private final class Cluster {
    private final Random random;
    private final List<Config> members;
    private final int size;
    private final Node[] nodes;
    private final Wire[][] wires;
    private final List<Forward> forwards = new ArrayList<>();
    private final int windowBytes;
    private int step;
    private int healedStep = Integer.MAX_VALUE;
    private long boots;

    Cluster(Random random) {
      this.random = random;
      members = configs.get(random.nextInt(5) / 4);
      size = members.size();
      windowBytes = random.nextInt(3) == 0 ? WINDOW_BYTES / 3 : WINDOW_BYTES;
      nodes = new Node[size + 1];
      wires = new Wire[size + 1][size + 1];
      for (int node = 1; node <= size; node++) {
        nodes[node] = new Node(node, true);
        for (int peer = 1; peer <= size; peer++) {
          wires[node][peer] = new Wire();
          wires[node][peer].maxDelaySteps = random.nextInt(3);
        }
      }
    }

    void run() {
      int source = 1 + random.nextInt(size);
      int target = otherThan(source);
      int faultOdds = 4 << random.nextInt(4);
      while (step < FAULT_STEPS) {
        if (step == 4) {
          silence(source, target, 14 + random.nextInt(20));
        } else if (random.nextInt(faultOdds) == 0) {
          int node = random.nextBoolean() ? source : 1 + random.nextInt(size);
          strike(node, node == source && random.nextBoolean() ? target : otherThan(node));
        }
        advance();
      }
      if (random.nextInt(3) == 0) {
        heal();
        silence(source, target, MAX_HEALING_STEPS);
        runs.mark("a link stays down");
        awaitStreams(/* allowsTunnels= */ true);
      }
      heal();
      awaitStreams(/* allowsTunnels= */ false);
    }

    private int otherThan(int node) {
      return 1 + (node + random.nextInt(size - 1)) % size;
    }

    private void strike(int node, int peer) {
      switch (random.nextInt(6)) {
        case 0 -> silence(node, peer, random.nextInt(24));
        case 1, 2 -> {
          runs.step("%d: the connection of %d to %d is reset", step, node, peer);
          nodes[node].reset(peer);
        }
        case 3 -> {
          runs.step("%d: node %d restarts", step, node);
          IntStream.rangeClosed(1, size).forEach(nodes[node]::reset);
          nodes[node] = new Node(node, random.nextInt(8) > 0);
        }
        default -> {
          wires[node][peer].maxDelaySteps = random.nextInt(7);
          runs.step("%d: %d to %d changes its speed", step, node, peer);
        }
      }
    }

    private void silence(int node, int peer, int steps) {
      boolean isOneWay = random.nextInt(4) == 0;
      runs.step("%d: %d to %d is silent for %d, one way: %b", step, node, peer, steps, isOneWay);
      wires[node][peer].silentUntilStep = step + steps;
      wires[peer][node].silentUntilStep = isOneWay ? 0 : step + steps;
    }

    private void heal() {
      runs.step("%d: the network heals", step);
      healedStep = step;
      for (int node = 1; node <= size; node++) {
        for (int peer = 1; peer <= size; peer++) {
          wires[node][peer] = new Wire();
        }
      }
    }

    private void awaitStreams(boolean allowsTunnels) {
      while (!isSettled(allowsTunnels)) {
        assertTrue(step - healedStep < MAX_HEALING_STEPS, "all streams arrive, and tunnels end");
        advance();
      }
    }

    private boolean isSettled(boolean allowsTunnels) {
      for (int node = 1; node <= size; node++) {
        for (int peer = 1; peer <= size; peer++) {
          Stream stream = nodes[node].streams[peer];
          if (peer != node
              && (stream == null
                  || stream.lastSendStep < healedStep
                  || stream.delivered < stream.sent)) {
            return false;
          }
        }
        if (!allowsTunnels && !nodes[node].outbox.brokenLinks().isEmpty()) {
          return false;
        }
      }
      return true;
    }

    private void advance() {
      for (int node = 1; node <= size; node++) {
        nodes[node].flush();
      }
      step++;
    }

    private boolean isSilent(int source, int target) {
      return step < wires[source][target].silentUntilStep;
    }

    /** A process: the real classes, their host and their listener. */
    private final class Node extends BareHost implements PeerListener {
      final Outbox outbox;
      final @Nullable Stream[] streams = new @Nullable Stream[size + 1];
      private final @Nullable Socket[] sockets = new @Nullable Socket[size + 1];
      private final @Nullable Socket[] handshakes = new @Nullable Socket[size + 1];
      private final int id;
      private final long boot = ++boots;
      private final Config config;
      private final PeerLinks links;

      Node(int id, boolean skipsGrace) {
        this.id = id;
        config = members.get(id - 1);
        Lifecycle life = new Lifecycle();
        life.recovered(boot);
        outbox = new Outbox(config);
        links = new PeerLinks(config, 1, life, new TraceQueue(), outbox, this);
        for (int tick = 0; skipsGrace && tick < GRACE_TICKS; tick++) {
          links.tick(0, List.of());
        }
      }

      void reset(int peer) {
        for (Socket socket : Arrays.<@Nullable Socket>asList(sockets[peer], handshakes[peer])) {
          if (socket != null) {
            socket.reset();
          }
        }
      }

      void flush() {
        boolean ticks = (step + id) % STEPS_PER_TICK == 0;
        for (int turn = 0; turn < size - 1; turn++) {
          int peer = 1 + (id + (turn + step) % (size - 1)) % size;
          receive(peer);
          connect(peer);
          forward(peer);
          if (ticks) {
            write(peer, PeerFrame.HEARTBEAT, boot);
          }
        }
        if (ticks) {
          links.tick(step, config.members());
          links.audit();
          for (int peer = 1; peer <= size; peer++) {
            assertEquals(streams[peer] != null, outbox.isUp(peer), "the listener knows who is up");
          }
        }
        outbox.emit(this);
      }

      private void receive(int peer) {
        Socket socket = sockets[peer];
        if (socket == null || isSilent(peer, id)) {
          return;
        }
        outbox.sendSpace(peer, socket.other.freedBytes);
        socket.other.freedBytes = 0;
        while (!socket.inbox.isEmpty() && socket.inbox.getFirst().dueStep <= step) {
          ByteBuffer frames = socket.inbox.removeFirst().frames;
          socket.freedBytes += frames.capacity();
          for (int at = 0; at < frames.capacity(); ) {
            int length = PeerFrame.lengthOf(frames, at, frames.capacity() - at);
            links.message(peer, frames, at, length);
            at += length;
          }
        }
      }

      private void connect(int peer) {
        Socket old = sockets[peer];
        Socket next = handshakes[peer];
        boolean accepts = next != null && random.nextInt(3) > 0;
        if (old != null
            && (accepts || (old.isReset && random.nextInt(isSilent(peer, id) ? 32 : 2) == 0))) {
          runs.step("%d: %d closes its connection to %d", step, id, peer);
          old.reset();
          sockets[peer] = null;
          links.peerDown(peer);
        }
        if (next != null && accepts) {
          runs.step("%d: %d has a connection to %d", step, id, peer);
          handshakes[peer] = null;
          sockets[peer] = next;
          links.peerUp(peer, next.peerBoot);
          outbox.sendSpace(peer, windowBytes);
        } else if (old == null && next == null && !isSilent(id, peer) && !isSilent(peer, id)) {
          dial(nodes[peer]);
        }
      }

      private void dial(Node peer) {
        if (id < peer.id) {
          Socket near = new Socket();
          Socket far = new Socket();
          near.other = far;
          near.peerBoot = peer.boot;
          far.other = near;
          far.peerBoot = boot;
          peer.reset(id);
          handshakes[peer.id] = near;
          peer.handshakes[id] = far;
        }
      }

      /** After the faults, one forward shows that a stream works. */
      private void forward(int peer) {
        Stream stream = streams[peer];
        if (stream != null
            && (step < healedStep ? random.nextInt(3) == 0 : stream.lastSendStep < healedStep)
            && !outbox.holdsForwards(peer)) {
          int kind = random.nextBoolean() ? PeerFrame.FORWARD : PeerFrame.FORWARD_ANSWER;
          if (write(peer, kind, forwards.size())) {
            forwards.add(new Forward(stream, ++stream.sent));
            stream.lastSendStep = step;
            runs.step("%d: %d sends forward %d to %d", step, id, stream.sent, peer);
          }
        }
      }

      private boolean write(int peer, int kind, long content) {
        int body = outbox.begin(peer, kind, 0, id, peer, 0, Long.BYTES);
        if (body != Outbox.NO_ROOM) {
          outbox.buffer().putLong(body, content);
          outbox.end(Long.BYTES);
        }
        return body != Outbox.NO_ROOM;
      }

      @Override
      public void send(int peer, ByteBuffer frames, int offset, int length) {
        Socket socket = Objects.requireNonNull(sockets[peer], "frames need a connection");
        if (!socket.isReset) {
          ByteBuffer copy = ByteBuffer.allocate(length).put(0, frames, offset, length);
          int delaySteps = random.nextInt(1 + wires[id][peer].maxDelaySteps);
          socket.other.inbox.addLast(new Segment(copy, step + delaySteps));
        }
      }

      @Override
      public void received(int peer, ByteBuffer buffer, int offset, int length) {
        int kind = PeerFrame.kind(buffer, offset);
        if (kind == PeerFrame.RELAY) {
          takeRelay(peer, buffer, offset, length);
          return;
        }
        assertEquals(peer, PeerFrame.sender(buffer, offset));
        long toldBoot = Objects.requireNonNull(streams[peer], "a sender is connected").targetBoot;
        long content = buffer.getLong(offset + PeerFrame.HEADER_BYTES);
        if (kind == PeerFrame.HEARTBEAT) {
          assertEquals(toldBoot, content, "a frame is from the connected boot");
          return;
        }
        Forward forward = forwards.get((int) content);
        runs.step("%d: %d gets forward %d of %d", step, id, forward.number, peer);
        assertEquals(toldBoot, forward.stream.sourceBoot, "a forward is from the connected boot");
        assertEquals(boot, forward.stream.targetBoot, "a forward reaches the boot that is meant");
        assertEquals(++forward.stream.delivered, forward.number, "a stream keeps its order");
      }

      private void takeRelay(int peer, ByteBuffer buffer, int offset, int length) {
        RelayHeader header = RelayHeader.read(buffer, offset + PeerFrame.HEADER_BYTES);
        int origin = header.origin();
        Stream stream = streams[origin];
        boolean isFin = header.type() == RelayHeader.FIN && header.target() == id;
        if (isFin && stream != null && stream.delivered < stream.sent && hasTunnel(origin)) {
          runs.mark("a tunnel drains with forwards in flight");
        }
        if (header.target() != id
            && outbox.room(header.target()) < length - PeerFrame.HEADER_BYTES) {
          runs.mark("a relay drops a frame");
        }
        boolean hadTunnel = isFin && hasTunnel(origin);
        int inner = PeerFrame.HEADER_BYTES + RelayHeader.BYTES;
        if (header.type() == RelayHeader.DATA
            && length > inner
            && PeerFrame.kind(buffer, offset + inner) == PeerFrame.FORWARD) {
          runs.mark("a forward takes a tunnel");
        }
        runs.step("%d: %d gets from %d: %s", step, id, peer, header);
        assertNull(links.accept(step, peer, buffer, offset, length));
        if (hadTunnel && !hasTunnel(origin) && Objects.equals(stream, streams[origin])) {
          runs.mark("a tunnel drains");
        }
      }

      private boolean hasTunnel(int peer) {
        return outbox.isUp(peer) && !outbox.connectedDirectly().contains(peer);
      }

      @Override
      public void connected(int peer, long bootId, boolean wasRelayed) {
        assertNull(streams[peer], "a peer is disconnected before it connects again");
        replaceStream(peer, new Stream(boot, bootId));
      }

      @Override
      public void rerouted(int peer, long bootId) {
        Stream old = Objects.requireNonNull(streams[peer], "only a connected peer is rerouted");
        assertEquals(old.targetBoot, bootId, "a rerouted peer keeps its boot");
        if (hasTunnel(peer)) {
          runs.mark("a tunnel takes over");
        }
        replaceStream(peer, new Stream(boot, bootId));
      }

      @Override
      public void disconnected(int peer) {
        replaceStream(peer, null);
      }

      private void replaceStream(int peer, @Nullable Stream next) {
        Stream old = streams[peer];
        if (old != null && old.delivered < old.sent) {
          runs.mark("a forward is lost");
        }
        runs.step(
            "%d: the stream of %d to %d %s", step, id, peer, next == null ? "ends" : "begins");
        streams[peer] = next;
      }

      @Override
      public void greeted(HandshakeClaim peer) {
        Socket socket = sockets[peer.node()];
        if (socket != null && socket.peerBoot != peer.bootId()) {
          runs.mark("a tunnel replaces a connection to an earlier boot");
        }
      }

      @Override
      public HandshakeClaim claim() {
        return new HandshakeClaim(
            id, boot, 0, ClusterIdentity.NONE, 0, List.of(), false, RecentBoots.NONE);
      }
    }
  }
}

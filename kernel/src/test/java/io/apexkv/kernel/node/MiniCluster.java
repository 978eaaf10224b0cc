package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.kit.OldDirectories;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Role;
import io.apexkv.kernel.store.DigestingEngines;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * A cluster in which messages and disks answer in the next millisecond, unless a test says
 * otherwise: for what a few kernels do in one planned situation. What faults at random do to them
 * is the simulator's business.
 */
final class MiniCluster {
  final DigestingEngines.SnapshotHashes snapshotHashes = new DigestingEngines.SnapshotHashes();

  static final long MILLI = 1_000_000;
  static final int CREDIT = 1 << 22;

  /** Memory without a noticeable bound. */
  private static final int MANY_CHUNKS = 4096;

  /** Decides how many copies of a frame arrive. */
  interface Fate {
    int copies(int sender, int receiver, ByteBuffer frame);
  }

  private record Message(int sender, int receiver, ByteBuffer frame, long dueNanos) {}

  /** By id, from 1. */
  MiniServer[] servers;

  Fate fate = (sender, receiver, frame) -> 1;
  long now = 1_000 * MILLI;

  /** How long a frame travels, if that is more than one step. */
  int delayMillis;

  /** What the wall clock shows beyond {@link #now}. */
  long wallAheadMillis;

  /** The memory of servers that join. */
  int chunksOfNewcomers = MANY_CHUNKS;

  private final List<Message> messages = new ArrayList<>();

  /** By pair of nodes: connections so far, odd while there is one. */
  private final int[][] periods;

  /** A cluster with {@linkplain Configs#SMALL small} bounds. */
  MiniCluster(int size, int groups) {
    this(size, groups, Configs.SMALL);
  }

  MiniCluster(int size, int groups, Limits limits) {
    this(size, groups, limits, EngineFactory.MEMORY);
  }

  MiniCluster(int size, int groups, Limits limits, EngineFactory engines) {
    this(size, groups, limits, engines, MANY_CHUNKS);
  }

  /** A cluster whose servers have so many chunks of memory. */
  MiniCluster(int size, int groups, Limits limits, EngineFactory engines, int chunks) {
    this(size, groups, limits, engines, HeapMemory.CHUNK_BYTES, chunks);
  }

  /** The same with chunks of another size. */
  MiniCluster(
      int size, int groups, Limits limits, EngineFactory engines, int chunkBytes, int chunks) {
    servers = new MiniServer[size];
    periods = new int[Config.MAX_SERVERS + 1][Config.MAX_SERVERS + 1];
    for (int node = 1; node <= size; node++) {
      HeapMemory memory = new HeapMemory(chunkBytes, chunks);
      Config config = Configs.of(node, size, groups, limits, memory);
      servers[node - 1] = new MiniServer(this, config, memory, engines);
      servers[node - 1].files.put(Superblock.FILE, Configs.superblock(config));
      servers[node - 1].boot();
    }
    connectAll();
  }

  /** A cluster in which every group has its leader. */
  static MiniCluster elected(int size, int groups, Limits limits) {
    MiniCluster cluster = new MiniCluster(size, groups, limits);
    cluster.electAll();
    return cluster;
  }

  /** Starts the server with the next id, which the map must have by now. */
  MiniServer join(List<Member> members) {
    Config like = servers[0].config;
    int node = servers.length + 1;
    HeapMemory memory = new HeapMemory(like.memory().chunkBytes(), chunksOfNewcomers);
    Config config =
        new Config(
            like.cluster(),
            node,
            members,
            like.groups(),
            like.timing(),
            like.limits(),
            memory,
            like.durability(),
            like.diskMode(),
            true,
            Compatibility.DEFAULT,
            MemtableFlushPolicy.NEVER,
            Knobs.DEFAULT);
    MiniServer server = new MiniServer(this, config, memory, EngineFactory.MEMORY);
    server.files.put(Superblock.FILE, Configs.superblock(config));
    servers = Arrays.copyOf(servers, node);
    servers[node - 1] = server;
    server.boot();
    connectAll();
    return server;
  }

  /** A server's process dies, until {@link #restart}. */
  void kill(MiniServer server) {
    for (MiniServer peer : servers) {
      if (peer != server) {
        disconnect(server.node, peer.node);
      }
    }
    server.isDead = true;
  }

  long wallMillis() {
    return now / MILLI + wallAheadMillis;
  }

  MiniServer server(int node) {
    return servers[node - 1];
  }

  long groupOf(String key) {
    ByteBuffer bytes = StandardCharsets.US_ASCII.encode(key);
    return servers[0].config.placement().groupOf(bytes, 0, bytes.limit());
  }

  /** The first key of a group that is this prefix and a number. */
  String keyOf(int group, String prefix) {
    int number = 0;
    while (groupOf(prefix + number) != group) {
      number++;
    }
    return prefix + number;
  }

  // Connections between servers.

  /** Which connection of two nodes this is; it changes when one begins or ends. */
  int period(int one, int other) {
    return periods[one][other];
  }

  boolean connected(int one, int other) {
    return periods[one][other] % 2 == 1;
  }

  /** Lets every kernel come to the end of its recovery, and connects all. */
  void connectAll() {
    await(
        () -> Arrays.stream(servers).allMatch(server -> server.kernel.bootId() != 0), "all serve");
    for (MiniServer server : servers) {
      for (MiniServer peer : servers) {
        if (peer.node > server.node && !peer.isDead && !server.isDead) {
          connect(server.node, peer.node);
        }
      }
    }
  }

  void connect(int one, int other) {
    if (connected(one, other)) {
      return;
    }
    List<HandshakeClaim> claims = List.of(server(one).kernel.claim(), server(other).kernel.claim());
    boolean connects = claims.get(0).rejectionReason(claims.get(1)).isEmpty();
    if (connects) {
      turn(one, other);
    }
    for (HandshakeClaim peer : claims) {
      Kernel kernel = server(one + other - peer.node()).kernel;
      if (connects) {
        kernel.peerUp(now, peer.node(), peer.bootId());
        kernel.sendSpace(now, peer.node(), CREDIT);
      }
      kernel.greeted(now, peer);
    }
  }

  /** Ends a connection; both ends notice at once. */
  void disconnect(int one, int other) {
    if (connected(one, other)) {
      turn(one, other);
      server(one).kernel.peerDown(now, other);
      server(other).kernel.peerDown(now, one);
    }
  }

  /** Renews a server's connections. Its peers then need not wait for a POSITION that was lost. */
  void reconnect(MiniServer server) {
    for (MiniServer peer : servers) {
      if (peer != server) {
        disconnect(server.node, peer.node);
      }
    }
    connectAll();
  }

  private void turn(int one, int other) {
    periods[one][other]++;
    periods[other][one]++;
    messages.removeIf(
        message ->
            (message.sender == one && message.receiver == other)
                || (message.sender == other && message.receiver == one));
  }

  /** From now on nothing reaches this server or comes from it, and nobody is told. */
  void isolate(MiniServer server) {
    fate = (sender, receiver, frame) -> sender == server.node || receiver == server.node ? 0 : 1;
  }

  /** From now on all frames of this kind are lost, and no others. */
  void lose(int kind) {
    fate = (sender, receiver, frame) -> PeerFrame.kind(frame, 0) == kind ? 0 : 1;
  }

  void healAll() {
    fate = (sender, receiver, frame) -> 1;
  }

  /** A server's process dies, and is there again at once; its peers notice. */
  void restart(MiniServer server) {
    kill(server);
    server.isDead = false;
    server.boot();
    connectAll();
  }

  /** All are down at once, and then start again. */
  void restartAll() {
    List.of(servers).forEach(this::kill);
    for (MiniServer server : servers) {
      server.isDead = false;
      server.boot();
    }
    connectAll();
  }

  /** Restarts all servers on {@link OldDirectories}, some time after those were written. */
  void bootOn(String archive) {
    for (MiniServer server : servers) {
      server.files.clear();
      server.files.putAll(OldDirectories.files(archive, server.node));
      server.seed += 100;
    }
    now += 10_000 * MILLI;
    restartAll();
  }

  /** Restarts one server after the other, so that a changed configuration takes effect. */
  void restartEach() {
    for (MiniServer server : servers) {
      restart(server);
    }
    awaitMap();
  }

  /** Runs until every server has the map that the first leader of group 0 writes. */
  void awaitMap() {
    for (MiniServer server : servers) {
      await(() -> server.kernel.map().incarnation() != 0, "the first map");
    }
  }

  /** Sets the knobs of all servers, from their next boot on. */
  void setKnobs(Knobs knobs) {
    for (MiniServer server : servers) {
      server.config = server.config.with(knobs);
    }
  }

  /** Restarts all servers with a rule for when keys leave their memory. */
  void spill(MemtableFlushPolicy spilling) {
    for (MiniServer server : servers) {
      server.config = server.config.with(spilling);
    }
    restartEach();
    electAll();
  }

  void carry(int sender, int receiver, ByteBuffer frame) {
    for (int i = fate.copies(sender, receiver, frame); i > 0; i--) {
      messages.add(new Message(sender, receiver, frame, now + delayMillis * MILLI));
    }
  }

  // Time.

  /** One millisecond: everything under way arrives, then every kernel flushes. */
  void step() {
    now += MILLI;
    List<Message> arriving = messages.stream().filter(each -> each.dueNanos <= now).toList();
    messages.removeIf(each -> each.dueNanos <= now);
    for (MiniServer server : servers) {
      if (server.isDead) {
        continue;
      }
      server.kernel.time(now, server.wallMillis());
      for (Message message : arriving) {
        if (message.receiver == server.node) {
          server.kernel.message(
              now, message.sender, message.frame, 0, PeerFrame.lengthOf(message.frame, 0, 4));
        }
      }
      server.complete();
      server.kernel.flush(now);
    }
  }

  void run(int millis) {
    for (int i = 0; i < millis; i++) {
      step();
    }
  }

  /** Runs until something holds, at most ten seconds. */
  void await(BooleanSupplier condition, String what) {
    for (int i = 0; i < 10_000; i++) {
      if (condition.getAsBoolean()) {
        return;
      }
      step();
    }
    throw new AssertionError("not within 10 s: " + what);
  }

  // Leaders.

  /** The server that leads a group, in the latest term if several believe so; null if none. */
  @Nullable
  MiniServer leader(int group) {
    MiniServer leader = null;
    for (MiniServer server : servers) {
      boolean leads = !server.isDead && server.kernel.view(group).role() == Role.LEADER;
      if (leads
          && (leader == null
              || server.kernel.view(group).term() > leader.kernel.view(group).term())) {
        leader = server;
      }
    }
    return leader;
  }

  /** Runs until the group has a leader that everybody follows, and that has committed something. */
  MiniServer elect(int group) {
    await(() -> everybodyFollows(group), "a leader of group " + group);
    return Objects.requireNonNull(leader(group));
  }

  void electAll() {
    for (int group = 1; group <= servers[0].config.groups(); group++) {
      elect(group);
    }
  }

  private boolean everybodyFollows(int group) {
    MiniServer leader = leader(group);
    if (leader == null) {
      return false;
    }
    for (MiniServer server : servers) {
      if (server.kernel.view(group).leaderReplica() != leader.node) {
        return false;
      }
    }
    GroupView view = leader.kernel.view(group);
    return view.termAt(view.commitIndex()) == view.term();
  }

  /** Runs until another server than this one leads a group. */
  MiniServer electAnother(int group, MiniServer than) {
    await(() -> leader(group) != null && leader(group) != than, "another leader");
    return Objects.requireNonNull(leader(group));
  }

  /** A server that does not lead the group. */
  MiniServer follower(int group) {
    return server(elect(group).node % servers.length + 1);
  }

  /** Runs until all servers have applied all that any has, and checks that they are equal. */
  void assertEqualReplicas(int group) {
    await(
        () -> {
          long last = 0;
          for (MiniServer server : servers) {
            last = Math.max(last, server.kernel.view(group).lastIndex());
          }
          boolean all = true;
          for (MiniServer server : servers) {
            all &= server.kernel.view(group).appliedIndex() == last;
          }
          return all;
        },
        "all have applied everything");
    for (MiniServer server : servers) {
      if (server.digest(group) != servers[0].digest(group)) {
        throw new AssertionError("node " + server.node + " differs from node 1");
      }
    }
  }

  /** Cuts some servers off from the others, and lets them notice. */
  void cutOff(Integer... side) {
    fate = (from, to, frame) -> List.of(side).contains(from) == List.of(side).contains(to) ? 1 : 0;
    run(400);
  }

  void holdDisks(boolean isHeld) {
    for (MiniServer server : servers) {
      server.diskHeld = isHeld;
    }
  }

  void assertNobodyHalted() {
    for (MiniServer server : servers) {
      assertEquals("", server.halted, "node " + server.node);
    }
  }
}

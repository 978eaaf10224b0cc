package io.apexkv.bench.rivals;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.RedisWire;
import io.apexkv.bench.load.Wire;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** A Redis primary with two replicas. Clients may wait with WAITAOF until a majority has synced. */
final class ReplicatedRedis extends ReplicatedRival {

  private static final String PROGRAM = "redis-server";

  private final boolean waits;
  private int connections;

  private ReplicatedRedis(Path parent, String name, boolean waits) throws IOException {
    super(parent, name);
    this.waits = waits;
  }

  /**
   * @param waits whether a SET counts only after a replica has synced it
   */
  static Kind kind(boolean waits) {
    String name = waits ? "redis-waitaof" : "redis-async";
    ProgramVersion version = ProgramVersion.of(PROGRAM);
    return new Kind(
        name,
        "version "
            + version
            + ", two replicas, appendfsync always"
            + (waits ? ", one WAITAOF per pipeline" : ""),
        "synced on " + (waits ? 2 : 1) + " of 3 nodes; unconfirmed reads, no failover",
        version.isAtLeast(7, 2) ? null : PROGRAM + " 7.2 or newer (a package of conda-forge)",
        parent -> new ReplicatedRedis(parent, name, waits).started());
  }

  @Override
  List<String> command(int node) {
    List<String> words =
        SingleNodeRival.redisCommand(PROGRAM, clientPorts.get(node), programs.directory());
    words.addAll(List.of("--appenddirname", "aof-" + node, "--dbfilename", node + ".rdb"));
    words.addAll(List.of("--repl-diskless-sync-delay", "0"));
    if (node > 0) {
      words.addAll(List.of("--replicaof", "127.0.0.1", "" + clientPorts.getFirst()));
    }
    return words;
  }

  /** The primary counts only while both replicas sync its writes. */
  @Override
  int findLeader() throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), clientPorts.getFirst())) {
      socket.setSoTimeout(60_000);
      String probe = "SET probe 1\r\nWAIT 2 1000\r\nWAITAOF 1 2 1000\r\nQUIT\r\n";
      socket.getOutputStream().write(probe.getBytes(StandardCharsets.US_ASCII));
      String replies =
          new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      return replies.contains("*2\r\n:1\r\n:2\r\n") ? 0 : -1;
    }
  }

  /**
   * A replica reports its offsets when asked, which is before its fsync, and otherwise once a
   * second. So WAITAOF stalls unless somebody asks again. One connection of each load does, by
   * sending WAIT first. On all connections, that round trip would cost Redis throughput.
   */
  @Override
  public Wire wire(Load load) {
    if (!waits) {
      return new RedisWire(load);
    }
    boolean asksTwice = connections++ % load.connections() == 0;
    return new RedisWire(load, (asksTwice ? "WAIT 1 1500\r\n" : "") + "WAITAOF 1 1 3000\r\n");
  }
}

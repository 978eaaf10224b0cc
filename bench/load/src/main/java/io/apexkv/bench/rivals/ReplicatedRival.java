package io.apexkv.bench.rivals;

import io.apexkv.console.shell.Deadline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Base class of compared systems with three nodes, numbered from 0. Load goes to the leader. */
abstract class ReplicatedRival extends ProgramRival {

  static final int NODES = 3;

  final List<Integer> clientPorts;
  final List<Integer> peerPorts;

  /** An extra port for each node, for example for metrics. */
  final List<Integer> sparePorts;

  private final List<Long> pids = new ArrayList<>();
  private int leader;

  /** Picks the ports, but starts no process. */
  ReplicatedRival(Path parent, String name) throws IOException {
    super(parent, name);
    List<Integer> ports = Programs.freePorts(3 * NODES);
    clientPorts = ports.subList(0, NODES);
    peerPorts = ports.subList(NODES, 2 * NODES);
    sparePorts = ports.subList(2 * NODES, 3 * NODES);
  }

  abstract List<String> command(int node);

  /** The node that leads now; negative if there is none. */
  abstract int findLeader() throws IOException;

  private int awaitLeader() throws IOException {
    for (Deadline deadline = Deadline.after(Duration.ofMinutes(1)); !deadline.hasPassed(); ) {
      int found = findLeader();
      if (found >= 0) {
        return found;
      }
      programs.requireRunning();
      Programs.pause();
    }
    throw new IOException("it has no leader after a minute");
  }

  /** Starts all nodes, and waits until one leads. */
  final Rival started() throws IOException {
    try {
      for (int node = 0; node < NODES; node++) {
        pids.add(programs.start(command(node)).pid());
      }
      for (int port : clientPorts) {
        programs.awaitPort(port);
      }
      leader = awaitLeader();
      return this;
    } catch (IOException failed) {
      throw programs.giveUp(failed);
    }
  }

  final int leaderPort() {
    return clientPorts.get(leader);
  }

  /** The leader's address, which is looked up again for the first connection of each load. */
  @Override
  public final InetSocketAddress address(int index) throws IOException {
    if (index == 0) {
      leader = awaitLeader();
    }
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), leaderPort());
  }

  @Override
  public final List<Server> servers() {
    List<Server> servers = new ArrayList<>();
    servers.add(new Server("leader", pids.get(leader)));
    for (int node = 0; node < NODES; node++) {
      if (node != leader) {
        servers.add(new Server("follower", pids.get(node)));
      }
    }
    return servers;
  }
}

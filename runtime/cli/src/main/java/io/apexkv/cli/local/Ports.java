package io.apexkv.cli.local;

import io.apexkv.admin.ClusterAffiliation;
import io.apexkv.admin.NodeProbe;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.PortList;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** Finds free ports of this machine. */
public final class Ports {

  private static final int FIRST_GUESS = 7101;
  private static final int LAST_GUESS = 60_001;
  private static final int GUESS_STEP = 100;

  /** Claimed on first use, until the process exits. */
  private static @Nullable PortBlock block;

  private Ports() {}

  /** Whether a server could listen on the port now. */
  static boolean isFree(int port) {
    return refusal(port).isEmpty();
  }

  /** Whether the system keeps a port from this user, as it does with low ones. */
  private static boolean isForbidden(int port) {
    return refusal(port).contains("ermission denied");
  }

  /** Why nobody can listen on a port now; empty if somebody can. */
  private static String refusal(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return "";
    } catch (IOException refused) {
      return String.valueOf(refused.getMessage());
    }
  }

  /** Ports in a row that are free now, and that no other caller or process gets. */
  public static synchronized PortList someFree(int count) {
    block = block == null ? PortBlock.claim() : block;
    return block.next(count);
  }

  /** One such port. */
  public static int oneFree() {
    return someFree(1).ports().getFirst();
  }

  /**
   * Makes sure that a node's port is free, and says who has it if it is not.
   *
   * @throws UserMistake if it is used
   */
  static void requireFree(ClusterFiles files, LocalCluster cluster, int node) {
    int port = cluster.port(node);
    if (isFree(port)) {
      return;
    }
    if (isForbidden(port)) {
      throw new UserMistake(
          "you may not listen on port " + port + ", meant for node " + node + ".",
          "Choose ports from 1024 on: " + suggestion(cluster.nodes()));
    }
    NodeProbe.Answer answer = NodeProbe.ask(cluster.address(node), ClusterView.PATIENCE);
    if (answer instanceof NodeProbe.Answer.Described(ClusterDescription told)) {
      String id = ClusterAffiliation.idOf(told);
      if (id.equals(cluster.id())) {
        throw new UserMistake(
            "node "
                + told.node()
                + " of this cluster already listens on port "
                + port
                + ", but its pid file is lost, so no command can stop it.",
            "Its process id is in "
                + ClusterFiles.shown(files.data(told.node()).resolve("lock"))
                + ": end it with kill, then try again.");
      }
      throw new UserMistake(
          "port "
              + port
              + ", meant for node "
              + node
              + ", is in use by node "
              + told.node()
              + " of another ApexKV cluster ("
              + id
              + ").",
          "Stop that cluster, or choose free ports: " + suggestion(cluster.nodes()));
    }
    throw new UserMistake(
        "port " + port + ", meant for node " + node + ", is in use by another program.",
        "End that program (ss -ltnp 'sport = :"
            + port
            + "' names it), or choose free ports: "
            + suggestion(cluster.nodes()));
  }

  /** A line to paste with ports that are free now. */
  private static String suggestion(int nodes) {
    return "./apex up --ports " + freeFrom(FIRST_GUESS, nodes);
  }

  static PortList freeFrom(int first, int nodes) {
    for (int guess = first; guess < LAST_GUESS; guess += GUESS_STEP) {
      PortList ports = PortList.from(guess, nodes);
      if (ports.ports().stream().allMatch(Ports::isFree)) {
        return ports;
      }
    }
    return PortList.from(first, nodes);
  }
}

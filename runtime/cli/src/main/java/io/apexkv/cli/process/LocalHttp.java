package io.apexkv.cli.process;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.config.HttpOptions;
import io.apexkv.cli.config.NodeOptions;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.http.HttpPort;
import io.apexkv.http.HttpProbe;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The HTTP ports of a local cluster. */
public final class LocalHttp {

  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private final LocalCluster cluster;
  private final HttpPort port;
  private final List<Member> members;

  public LocalHttp(LocalCluster cluster) {
    this.cluster = cluster;
    port = NodeOptions.of(cluster.nodeOptions()).http().port();
    members = cluster.members();
  }

  /**
   * Checks what can be known before a start.
   *
   * @throws UserMistake if a node could not have the port that the user chose
   */
  public void requirePossible() {
    if (port.rule() == HttpPort.Rule.FIXED && cluster.nodes() > 1) {
      throw new UserMistake(
          "--http is " + port.number() + ", but each node needs its own port.",
          "Give an offset to the nodes' ports, like --http +100.");
    }
    for (Member member : members) {
      obstacle(member)
          .ifPresent(reason -> HttpOptions.refuseIfChosen(port, reason, ExitCodes.WRONG_USE));
    }
  }

  private Optional<String> obstacle(Member member) {
    return port.obstacle(cluster.port(member.node()), members);
  }

  /** Lines for the user. They name only URLs at which the right node has just answered. */
  public List<String> lines(DirOption dir) {
    if (port.rule() == HttpPort.Rule.OFF) {
      return List.of();
    }
    return AdminClient.fanOut(members, member -> line(member, dir));
  }

  private String line(Member member, DirOption dir) {
    String url = port.url(member.address(), cluster.isSecure());
    NodeDialer dialer = NodeConnector.dialer(member.address());
    ClusterId id = ClusterId.parse(cluster.id());
    if (obstacle(member).isEmpty()
        && HttpProbe.get(dialer, url + "/health/live", id, member.node(), PATIENCE).isPresent()) {
      return url + "/";
    }
    return "not on node "
        + member.node()
        + "; see "
        + ShellLine.apex("logs", Integer.toString(member.node()))
        + dir.toPaste();
  }
}

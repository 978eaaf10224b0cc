package io.apexkv.cli.status;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.StatusReport;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.console.command.AddressConverter;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.TerminalWidth;
import io.apexkv.server.access.PeerPortRisk;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex status}: how a cluster is. */
@Command(
    name = "status",
    description = {
      "Shows the nodes of the local cluster, or of the cluster that the given nodes belong to.",
      "LOG is a node's write-ahead log usage, relative to its budget. Snapshots keep it"
          + " below 100%%, where writes would wait; their size is shown below the table."
          + " BEHIND is how many committed entries a node has not applied yet. GETS and PUTS"
          + " count since the node started. A wider terminal shows more, --json shows"
          + " everything."
    },
    exitCodeList = {
      "0:Healthy: every node serves, follows the leader of every group, and has caught up.",
      "1:Not healthy: a node lags or does not take part, a group has no leader, a"
          + " keyspace has no quorum, disk, log or memory is full, corruption is not repaired"
          + " yet, keys are blocked, or a server certificate has expired. Or too few nodes answer"
          + " to tell, or the local etcd endpoint does not listen.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {
      "  ./apex status",
      "  ./apex status --json",
      "  ./apex status 10.0.0.1:7001 && echo healthy"
    })
public final class StatusCommand extends ApexCommand {

  @Parameters(
      arity = "0..*",
      split = ",",
      paramLabel = "HOST:PORT",
      description = "Nodes of another cluster. One reachable node is enough.")
  private List<String> addresses = List.of();

  @Option(
      names = "--servers",
      split = ",",
      paramLabel = "HOST:PORT",
      converter = AddressConverter.class,
      description = "Nodes of the cluster; an alternative to the HOST:PORT arguments.")
  private List<String> servers = List.of();

  @Option(names = "--json", description = "Writes one JSON object.")
  private boolean json;

  @Mixin private DirOption dir;

  @Override
  public Integer call() throws IOException {
    Screen screen = Screen.of(spec);
    List<String> given = Stream.concat(addresses.stream(), servers.stream()).toList();
    StatusReport report =
        StatusReport.collect(given.isEmpty() ? local() : ClusterViews.require(given));
    ClusterView view = report.view();
    List<Integer> exposed =
        given.isEmpty() ? List.of() : view.status(ClusterView::client).exposed();
    PeerPortRisk risk =
        given.isEmpty() ? PeerPortRisk.NONE : view.status(ClusterView::client).peerPortRisk();
    Optional<LocalEtcdView> etcd =
        given.isEmpty() ? LocalEtcdView.of(dir.files()) : Optional.empty();
    if (json) {
      screen.say(StatusJson.of(report, exposed, risk, etcd));
    } else {
      int columns = TerminalWidth.of(screen);
      new StatusTable(view, given.isEmpty(), dir.toPaste(), screen, columns).print(report);
      etcd.ifPresent(seen -> screen.paragraph(seen.sentence(dir)));
      if (risk != PeerPortRisk.NONE) {
        screen.paragraph("warning: " + risk.warning());
      } else if (!exposed.isEmpty()) {
        String warning =
            "warning: whoever reaches "
                + Amounts.numbered("node", exposed)
                + " can read and write everything; see docs/guides/tls.md";
        screen.paragraph(warning);
      }
    }
    boolean isHealthy = report.health().isHealthy();
    return isHealthy && etcd.stream().allMatch(LocalEtcdView::isListening)
        ? ExitCodes.OK
        : ExitCodes.FAILED;
  }

  private ClusterView local() throws IOException {
    ClusterFiles files = dir.files();
    return ClusterViews.local(files, LocalCluster.read(files));
  }
}

package io.apexkv.cli.local;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.Health;
import io.apexkv.admin.health.NodeView;
import io.apexkv.admin.health.StatusReport;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.EtcdPorts;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.LocalEtcd;
import io.apexkv.cli.process.LocalHttp;
import io.apexkv.cli.process.LocalTls;
import io.apexkv.cli.status.StatusRemarks;
import io.apexkv.cli.status.StatusTable;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import io.apexkv.console.text.Table;
import io.apexkv.console.text.Table.Cell;
import java.io.IOException;
import java.util.List;

/** The last output of {@code up}: which nodes run where, and what to try first. */
final class Welcome {

  private final ClusterFiles files;
  private final DirOption dir;
  private final Screen screen;

  Welcome(ClusterFiles files, DirOption dir, Screen screen) {
    this.files = files;
    this.dir = dir;
    this.screen = screen;
  }

  void print(LocalCluster cluster, ClusterView view, int started, long tookNanos)
      throws IOException {
    String how =
        started == 0
            ? "it already ran"
            : Amounts.count(started, "node") + " started in " + Amounts.took(tookNanos);
    screen.say(
        verdict(view)
            + ": "
            + Amounts.count(view.nodes().size(), "node")
            + ", "
            + Amounts.count(cluster.groups(), "group")
            + "; "
            + how);
    StatusRemarks.durability(view, screen).forEach(screen::say);
    StatusRemarks.moves(view, dir.toPaste()).forEach(screen::say);
    screen.say("");
    screen.table(table(cluster, view));
    screen.say("");
    List<String> http = new LocalHttp(cluster).lines(dir);
    for (int i = 0; i < http.size(); i++) {
      paste(i == 0 ? "dashboard, HTTP" : "", http.get(i));
    }
    paste(
        "put and get",
        ShellLine.apex("cli") + dir.toPaste() + " -c \"PUT greeting hello\" -c \"GET greeting\"");
    if (cluster.isSecure()) {
      pasteForOtherClients(cluster, http);
    }
    new LocalEtcd(files).saved().ifPresent(ports -> pasteForEtcd(cluster, ports));
    paste("kill the leader", ShellLine.apex("kill", "leader") + dir.toPaste());
    paste("simulate", ShellLine.apex("sim", "--seeds", "1..20"));
  }

  private void pasteForOtherClients(LocalCluster cluster, List<String> http) {
    LocalTls.ShellSnippets access = LocalTls.shellSnippets(files);
    int port = cluster.port(cluster.ids().getFirst());
    paste(
        "as a client",
        ShellLine.apex("cli", LocalCluster.HOST + ":" + port)
            + " "
            + access.apex()
            + " GET greeting");
    paste("Redis", access.redis() + " -p " + port + " GET greeting");
    http.stream()
        .filter(line -> line.startsWith("https:"))
        .findFirst()
        .ifPresent(url -> paste("HTTP", access.curl() + " " + url + "v1/kv/greeting"));
  }

  private void pasteForEtcd(LocalCluster cluster, EtcdPorts ports) {
    String url = EtcdPorts.url(cluster, ports.grpc());
    String tls = cluster.isSecure() ? " " + LocalTls.certificateOptions(files) : "";
    paste("etcd", "etcdctl --endpoints " + url + tls + " put greeting hello");
    paste(
        "kube-apiserver",
        "--etcd-servers "
            + url
            + (cluster.isSecure() ? " " + LocalTls.kubernetesOptions(files) : ""));
    if (ports.gateway() != 0) {
      paste(
          "etcd's JSON", "curl" + tls + " " + EtcdPorts.url(cluster, ports.gateway()) + "/health");
    }
  }

  private String verdict(ClusterView view) {
    Health health = StatusReport.collect(view).health();
    String refusal = health.refusal(view.groups());
    if (!refusal.isEmpty()) {
      return screen.paint(Style.BAD, refusal + " (" + ShellLine.apex() + " status)");
    }
    return health.isHealthy()
        ? screen.paint(Style.GOOD, "healthy")
        : screen.paint(Style.WARNING, health.word() + " (" + ShellLine.apex() + " status)");
  }

  private void paste(String what, String line) {
    screen.say("%-15s  %s".formatted(what, screen.paint(Style.BOLD, line)));
  }

  private Table table(LocalCluster cluster, ClusterView view) {
    Table table = new Table().right("NODE").left("ROLE").left("ADDRESS").right("PID").needed();
    table.left("DATA");
    for (NodeView node : view.nodes()) {
      ClusterDescription told = node.description();
      var process = node.process();
      table.row(
          node.node(),
          told == null ? Cell.of(node.condition().word()) : role(told),
          node.address(),
          process == null ? "" : Long.toString(process.pid()),
          cluster.ids().contains(node.node()) ? ClusterFiles.shown(files.data(node.node())) : "");
    }
    return table;
  }

  private static Cell role(ClusterDescription told) {
    if (told.groups().size() > 1) {
      return Cell.of(StatusTable.leads(told));
    }
    return switch (told.groups().getFirst().role()) {
      case LEADER -> new Cell("leader", Style.BOLD);
      case LEARNER -> Cell.of("learner");
      case NO_REPLICA -> Cell.of("no replica");
      default -> Cell.of("follower");
    };
  }
}

package io.apexkv.tools.chaos;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.cli.status.ClusterViews;
import io.apexkv.console.command.AddressConverter;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code apex chaos}: breaks a real cluster while clients use it, and checks what they saw. */
@Command(
    name = "chaos",
    description = {
      "Injects faults into real nodes under load, and checks linearizability.",
      "",
      "It starts a cluster, and clients read and write. Meanwhile it kills nodes with"
          + " kill -9 and pauses them beyond the election timeout, most often the leader. At"
          + " the end it reads every key, and checks that the client history is linearizable.",
      "A run also fails if too little happened: each minute needs 12 leader kills, 4 pauses and"
          + " 20,000 acknowledged operations.",
      "It uses its own directory and ports, apart from the cluster of './apex up', and leaves no"
          + " process behind. See also docs/guides/chaos.md.",
      "",
      "With --membership two servers join, one leaves, one is killed and replaced, and"
          + " all restart in turn. No request may fail, and the replicas must end up"
          + " balanced.",
      "",
      "With --disks it corrupts sectors, and truncates and deletes files, on running"
          + " and killed nodes. Each corruption must be repaired automatically before the"
          + " next. After --seconds it loads 512 MiB, four times a node's memory, and corrupts"
          + " the SSTables of all nodes at once, 50 times. That takes a few more minutes.",
      "",
      "With --servers it writes to an existing cluster, and you inject the faults:"
          + " kill, pause and restart nodes as you like. At the end it verifies every"
          + " acknowledged write. Ctrl-C ends it early, with a verdict."
    },
    exitCodeList = {
      "0:The history is linearizable, and enough happened. With --servers: it is linearizable, and"
          + " no acknowledged write is lost.",
      "1:The history is not linearizable, or the check did not finish in time. Or too"
          + " little happened, a node exited unexpectedly, the cluster did not recover, or keys"
          + " of the run are left in it. The message says which.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {
      "  ./apex chaos",
      "  ./apex chaos --seconds 600 --history long.jsonl && ./apex check long.jsonl",
      "  ./apex chaos --nodes 5 --seed 7 --json",
      "  ./apex chaos --membership --seconds 300",
      "  ./apex chaos --disks --seconds 300",
      "  ./apex chaos --servers 127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003",
      "  ./apex chaos --seconds 20 --client-bug retry-under-new-session    must fail"
    })
public final class ChaosCommand extends ApexCommand {

  private static final int LEAST_SECONDS = 10;

  /** A line of the history for each operation's beginning, and one for its end. */
  private static final long HISTORY_BYTES_AN_OPERATION = 400;

  /** Options that are only for a cluster that this command starts. */
  private static final List<String> OF_OWN_CLUSTER =
      List.of("--nodes", "--keep", "--client-bug", "--membership", "--disks");

  private static final int MOST_SECONDS = 3600;
  private static final int MOST_RATE = 5_000;
  private static final long MOST_OPERATIONS = 3_000_000;

  @Option(
      names = "--servers",
      split = ",",
      paramLabel = "HOST:PORT",
      converter = AddressConverter.class,
      description =
          "Nodes of a running cluster, separated by commas; one reachable node is enough."
              + " Writes to that cluster, and kills nothing.")
  private List<String> servers = List.of();

  @Option(
      names = "--membership",
      description = "Changes the membership instead of killing leaders. All clients use sessions.")
  private boolean membership;

  @Option(names = "--disks", description = "Corrupts the nodes' files instead of killing leaders.")
  private boolean disks;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      converter = Durations.InSeconds.class,
      defaultValue = "60",
      description =
          "Length of the run, 10 to 3600; with --servers from 1. Default: ${DEFAULT-VALUE}.")
  private int seconds;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Nodes of the cluster, 3 to 9. Default: ${DEFAULT-VALUE}.")
  private int nodes;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "100",
      description = "Keys that the clients share, 100 to 10000. Default: ${DEFAULT-VALUE}.")
  private int keys;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "24",
      description =
          "Number of clients, 4 to 256. Four share a connection, and every fourth connection writes"
              + " without sessions. Default: ${DEFAULT-VALUE}.")
  private int clients;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "800",
      description =
          "Operations per second of all clients together, 400 to 5000; with --servers from 1. After"
              + " an outage the clients catch up. Default: ${DEFAULT-VALUE}.")
  private int rate;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "The same seed gives the same faults and operations, but the result still depends on the"
              + " machine. Default: a random number.")
  private @Nullable Long seed;

  @Option(
      names = "--history",
      paramLabel = "FILE",
      description = "A new file for the history. Default: 'history.jsonl' in the run's directory.")
  private @Nullable Path history;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "The run's directory, new or empty. Default: a new one in .apex/chaos, named after the"
              + " time.")
  private @Nullable Path dir;

  @Option(names = "--keep", description = "Keeps the nodes' data and logs even if the run passes.")
  private boolean keep;

  @Option(names = "--json", description = "Writes one JSON object.")
  private boolean json;

  @Option(
      names = "--client-bug",
      paramLabel = "BUG",
      converter = ClientBugName.class,
      description =
          "Injects a bug into half of the clients, so the run must fail. With"
              + " retry-under-new-session they retry a write of unknown outcome in another"
              + " session, so it may be applied twice.")
  private @Nullable ClientBug bug;

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean own = servers.isEmpty();
    OptionRange.require("--seconds", seconds, own ? LEAST_SECONDS : 1, MOST_SECONDS);
    OptionRange.require("--nodes", nodes, 3, 9);
    OptionRange.require("--keys", keys, 100, 10_000);
    OptionRange.require("--clients", clients, 4, 256);
    OptionRange.require("--rate", rate, own ? 400 : 1, MOST_RATE);
    requireCheckable();
    Screen screen = Screen.of(spec);
    long drawn = seed != null ? seed : ThreadLocalRandom.current().nextInt(1, 1_000_000);
    ChaosPlan plan = new ChaosPlan(seconds, nodes, keys, clients, rate, drawn, bug);
    ChaosReport report = own ? testOwnCluster(plan, screen) : testServers(plan, screen);
    if (json) {
      screen.say(report.json());
    } else {
      report.print(screen);
    }
    return report.passed() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private ChaosReport testOwnCluster(ChaosPlan plan, Screen screen)
      throws IOException, InterruptedException {
    if (disks && (bug != null || membership)) {
      throw new UserMistake(
          "--disks does not go with " + (membership ? "--membership." : "--client-bug."),
          "Leave out one of the two.");
    }
    if (membership && bug != null) {
      throw new UserMistake(
          "--client-bug needs the failovers of a run without --membership.",
          "Leave out one of the two.");
    }
    long bytes = ChaosPlan.diskBytes(nodes + (membership ? MembershipNemesis.JOINS : 0));
    bytes += disks ? nodes * (2 * TableFaults.DATA_BYTES + TableFaults.LOG_BYTES) : 0;
    ChaosRun run = new ChaosRun(plan, RunDirectory.make("chaos", dir, history, bytes), screen);
    if (disks) {
      return test(run, DiskNemesis.GROUPS, cluster -> new DiskNemesis(run, cluster));
    }
    if (membership) {
      return test(run, MembershipNemesis.GROUPS, cluster -> new MembershipNemesis(run, cluster));
    }
    return test(run, 1, cluster -> new KillNemesis(run, cluster));
  }

  private ChaosReport test(ChaosRun run, int groups, ManagedCluster.NemesisFactory nemesis)
      throws IOException, InterruptedException {
    run.progress.show("starting " + Amounts.count(nodes, "node"));
    var options = disks ? DiskNemesis.NODE_OPTIONS : ChaosPlan.NODE_OPTIONS;
    return ManagedCluster.test(run, groups, options, keep, run.progress::close, nemesis);
  }

  /** Writes to a cluster that others break. */
  private ChaosReport testServers(ChaosPlan plan, Screen screen)
      throws IOException, InterruptedException {
    for (String option : OF_OWN_CLUSTER) {
      if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw new UserMistake(
            option
                + " is for a cluster that this command starts, but --servers names a running one.",
            "Leave out one of the two.");
      }
    }
    ClusterView view = ClusterViews.require(servers);
    RunDirectory directory =
        RunDirectory.make(
            "chaos", dir, history, (long) seconds * rate * HISTORY_BYTES_AN_OPERATION);
    String prefix = "chaos-%08x/".formatted(ThreadLocalRandom.current().nextInt());
    String aborted =
        "ended without a verdict; the keys that begin with '" + prefix + "' were not deleted";
    try (ChaosRun run = new ChaosRun(plan, directory, screen);
        EndEarly signals = new EndEarly(run::stop, () -> run.progress.say(aborted))) {
      String size = Amounts.count(view.nodes().size(), "node");
      run.progress.say(
          "Writing for " + seconds + " s to a cluster of " + size + "; break it as you like.");
      run.progress.say("Every key begins with '" + prefix + "' and is deleted at the end.");
      run.progress.say("Ctrl-C ends this early, with a verdict.");
      return run.execute(new ManualNemesis(run, view.answering(), prefix));
    }
  }

  private void requireCheckable() {
    long operations = (long) seconds * rate;
    if (operations > MOST_OPERATIONS) {
      throw new UserMistake(
          String.format(
              Locale.ROOT,
              "%d seconds at %d operations a second are %,d operations. The check of more than %,d"
                  + " needs too much memory.",
              seconds,
              rate,
              operations,
              MOST_OPERATIONS),
          "Use fewer --seconds or a lower --rate.");
    }
  }
}

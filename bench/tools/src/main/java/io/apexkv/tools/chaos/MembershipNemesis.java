package io.apexkv.tools.chaos;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Table;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.tools.trial.TrialChanges;
import io.apexkv.tools.trial.TrialCluster;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * The nemesis of {@code --membership}: two servers join, one leaves, one is killed and replaced,
 * and all restart in turn. No request may fail. The clients have the default settings, and are
 * given only the address of the server that leaves.
 */
final class MembershipNemesis implements Nemesis {

  static final int GROUPS = 8;

  /** Servers that join during a run. */
  static final int JOINS = 3;

  /** A completed change, which began {@code atNanos} after the start of the run. */
  private record Change(String what, long atNanos, long nanos) {
    Facts facts() {
      return new Facts().add("what", what).add("atNanos", atNanos).add("nanos", nanos);
    }
  }

  private interface Step {
    /** Makes a change, and returns its description. */
    String run() throws IOException, InterruptedException;
  }

  private final ChaosRun run;
  private final TrialCluster cluster;
  private final TrialChanges changes;
  private final int leaver;
  private final RequestWatch watch = new RequestWatch();
  private final List<Change> done = new CopyOnWriteArrayList<>();
  private List<ServerShare> shares = List.of();
  private @Nullable String failedChange;

  MembershipNemesis(ChaosRun run, TrialCluster cluster) {
    this.run = run;
    this.cluster = cluster;
    changes = new TrialChanges(cluster);
    leaver = 1 + Math.floorMod(run.plan.seed(), run.plan.nodes());
  }

  /** The clients continue until the time is up and all changes are complete. */
  @Override
  public List<ChaosClient> clients() {
    ClientPool pool = run.connect(List.of(cluster.addresses().get(leaver - 1)));
    return new ChaosClients(
            run.plan, run.plan.keyNames(), pool, watch::around, _ -> pool.withDefaults())
        .all(run, run::isStopped);
  }

  @Override
  public void inject() throws IOException, InterruptedException {
    try {
      at(5, "join", () -> "server " + changes.join() + " joins");
      at(15, "join", () -> "server " + changes.join() + " joins");
      at(30, "leave", () -> leave(leaver));
      at(45, "replace", () -> replace(1 + leaver % run.plan.nodes()));
      List<Integer> servers = changes.servers();
      for (int i = 0; i < servers.size(); i++) {
        int server = servers.get(i);
        at(60 + 35 * i / servers.size(), "restart", () -> restart(server));
      }
      shares = ServerShare.of(changes.awaitRest());
      run.awaitTimeUp();
    } catch (UserMistake failed) {
      failedChange = failed.paragraph();
    }
  }

  private String leave(int server) throws IOException, InterruptedException {
    changes.leave(server);
    return "server " + server + " leaves";
  }

  private String replace(int server) throws IOException, InterruptedException {
    cluster.kill(server);
    int successor = changes.replace(server);
    return "server " + server + " is killed; " + successor + " replaces it at its address";
  }

  private String restart(int server) throws IOException, InterruptedException {
    changes.restart(server);
    return "server " + server + " restarts";
  }

  /** Runs a step once a percentage of the planned time has passed. */
  private void at(int percent, String kind, Step step) throws IOException, InterruptedException {
    long dueNanos = TimeUnit.SECONDS.toNanos(run.plan.seconds()) * percent / 100;
    TimeUnit.NANOSECONDS.sleep(dueNanos - run.elapsedNanos());
    long atNanos = run.elapsedNanos();
    run.recorder.nemesis(kind, "begins");
    String what = step.run();
    run.recorder.nemesis(kind, what);
    done.add(new Change(what, atNanos, run.elapsedNanos() - atNanos));
  }

  @Override
  public void showProgress() {
    run.showProgress(Amounts.count(done.size(), "change"));
  }

  @Override
  public int recoverAndRead() throws InterruptedException {
    if (failedChange != null) {
      return 0;
    }
    Invoker newClient = new SafeInvoker(run.connect(cluster.presentAddresses()).withDefaults());
    return run.read(run.plan.keyNames(), watch.around(newClient));
  }

  @Override
  public void report(ChaosReport report) {
    check(report, failedChange, watch.firstFailure(), shares);
    Table table = new Table().right("AT").left("CHANGE").right("TOOK");
    for (Change change : done) {
      String at = String.format(Locale.ROOT, "%.1f s", change.atNanos() / 1e9);
      table.row(at, change.what(), Amounts.took(change.nanos()));
    }
    report.table(table);
    report.table(ServerShare.table(shares));
    report.note(run.plan.summary() + "; " + GROUPS + " groups");
    report.note("the slowest request took " + Amounts.took(watch.slowestNanos()));
    report.fields.add("slowestNanos", watch.slowestNanos());
    report.fields.add("changes", done.stream().map(Change::facts).toList());
    report.fields.add("servers", shares.stream().map(ServerShare::facts).toList());
  }

  /** Fails the run for a failed change, a failed request, or unbalanced replicas. */
  static void check(
      ChaosReport report,
      @Nullable String failedChange,
      String firstFailure,
      List<ServerShare> servers) {
    if (failedChange != null) {
      report.fail(failedChange);
    }
    long failures = report.counts.failed() + report.counts.unknown();
    if (failures > 0) {
      report.fail(
          Amounts.count(failures, "request") + " failed, the first with '" + firstFailure + "'");
    }
    for (ServerShare server : servers) {
      if (!server.isFair()) {
        report.fail("server " + server.server() + " is not within one replica of its share");
      }
    }
    report.requireWorkload();
  }
}

package io.apexkv.tools.chaos;

import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Table;
import io.apexkv.tools.chaos.FailoverMeter.Failover;
import io.apexkv.tools.trial.TrialCluster;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/** The default nemesis: kills and pauses nodes by a {@link Schedule}, most often the leader. */
final class KillNemesis implements Nemesis {

  private final ChaosRun run;
  private final TrialCluster cluster;
  private final ClientPool pool;
  private final FaultInjector faults;
  private boolean recovered;

  KillNemesis(ChaosRun run, TrialCluster cluster) {
    this.run = run;
    this.cluster = cluster;
    pool = run.connect(cluster.addresses());
    faults = new FaultInjector(run, cluster);
  }

  @Override
  public List<ChaosClient> clients() {
    return new ChaosClients(run.plan, run.plan.keyNames(), pool).all(run, faults::isTimeUp);
  }

  @Override
  public void inject() throws IOException, InterruptedException {
    faults.inject(Schedule.of(run.plan.seed(), run.plan.seconds()));
    while (!faults.isOver()) {
      ChaosRun.tick();
    }
  }

  @Override
  public void showProgress() {
    String kills = Amounts.count(faults.leaderKills(), "leader kill");
    run.showProgress(kills + ", " + Amounts.count(faults.pauses(), "pause"));
  }

  @Override
  public int recoverAndRead() throws IOException, InterruptedException {
    run.progress.show("every node comes back, and every key is read");
    recovered = cluster.fallen() == null && cluster.heal(ManagedCluster.HEALTH_TIMEOUT);
    return recovered
        ? run.read(run.plan.keyNames(), new SafeInvoker(pool.withSessions(ChaosRun.LONG_TIMEOUT)))
        : 0;
  }

  @Override
  public void report(ChaosReport report) {
    reportFaults(report, faults.leaderKills(), faults.pauses(), faults.otherKills(), recovered);
    reportFailovers(report, run.meter.failovers());
    reportSetup(report, ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
  }

  static void reportFaults(
      ChaosReport report, int leaderKills, int pauses, int otherKills, boolean recovered) {
    if (!recovered) {
      report.fail("the cluster did not become whole again");
    }
    ChaosMinimum floors = ChaosMinimum.of(report.plan.seconds(), report.plan.keys());
    report.require(
        "leaders killed with kill -9", leaderKills, floors.leaderKills(), "leaders were killed");
    String longPauses = "pauses beyond the election timeout";
    report.require(longPauses, pauses, floors.pauses(), longPauses + " were made");
    report.requireWorkload();
    report.count("other nodes killed", otherKills);
    report
        .fields
        .add("leaderKills", leaderKills)
        .add("otherKills", otherKills)
        .add("pauses", pauses);
    Facts json = report.fields.object("floors");
    json.add("leaderKills", floors.leaderKills()).add("pauses", floors.pauses());
    json.add("acknowledged", floors.operations()).add("keysRead", floors.keys());
  }

  /** Faults that left no quorum get their own row, because their outage includes a restart. */
  static void reportFailovers(ChaosReport report, List<Failover> failovers) {
    Table table = new Table().left("NO WRITE ACKNOWLEDGED AFTER");
    table.right("TIMES", "MIN", "MEDIAN", "P99", "MAX");
    for (ChaosFault kind : List.of(ChaosFault.KILL_LEADER, ChaosFault.PAUSE_LEADER)) {
      addRow(table, kind.words(), failovers, fault -> fault.majorityLeft() && fault.kind() == kind);
    }
    addRow(
        table, "no majority left, until a node is back", failovers, fault -> !fault.majorityLeft());
    report.table(table);
    report.fields.add("failovers", failovers.stream().map(KillNemesis::facts).toList());
  }

  private static void addRow(
      Table table, String label, List<Failover> all, Predicate<InjectedFault> filter) {
    long[] nanos =
        all.stream().filter(one -> filter.test(one.fault())).mapToLong(Failover::nanos).toArray();
    if (nanos.length > 0) {
      Spread spread = Spread.of(nanos);
      table.row(
          label,
          Integer.toString(spread.count()),
          Amounts.took(spread.min()),
          Amounts.took(spread.median()),
          Amounts.took(spread.p99()),
          Amounts.took(spread.max()));
    }
  }

  private static Facts facts(Failover failover) {
    InjectedFault fault = failover.fault();
    return new Facts()
        .add("kind", fault.kind().name().toLowerCase(Locale.ROOT))
        .add("node", fault.node())
        .add("term", fault.term())
        .add("majorityLeft", fault.majorityLeft())
        .add("nanos", failover.nanos());
  }

  /** The machine's load average is negative if it is unknown. */
  static void reportSetup(ChaosReport report, double load) {
    ChaosPlan plan = report.plan;
    report
        .fields
        .add("nodes", plan.nodes())
        .add("clients", plan.clients())
        .add("loadAverage", load);
    String cores = Runtime.getRuntime().availableProcessors() + " cores";
    String atLoad = load < 0 ? "" : String.format(Locale.ROOT, " at load %.1f", load);
    report.note(plan.summary() + "; " + cores + atLoad);
  }
}

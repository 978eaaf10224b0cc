package io.apexkv.sim.cli;

import com.sun.management.OperatingSystemMXBean;
import io.apexkv.console.shell.Installation;
import io.apexkv.sim.campaign.AimedWork;
import io.apexkv.sim.campaign.BuildIdentity;
import io.apexkv.sim.campaign.CampaignSummary;
import io.apexkv.sim.campaign.KernelWork;
import io.apexkv.sim.campaign.LocalWorkers;
import io.apexkv.sim.campaign.PlanOptions;
import io.apexkv.sim.campaign.Workers;
import io.apexkv.sim.cli.CampaignRun.Budget;
import io.apexkv.sim.mutants.LineProbes;
import io.apexkv.sim.search.AimedSearch;
import io.apexkv.sim.world.SubjectFactory;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import picocli.CommandLine;

/** {@code apex sim --changed}: a campaign on the changed code, which ends at its first failure. */
record ChangedRun(CommandLine line, CampaignOptions options, CampaignRun campaign, boolean json) {

  static final String OPTION = "--changed";

  /** The budget without {@code --minutes} and {@code --seeds}. It includes the JIT compiler. */
  private static final long CPU_NANOS = 180_000_000_000L;

  /** More jobs would spend that budget on cold runs, before any has reported its hits. */
  private static final int MAX_JOBS = 4;

  /** Runs and reports; false if a run failed, or the command was stopped. */
  boolean run(Installation checkout, String revision, SubjectFactory kernels, Set<String> off)
      throws IOException, InterruptedException {
    options.check(line);
    GitChange change = GitChange.since(checkout, revision);
    LineProbes probes = new LineProbes(change.sources());
    AimedSearch search = new AimedSearch(probes.probes(), options.search().firstPlans());
    // Nothing is stored or merged, so the build needs no fingerprint.
    CampaignSummary empty =
        CampaignSummary.empty(
            new BuildIdentity("", "", ""), KernelWork.options(PlanOptions.NONE, off));
    Predicate<CampaignSummary> report =
        after -> print(new ChangeReport(revision, change, probes.probes(), search, after));
    if (change.sources().isEmpty() && options.search().firstPlans().isEmpty()) {
      return report.test(empty);
    }
    Optional<SeedRange> asked = options.range(line);
    boolean countsCpu = asked.isEmpty() && options.maxNanos(line) == CampaignProgress.UNLIMITED;
    OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    Budget budget =
        countsCpu
            ? new Budget(system::getProcessCpuTime, CPU_NANOS)
            : new Budget(System::nanoTime, options.maxNanos(line));
    int jobs = countsCpu ? Math.min(options.jobs(), MAX_JOBS) : options.jobs();
    SeedRange range = asked.orElseGet(() -> SeedRange.from(CampaignRun.freshSeed()));
    Workers workers = new LocalWorkers(jobs, new AimedWork(search, probes, kernels, off));
    return campaign.runSeeds(empty, Optional.empty(), range, budget, () -> workers, report);
  }

  private boolean print(ChangeReport report) {
    line.getOut().println(json ? report.json() : report.text());
    line.getOut().flush();
    return report.passed();
  }
}

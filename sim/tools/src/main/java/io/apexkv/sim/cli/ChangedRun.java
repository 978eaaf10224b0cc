package io.apexkv.sim.cli;

import com.sun.management.OperatingSystemMXBean;
import io.apexkv.console.shell.Installation;
import io.apexkv.sim.campaign.AimedWork;
import io.apexkv.sim.campaign.BuildIdentity;
import io.apexkv.sim.campaign.Campaign;
import io.apexkv.sim.campaign.CampaignSummary;
import io.apexkv.sim.campaign.KernelWork;
import io.apexkv.sim.campaign.LocalWorkers;
import io.apexkv.sim.campaign.PlanOptions;
import io.apexkv.sim.campaign.SeedQueue;
import io.apexkv.sim.campaign.SeedSet;
import io.apexkv.sim.mutants.LineProbes;
import io.apexkv.sim.search.AimedSearch;
import io.apexkv.sim.world.SubjectFactory;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import picocli.CommandLine;

/** {@code apex sim --changed}: a campaign on the changed code, which ends at its first failure. */
record ChangedRun(CommandLine line, CampaignOptions options, boolean json) {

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
    CampaignSummary summary =
        CampaignSummary.empty(
            new BuildIdentity("", "", ""), KernelWork.options(PlanOptions.NONE, off));
    if (!change.sources().isEmpty() || !options.search().firstPlans().isEmpty()) {
      summary = run(summary, new AimedWork(search, probes, kernels, off));
    }
    ChangeReport report = new ChangeReport(revision, change, probes.probes(), search, summary);
    line.getOut().println(json ? report.json() : report.text());
    line.getOut().flush();
    return report.passed();
  }

  private CampaignSummary run(CampaignSummary empty, AimedWork work)
      throws IOException, InterruptedException {
    Optional<SeedRange> asked = options.range(line);
    boolean countsCpu = asked.isEmpty() && options.maxNanos(line) == CampaignProgress.UNLIMITED;
    long maxNanos = countsCpu ? CPU_NANOS : options.maxNanos(line);
    LongSupplier clock =
        countsCpu
            ? ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)::getProcessCpuTime
            : System::nanoTime;
    long startNanos = clock.getAsLong();
    SeedRange range = asked.orElseGet(() -> SeedRange.from(CampaignRun.freshSeed()));
    SeedQueue seeds =
        new SeedQueue(
            range.first(),
            range.last(),
            new SeedSet(),
            () -> clock.getAsLong() - startNanos >= maxNanos);
    long count = asked.isPresent() ? seeds.left() : CampaignProgress.UNLIMITED;
    CampaignProgress progress = new CampaignProgress(line.getErr(), clock, count, maxNanos);
    CampaignMonitor monitor =
        new CampaignMonitor(
            new ShrunkPlans(empty, List.of()),
            Optional.empty(),
            seeds,
            progress,
            CampaignRun.failuresOut(line, json));
    Campaign campaign = new Campaign(empty);
    try (ShutdownLatch ctrlC = new ShutdownLatch()) {
      campaign.run(
          new LocalWorkers(countsCpu ? Math.min(options.jobs(), MAX_JOBS) : options.jobs(), work),
          seeds,
          monitor,
          () -> ctrlC.isRequested() || !campaign.summary().totals().failed().isEmpty());
    } finally {
      progress.clear();
    }
    return campaign.summary();
  }
}

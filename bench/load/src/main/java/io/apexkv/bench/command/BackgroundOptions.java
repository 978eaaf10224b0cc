package io.apexkv.bench.command;

import io.apexkv.bench.BackgroundRepair;
import io.apexkv.bench.BackgroundScrub;
import io.apexkv.bench.BackgroundTask;
import io.apexkv.bench.BenchRun;
import io.apexkv.bench.ScanBeside;
import io.apexkv.bench.load.Load;
import io.apexkv.console.command.UserMistake;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The options of {@code apex bench} that rerun each load during scans, scrubs or repairs. */
final class BackgroundOptions {

  @Option(
      names = "--scan",
      description =
          "Measure each load a second time, while a Java client scans all keys with their"
              + " values again and again. Report the increase in p99.")
  private boolean scan;

  @Option(
      names = "--scrub",
      description =
          "Like --scan, but while the nodes scrub their files continuously, one node at a time.")
  private boolean scrub;

  @Option(
      names = "--repair",
      description =
          "Like --scrub, but first erase a block of the node's write-ahead log, which the"
              + " node must repair. Not with --servers.")
  private boolean repair;

  boolean scans() {
    return scan;
  }

  void check(List<String> servers) {
    if (repair && !servers.isEmpty()) {
      throw new UserMistake(
          "--repair damages files, so it needs a cluster that this command starts.",
          "Leave out --servers.");
    }
  }

  /** The selected background work, as suppliers so that each is created only when it runs. */
  List<Supplier<BackgroundTask.Work>> works(BenchRun run, Load load) {
    List<Supplier<BackgroundTask.Work>> works = new ArrayList<>();
    if (scan) {
      works.add(() -> new ScanBeside(run.servers(), load.keys()));
    }
    if (scrub) {
      works.add(() -> new BackgroundScrub(run.servers()));
    }
    if (repair) {
      works.add(() -> new BackgroundRepair(run.ownCluster()));
    }
    return works;
  }
}

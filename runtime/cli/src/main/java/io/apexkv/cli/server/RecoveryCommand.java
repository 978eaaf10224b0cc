package io.apexkv.cli.server;

import io.apexkv.admin.AdminClient;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Printable;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.kernel.map.ClusterMap;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import picocli.CommandLine.Option;

/** A command that gives data up. The affected servers first set their files aside. */
abstract class RecoveryCommand extends MapCommand {
  static final Duration ANSWER_TIME = Duration.ofSeconds(5);

  @Option(
      names = "--no-set-aside",
      description = "Discards corrupt files without a checkpoint. Copy them yourself first.")
  boolean skipsSetAside;

  /** By server: where it has set its files aside. */
  private final Map<Integer, String> setAside = new TreeMap<>();

  /** One server at a time: its disk pauses meanwhile, and other groups may still be serving. */
  final void setFilesAside(Census census, IntPredicate isAffected) {
    Instant time = Instant.now();
    for (Census.Voice voice : census.voices()) {
      int server = voice.description().node();
      if (!skipsSetAside && isAffected.test(server)) {
        String path = checkpoint(server, AdminClient.of(voice.address(), ANSWER_TIME), time);
        setAside.put(server, path);
        show(
            List.of("Server " + server + " has set its files aside in", "  " + Printable.of(path)));
      }
    }
  }

  private String checkpoint(int server, AdminClient node, Instant time) {
    try (ProgressLine progress = new ProgressLine(screen())) {
      progress.show("server " + server + " is setting its files aside");
      return node.checkpoint(time);
    } catch (IOException failed) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "server %d could not set its files aside (%s), so nothing was changed."
              .formatted(server, failed.getMessage()),
          "It needs free space for a copy of its log and snapshots. Or"
              + " copy the data directories while the servers are stopped, and add"
              + " --no-set-aside.");
    }
  }

  /** What a dry run says about transactions, if some partition is about to lose data. */
  static List<String> tornTransactionWarning(ClusterMap map) {
    return map.spansPartitions()
        ? List.of(
            "This can TEAR cross-partition transactions: their writes may stay in some partitions,"
                + " and be lost in others. Afterwards, check data that must agree across"
                + " partitions.")
        : List.of();
  }

  /** What a dry run says about the files. */
  final String setAsideNotice() {
    return skipsSetAside
        ? "With --no-set-aside, the damaged servers delete that data permanently."
        : "The damaged servers first set a copy of their files aside, in the subdirectory"
            + " set-aside of their data directories.";
  }

  final List<Facts> setAsideFacts() {
    return setAside.entrySet().stream()
        .map(each -> new Facts().add("server", each.getKey()).add("path", each.getValue()))
        .toList();
  }
}

package io.apexkv.cli.backup;

import io.apexkv.cli.status.ClusterCommand;
import io.apexkv.cli.status.Reachable;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.OutputFileCheck;
import io.apexkv.console.command.PathOrDashConverter;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.backup.WritePause;
import io.apexkv.kernel.backup.client.Backup;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.server.backup.BackupFile;
import io.apexkv.server.backup.BackupWriter;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex backup}: saves a running cluster in one file. */
@Command(
    name = "backup",
    description = {
      "Backs up a running cluster to one file, with its keyspaces, users and policy.",
      "The backup contains every write acknowledged before the command began. It shows all"
          + " partitions at one point in time, for which writes pause briefly, or fails. 'apex"
          + " restore' creates a new cluster from the file."
    },
    sortOptions = false,
    exitCodeList = {
      "0:The file is complete and on disk, or written to standard output.",
      "1:The backup failed.",
      "2:The file is written, but may lack data of a quorum keyspace.",
      "3:No node is reachable.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {
      "  ./apex backup monday.backup",
      "  ./apex backup - | gzip > monday.backup.gz",
      "  ./apex backup --servers 10.0.0.1:7001,10.0.0.2:7001 --json monday.backup"
    })
public final class BackupCommand extends ClusterCommand {

  private static final int MOST_SECONDS = 86_400;
  private static final int INCOMPLETE = 2;

  private record Saved(Backup.Saved groups, KeyspaceBackup keyspaces, ClusterMap map) {}

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      converter = PathOrDashConverter.class,
      description =
          "The file to create. It must not exist. - is standard output: the backup is assembled in"
              + " the temporary directory, and the report goes to standard error.")
  private Path file;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Durations.InSeconds.class,
      defaultValue = "60",
      description =
          "Timeout for finding a leader, for a group's snapshot, and for a quorum"
              + " keyspace's replicas and hints. Default: ${DEFAULT-VALUE}.")
  private int timeoutSeconds;

  @Option(
      names = "--max-pause",
      paramLabel = "MS",
      converter = Durations.InMillis.class,
      defaultValue = "" + WritePause.MAX_MILLIS,
      description =
          "The longest pause of writes, up to 1000. The pause begins at up to 150, and doubles"
              + " until it suffices. With 0, each partition is saved at a different moment."
              + " Default: ${DEFAULT-VALUE}.")
  private int maxPauseMillis;

  @Option(names = "--without-keyspaces", description = "Excludes quorum keyspaces.")
  private boolean withoutKeyspaces;

  @Override
  public Integer call() throws IOException {
    long beganNanos = System.nanoTime();
    OptionRange.require("--timeout", timeoutSeconds, 1, MOST_SECONDS);
    OptionRange.require("--max-pause", maxPauseMillis, 0, WritePause.MAX_MILLIS);
    Screen standard = Screen.of(spec);
    boolean streams = file.equals(PathOrDashConverter.DASH);
    if (!streams) {
      OutputFileCheck.require(file, "a backup", "Give a new name, or - for standard output.");
    } else if (standard.terminal()) {
      throw new UserMistake(
          "a backup is binary, but standard output is a terminal.", "Redirect it, or give a file.");
    }
    Screen screen = streams ? standard.onErrors() : standard;
    // A group may have to be copied again, so a stream begins when the backup is complete.
    Path target =
        streams
            ? Path.of(System.getProperty("java.io.tmpdir"), "apex-" + UUID.randomUUID() + ".backup")
            : file;
    Reachable nodes = servers.reach(dir).asGateways(screen.err()::println);
    Saved saved = save(nodes, target, screen);
    KeyspaceBackup keyspaces = saved.keyspaces;
    long pauseMillis = saved.groups.pauseMillis();
    List<String> leftOut = withoutKeyspaces ? quorumKeyspaces(saved.map) : List.of();
    List<String> unsavedSettings = UnsavedSettings.of(saved.map);
    String place = streams ? "standard output" : file.toString();
    try (BackupFile backup = BackupFile.open(target)) {
      if (streams) {
        Files.delete(target);
        backup.copyTo(piece -> write(piece, standard));
      }
      String took = Amounts.took(System.nanoTime() - beganNanos);
      Facts facts =
          BackupFacts.of(backup)
              .add("file", file)
              .add("keyspacesLeftOut", leftOut)
              .add("pointInTime", saved.groups.isPointInTime())
              .add("pauseMillis", pauseMillis)
              .add("unsavedSettings", unsavedSettings);
      if (json) {
        screen.say(facts.add("problems", keyspaces.problems()).json());
      } else {
        screen.say("saved " + BackupFacts.summary(backup) + " to " + place + " in " + took);
        if (saved.groups.isPointInTime() && pauseMillis > 0) {
          screen.say(
              "all groups show one moment; writes paused for at most " + pauseMillis + " ms");
        }
        BackupFacts.historyLine(backup).ifPresent(screen::say);
        BackupFacts.keyspaceLines(backup.keyspaces()).forEach(screen::say);
        BackupFacts.userLine(backup).ifPresent(screen::say);
        BackupFacts.policyLine(backup, backup.header().groups()).ifPresent(screen::say);
        if (!unsavedSettings.isEmpty()) {
          screen.say("a restored cluster has new servers; if it needs these labels, set them:");
          UnsavedSettings.lines(unsavedSettings, "").forEach(screen::say);
        }
      }
    } catch (StartRefused refused) {
      throw new UserMistake(ExitCodes.FAILED, refused.problem(), "Check its disk, and try again.");
    }
    if (!saved.groups.isPointInTime()) {
      screen.err().println("the groups show no single moment, because --max-pause is 0");
    }
    if (withoutKeyspaces && !leftOut.isEmpty()) {
      screen.err().println("quorum keyspaces are not in the file: " + String.join(", ", leftOut));
    }
    if (!keyspaces.problems().isEmpty()) {
      throw new UserMistake(
          INCOMPLETE,
          (streams ? "the backup" : "'" + file + "'")
              + " may lack data. "
              + String.join(" ", keyspaces.problems()),
          "All other data is in it. Check the nodes with 'apex status', then make another backup.");
    }
    return ExitCodes.OK;
  }

  private static void write(byte[] piece, Screen screen) {
    screen.write(piece);
    if (screen.out().checkError()) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "standard output did not take the whole backup.",
          "Check the program or disk that receives it, and try again.");
    }
  }

  /** Writes and commits the file. */
  private Saved save(Reachable nodes, Path target, Screen screen) throws IOException {
    Instant began = Instant.now();
    Duration timeout = Duration.ofSeconds(timeoutSeconds);
    try (BackupSources sources = new BackupSources(nodes.addresses(), timeout);
        BackupWriter writer = new BackupWriter(target);
        ProgressLine progress = new ProgressLine(screen)) {
      ClusterMap known = sources.retry("reach a leader of group 1", sources::map);
      ClusterMap map = withoutKeyspaces ? ClusterMap.UNKNOWN : known;
      KeyspaceBackup keyspaces = new KeyspaceBackup(nodes, sources, map, timeout, progress);
      ByteBuffer users = UserTableBackup.of(nodes, keyspaces.keyspaces());
      if (maxPauseMillis == 0 && known.spansPartitions()) {
        throw new UserMistake(
            "--max-pause 0 would tear this cluster's cross-partition transactions.",
            "Leave the option out, or give 1 to " + WritePause.MAX_MILLIS + ".");
      }
      Backup.Saved groups =
          new BackupRun(sources, writer, progress)
              .run(began, keyspaces.keyspaces().size(), users.capacity(), known, maxPauseMillis);
      keyspaces.run(writer, began);
      if (users.hasRemaining()) {
        writer.addUsers(users);
      }
      writer.commit();
      return new Saved(groups, keyspaces, known);
    }
  }

  private static List<String> quorumKeyspaces(ClusterMap map) {
    return map.keyspaces().rows().stream().map(Keyspace::name).toList();
  }
}

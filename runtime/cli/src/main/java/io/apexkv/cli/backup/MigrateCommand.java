package io.apexkv.cli.backup;

import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OutputFileCheck;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Paragraph;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.server.backup.BackupFile;
import io.apexkv.server.migration.Migration;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex migrate}: makes a backup from the data directories of disk format 1. */
@Command(
    name = "migrate",
    description = {
      "Creates a backup from a stopped cluster with disk format 1.",
      "'apex restore' creates a new cluster from the file. Give the data directories of"
          + " all nodes, or at least of a majority. The command only reads them.",
      "",
      "A local cluster does not need this: 'apex up' migrates it."
    },
    exitCodeList = {
      "0:The file is complete and on disk.",
      "1:The file could not be written.",
      "64:Invalid argument, or the directories are not an intact majority of one stopped cluster."
    },
    footer = {
      "  ./apex migrate old.backup data1 data2 data3",
      "  ./apex restore old.backup --cluster 5eed2 --id 1 new-data1"
    })
public final class MigrateCommand extends ApexCommand {

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "The file to create. It must not exist.")
  private Path file;

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "DIR",
      description = "The data directory of a node, or a copy made after the node had stopped.")
  private List<Path> directories = List.of();

  @Option(names = "--json", description = "Writes one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException, StartRefused {
    requireNewFile();
    Screen screen = Screen.of(spec);
    Migration.Report report = migrate(screen);
    try (BackupFile backup = BackupFile.open(file)) {
      if (json) {
        screen.say(facts(backup, report).json());
      } else {
        print(backup, report, screen);
      }
    }
    return ExitCodes.OK;
  }

  private Migration.Report migrate(Screen screen) throws IOException, StartRefused {
    try (ProgressLine progress = new ProgressLine(screen)) {
      Migration.Report report =
          new Migration((step, done, all) -> progress.showBar(done, all, step))
              .write(directories, 0, file);
      for (String warning : report.warnings()) {
        Paragraph.forErrors(warning).forEach(progress::say);
      }
      return report;
    }
  }

  private void requireNewFile() {
    if (Files.isDirectory(file)) {
      throw new UserMistake(
          "'" + file + "' is a directory, expected the name of the file to make.",
          "Give that name first, and then the data directories.");
    }
    OutputFileCheck.require(file, "a migration", "Give a new name.");
  }

  private void print(BackupFile backup, Migration.Report report, Screen screen) throws IOException {
    String restore = ShellLine.apex("restore", ShellLine.file(file));
    screen.paragraphs(
        List.of(
            "migrated %s from %s to %s"
                .formatted(
                    BackupFacts.summary(backup), Amounts.numbered("node", report.nodes()), file),
            "For each node, make a new data directory: " + restore + " --cluster ID --id N DATA"));
  }

  private Facts facts(BackupFile backup, Migration.Report report) throws IOException {
    List<Facts> damaged =
        report.damaged().entrySet().stream()
            .map(one -> new Facts().add("directory", one.getKey()).add("what", one.getValue()))
            .toList();
    return BackupFacts.of(backup)
        .add("file", file)
        .add("nodes", report.nodes())
        .add("damaged", damaged);
  }
}

package io.apexkv.cli.offline;

import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.PathOrDashConverter;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.TerminalWidth;
import io.apexkv.kernel.FileId;
import io.apexkv.server.backup.BackupFile;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.node.SuperblockPaths;
import io.apexkv.server.offline.StoppedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code apex inspect}: explains a backup, or a file of the data directory of a node that does not
 * run.
 */
@Command(
    name = "inspect",
    description = {
      "Decodes a backup, or a file of a stopped node: superblock, write-ahead log,"
          + " snapshot or SSTable.",
      "It writes nothing. A node's file must be in its data directory, because the"
          + " superblock there identifies the node. docs/reference/disk-format.md describes"
          + " all fields."
    },
    exitCodeList = {
      ExitCodes.OK_TEXT,
      "1:The file is corrupt. 'apex verify' reports whether the node would start.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {
      "  ./apex inspect monday.backup",
      "  ./apex inspect .apex/node-1/data/superblock-0000000000000000",
      "  ./apex inspect --all .apex/node-1/data/wal-0000000000000001 | less"
    })
public final class InspectCommand extends ApexCommand {

  @Parameters(
      index = "0",
      paramLabel = "PATH",
      converter = PathOrDashConverter.class,
      description = "The file. A backup may also be a pipe, or - for standard input.")
  private Path path;

  @Option(
      names = "--all",
      description =
          "Also lists every batch of a log file, or every key of a snapshot, table or backup.")
  private boolean all;

  @Option(
      names = "--json",
      description = "Writes one JSON object. With --all, one more for each batch or key.")
  private boolean json;

  @Override
  public Integer call() throws IOException, StartRefused {
    Screen screen = Screen.of(spec);
    Consumer<Facts> row = facts -> screen.say(json ? facts.json() : facts.line());
    FileExplanation explanation =
        path.equals(PathOrDashConverter.DASH)
                || BackupFile.isStream(path)
                || BackupFile.isBackup(path)
            ? FileExplanation.ofBackup(path, all ? row : null)
            : explainDataFile(all ? row : facts -> {});
    Facts facts = explanation.facts();
    if (json) {
      screen.say(facts.json());
    } else {
      facts.lines(screen.colour(), TerminalWidth.of(screen)).forEach(screen::say);
    }
    return explanation.isIntact() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private FileExplanation explainDataFile(Consumer<Facts> rows) throws IOException, StartRefused {
    FileId file = file();
    try (StoppedFiles files = StoppedFiles.open(directory())) {
      return FileExplanation.of(files, file, rows);
    }
  }

  private FileId file() {
    if (Files.isDirectory(path)) {
      throw new UserMistake(
          "'" + path + "' is a directory.",
          "Give one of its files. To check all of them: ./apex verify "
              + ShellLine.quoted(ShellLine.file(path))
              + ".");
    }
    if (!Files.exists(path)) {
      throw new UserMistake("there is no file '" + path + "'.", "Check the path.");
    }
    FileId file = FileNames.parse(String.valueOf(path.getFileName()));
    if (file == null) {
      throw new UserMistake(
          "'" + path + "' is not a data file of a node, and not a backup.",
          "Expected a name like '" + FileNames.of(new FileId(FileId.Kind.WAL, 1)) + "'.");
    }
    return file;
  }

  private Path directory() {
    Path parent = path.getParent();
    Path directory = parent == null ? Path.of(".") : parent;
    if (!SuperblockPaths.existIn(directory)) {
      throw new UserMistake(
          "there is no superblock in '" + directory + "'.",
          "Copy it there from the same data directory: it tells whose file this is, and without"
              + " that no checksum can be checked.");
    }
    return directory;
  }
}

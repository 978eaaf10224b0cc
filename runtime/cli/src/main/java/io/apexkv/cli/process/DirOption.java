package io.apexkv.cli.process;

import io.apexkv.console.command.PathConverter;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.kernel.base.Nullable;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option {@code --dir}: which local cluster a command works on. */
public final class DirOption {

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "The local cluster's directory. Default: .apex in the checkout, or in the current"
              + " directory if you run a release.")
  private @Nullable Path dir;

  /**
   * Where the cluster's files are.
   *
   * @throws UserMistake if Java could not pass the name on to nodes
   */
  public ClusterFiles files() {
    ClusterFiles given = given();
    return Files.isDirectory(given.migrated().root()) ? given.migrated() : given;
  }

  /** The directory itself. After a migration it has the old cluster, and the new one below it. */
  public ClusterFiles given() {
    ClusterFiles files =
        dir == null ? ClusterFiles.usual() : new ClusterFiles(dir.toAbsolutePath().normalize());
    var _ = PathConverter.requireDecoded(files.root());
    return files;
  }

  /** What to add to a line that the user may paste, so that it means the same cluster. */
  public String toPaste() {
    return dir == null ? "" : " --dir " + ShellLine.quoted(ShellLine.file(dir));
  }
}

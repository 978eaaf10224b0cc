package io.apexkv.cli.config;

import io.apexkv.console.command.ByteSize;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.node.NodeSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** Options to record a node's inputs, shared by {@code node} and {@code up}. */
public final class RecordOptions {

  @Option(
      names = "--record",
      paramLabel = "FILE",
      description =
          "Records all inputs of the node, for 'apex replay'. If FILE exists, it is kept, and the"
              + " node records to FILE.2, FILE.3 and so on. 'up' records to FILE.node-1 and so on,"
              + " until a node's next start.")
  private @Nullable Path file;

  @Option(
      names = "--record-budget",
      paramLabel = "SIZE",
      defaultValue = "4g",
      converter = ByteSize.class,
      description =
          "Size at which recording stops. The node keeps running. Default: ${DEFAULT-VALUE}.")
  private long budgetBytes;

  public NodeSettings applyTo(NodeSettings settings) {
    return settings.withRecord(file, budgetBytes);
  }

  /**
   * Makes sure that the nodes of a local cluster can begin their files.
   *
   * @throws UserMistake if there is no directory for them
   */
  public void requireDirectory() {
    Path directory = file == null ? null : file.toAbsolutePath().getParent();
    if (directory != null && !Files.isDirectory(directory)) {
      throw new UserMistake(
          "--record is '" + file + "', but the directory '" + directory + "' does not exist.",
          "Make that directory, or give a file in one that exists.");
    }
  }

  /** What makes one node of a local cluster record to a file of its own. */
  public List<String> arguments(int node) {
    return file == null
        ? List.of()
        : List.of(
            "--record=" + file.toAbsolutePath() + ".node-" + node,
            "--record-budget=" + budgetBytes);
  }
}

package io.apexkv.cli.node;

import io.apexkv.cli.log.AuditFile;
import io.apexkv.console.command.OutputFileCheck;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.node.NodeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The option for a node's audit log, and the log while it is open. */
final class AuditOption {
  @Option(
      names = "--audit-log",
      paramLabel = "FILE",
      description =
          "Logs authentication, denied requests and administrative commands to this file,"
              + " as JSON lines. Rotated within --log-file-size.")
  private @Nullable Path file;

  private @Nullable AuditFile opened;

  /**
   * Opens the audit log, if configured.
   *
   * @throws UserMistake if it can't be written
   */
  NodeSettings applyTo(NodeSettings settings, long bytes) {
    if (file == null) {
      return settings;
    }
    try {
      opened = AuditFile.open(file, bytes, settings.node());
      return settings.withAudit(opened);
    } catch (IOException refused) {
      throw OutputFileCheck.unwritable("--audit-log", file, refused);
    }
  }

  /** Flushes and closes the log. */
  void close() throws InterruptedException {
    if (opened != null) {
      opened.closeWithin(Duration.ofSeconds(2));
    }
  }
}

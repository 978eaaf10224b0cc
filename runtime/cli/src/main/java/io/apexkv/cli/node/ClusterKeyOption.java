package io.apexkv.cli.node;

import io.apexkv.cli.tls.ClusterKeyFile;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.net.ClusterKeys;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option of {@code node} that names the cluster's key. */
final class ClusterKeyOption {

  @Option(
      names = "--cluster-key",
      paramLabel = "FILE",
      description =
          "The secret that servers prove to each other, and that encrypts gossip: a line of 64"
              + " hexadecimal digits, equal on all servers. A key in a second line is accepted too."
              + " Default: none, and then only loopback addresses gossip.")
  private @Nullable Path file;

  /**
   * The keys in the file.
   *
   * @throws UserMistake if it can't be read, or holds anything else
   */
  ClusterKeys keys() {
    return file == null ? ClusterKeys.NONE : ClusterKeyFile.read(file);
  }
}

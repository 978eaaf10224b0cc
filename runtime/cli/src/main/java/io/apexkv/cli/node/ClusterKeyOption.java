package io.apexkv.cli.node;

import io.apexkv.admin.tls.ClusterKeyFile;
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
          "Shared secret that authenticates peers and encrypts gossip: a line of 64"
              + " hexadecimal digits. A second line holds another accepted key, for rotation."
              + " Default: none, which limits gossip to loopback.")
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

package io.apexkv.cli.node;

import io.apexkv.cli.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.sim.cli.shell.FileProblem;
import io.apexkv.sim.cli.shell.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option of {@code node} that names the cluster's key. */
final class ClusterKeyOption {

  /** Enough for two keys. A wrong file may be endless. */
  private static final int MOST_CHARS = 4096;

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
    if (file == null) {
      return ClusterKeys.NONE;
    }
    try {
      return ClusterKeys.parse(TextInput.read(file, MOST_CHARS).replaceAll("(?m)^\\s*#.*", ""));
    } catch (IOException refused) {
      throw invalid("which can't be read: " + FileProblem.of(refused));
    } catch (IllegalArgumentException wrong) {
      throw invalid("but " + wrong.getMessage());
    }
  }

  private UserMistake invalid(String why) {
    return new UserMistake(
        "--cluster-key is '" + file + "', " + why + ".",
        "Copy the file of another server. For a new cluster: openssl rand -hex 32 > FILE");
  }
}

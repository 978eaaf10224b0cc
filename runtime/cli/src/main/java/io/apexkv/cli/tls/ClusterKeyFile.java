package io.apexkv.cli.tls;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.shell.TextInput;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.server.tls.ClusterIdentity;
import java.io.IOException;
import java.nio.file.Path;

/** The file that {@code --cluster-key} names. */
public final class ClusterKeyFile {

  /** Enough for two keys. A wrong file may be endless. */
  private static final int MOST_CHARS = 4096;

  private ClusterKeyFile() {}

  /**
   * The keys in the file.
   *
   * @throws UserMistake if it can't be read, or holds anything else
   */
  public static ClusterKeys read(Path file) {
    try {
      return ClusterKeys.parse(TextInput.read(file, MOST_CHARS).replaceAll("(?m)^\\s*#.*", ""));
    } catch (IOException refused) {
      throw invalid(file, "which can't be read: " + FileProblem.of(refused));
    } catch (IllegalArgumentException wrong) {
      throw invalid(file, "but " + wrong.getMessage());
    }
  }

  /**
   * What those who have these keys show each other in TLS.
   *
   * @throws UserMistake if a key is no secret
   */
  public static ClusterIdentity identity(ClusterKeys keys) {
    try {
      return new ClusterIdentity(
          keys.derive("apexkv tls").stream().map(Certificates::ofClusterKey).toList());
    } catch (IllegalArgumentException zeros) {
      throw new UserMistake(
          "TLS between servers needs a --cluster-key, and no line of it may be zeros.",
          "Give all servers the same secret key first; see docs/guides/tls.md.");
    }
  }

  private static UserMistake invalid(Path file, String why) {
    return new UserMistake(
        "--cluster-key is '" + file + "', " + why + ".",
        "Copy the file of another server. For a new cluster: openssl rand -hex 32 > FILE");
  }
}

package io.apexkv.admin.tls;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.shell.TextInput;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.server.tls.PeerTlsIdentity;
import java.io.IOException;
import java.nio.file.Path;

/** Reads the servers' shared secret from the {@code --cluster-key} file. */
public final class ClusterKeyFile {

  /** Enough for two keys. A wrong file may be endless. */
  private static final int MAX_CHARS = 4096;

  private ClusterKeyFile() {}

  /**
   * The keys in the file.
   *
   * @throws UserMistake if it can't be read, or holds anything else
   */
  public static ClusterKeys read(Path file) {
    try {
      return ClusterKeys.parse(TextInput.read(file, MAX_CHARS).replaceAll("(?m)^\\s*#.*", ""));
    } catch (IOException refused) {
      throw invalid(file, "which can't be read: " + FileProblem.of(refused));
    } catch (IllegalArgumentException wrong) {
      throw invalid(file, "but " + wrong.getMessage());
    }
  }

  /**
   * Derives the TLS identity with which holders of these keys authenticate each other.
   *
   * @throws UserMistake if there is no key, or a key is all zeros
   */
  public static PeerTlsIdentity identity(ClusterKeys keys) {
    try {
      return new PeerTlsIdentity(
          keys.derive("apexkv tls").stream().map(ClusterKeyCertificate::of).toList());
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

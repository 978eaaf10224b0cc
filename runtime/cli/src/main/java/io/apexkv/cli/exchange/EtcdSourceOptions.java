package io.apexkv.cli.exchange;

import io.apexkv.admin.tls.ClientTlsFiles;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.copy.EtcdAddress;
import io.apexkv.kernel.base.Nullable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options of {@code import} that say how to reach etcd. */
final class EtcdSourceOptions {

  private static final int DEFAULT_PORT = 2379;
  private static final Pattern ADDRESS =
      Pattern.compile("etcd(s?)://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:.]+])(?::(\\d{1,5}))?/?");

  @Option(
      names = "--etcd-cacert",
      paramLabel = "FILE",
      description = "The CA of etcd's certificate. Default: the system's CAs.")
  private @Nullable Path caFile;

  @Option(
      names = "--etcd-cert",
      paramLabel = "FILE",
      description = "A client certificate for etcd. Default: none.")
  private @Nullable Path certificate;

  @Option(
      names = "--etcd-key",
      paramLabel = "FILE",
      description = "The private key of --etcd-cert.")
  private @Nullable Path key;

  static boolean isEtcd(String source) {
    return source.startsWith("etcd://") || source.startsWith("etcds://");
  }

  boolean areGiven() {
    return files().areGiven();
  }

  private ClientTlsFiles files() {
    return new ClientTlsFiles("--etcd-", caFile, certificate, key);
  }

  EtcdAddress address(String source, Duration timeout) {
    Matcher parts = ADDRESS.matcher(source);
    int port =
        !parts.matches()
            ? 0
            : parts.group(3) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(3));
    if (port < 1 || port > 0xFFFF) {
      // The address is not echoed, because it may contain a password.
      throw new UserMistake(
          "the address of etcd is invalid.",
          "Give one member, without a user or a path, like etcd://127.0.0.1:2379.");
    }
    boolean hasTls = areGiven() || !parts.group(1).isEmpty();
    return new EtcdAddress(parts.group(2), port, hasTls, files(), timeout);
  }
}

package io.apexkv.cli.exchange;

import io.apexkv.admin.tls.ClientTlsFiles;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import java.nio.file.Path;
import java.util.Locale;
import javax.net.ssl.SSLSocketFactory;
import picocli.CommandLine.Option;

/** The options of {@code import} for a Redis with TLS. */
final class RedisTlsOptions {

  @Option(
      names = "--redis-cacert",
      paramLabel = "FILE",
      description = "The CA of Redis' certificate. Default: the CAs that Java trusts.")
  private @Nullable Path ca;

  @Option(
      names = "--redis-cert",
      paramLabel = "FILE",
      description = "A client certificate for Redis. Default: none.")
  private @Nullable Path certificate;

  @Option(
      names = "--redis-key",
      paramLabel = "FILE",
      description = "The private key of --redis-cert.")
  private @Nullable Path key;

  /** Rejects options that the source would ignore. */
  void validate(@Nullable String source) {
    if (files().areGiven()
        && (source == null || !source.toLowerCase(Locale.ROOT).startsWith("rediss://"))) {
      throw new UserMistake(
          "the options --redis-... are for an import from Redis with TLS.",
          "Give a source like rediss://127.0.0.1:6379.");
    }
  }

  /** Without any option, the javax.net.ssl properties apply. */
  SSLSocketFactory sockets() {
    return files().areGiven()
        ? files().context().getSocketFactory()
        : (SSLSocketFactory) SSLSocketFactory.getDefault();
  }

  private ClientTlsFiles files() {
    return new ClientTlsFiles("--redis-", ca, certificate, key);
  }
}

package io.apexkv.cli.exchange;

import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.status.ServersOption;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.shell.Durations;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code export} and {@code import} that say how to reach the cluster. */
final class ClusterOptions {

  private static final int MAX_SECONDS = 86_400;

  @Mixin private ServersOption servers;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Durations.InSeconds.class,
      defaultValue = "60",
      description = "Timeout of each request, including retries. Default: ${DEFAULT-VALUE}.")
  private int timeoutSeconds;

  Duration timeout() {
    OptionRange.require("--timeout", timeoutSeconds, 1, MAX_SECONDS);
    return Duration.ofSeconds(timeoutSeconds);
  }

  ClusterConnection connect(DirOption dir) throws IOException {
    Duration timeout = timeout();
    return new ClusterConnection(servers.reach(dir).asGateways(_ -> {}), timeout);
  }
}

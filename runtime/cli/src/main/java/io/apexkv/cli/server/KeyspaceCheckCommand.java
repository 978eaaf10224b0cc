package io.apexkv.cli.server;

import io.apexkv.console.command.ExitCodes;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex keyspace check}. */
@Command(
    name = "check",
    description = {
      "Checks that a quorum keyspace's replicas have converged, with no pending hints.",
      "It compares digests of the keys and timestamps in each replica. During writes,"
          + " replicas often differ briefly."
    },
    exitCodeList = {
      "0:All replicas are equal, and no hints are pending.",
      "1:Replicas differ or are moving, hints are pending, or a server is unreachable.",
      MapCommand.NO_ANSWER_TEXT,
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {"  ./apex keyspace check carts", "  ./apex keyspace check carts --wait 30s --json"})
final class KeyspaceCheckCommand extends MapCommand {

  @Parameters(paramLabel = "NAME", description = "The keyspace.")
  private String name = "";

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      converter = Millis.class,
      description = "Retries until the replicas converge or this timeout expires, such as 30s.")
  private long waitMillis;

  @Override
  void run(Census first) {
    Census census =
        poll(
            first,
            now -> KeyspaceVerdict.of(now, name).isEqual(),
            now -> KeyspaceVerdict.of(now, name).problems().getFirst(),
            Duration.ofMillis(waitMillis));
    KeyspaceVerdict verdict = KeyspaceVerdict.of(census, name);
    say(verdict.facts(), verdict.sentences());
    if (!verdict.isEqual()) {
      fail();
    }
  }
}

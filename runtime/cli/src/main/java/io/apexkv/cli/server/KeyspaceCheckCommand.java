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
      "Checks that all copies of a quorum keyspace are equal, and that no hint waits.",
      "It compares a digest of the keys and stamps in each copy of each partition. While clients"
          + " write, copies often differ for a moment."
    },
    exitCodeList = {
      "0:All copies are equal, and no hint waits.",
      "1:Copies differ or move, hints wait, or a server does not answer.",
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
      description = "Checks again and again until they are equal, at most so long, such as 30s.")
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

package io.apexkv.cli.status;

import io.apexkv.cli.process.DirOption;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Screen;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base class of commands that talk to a running cluster, and print text or JSON. */
public abstract class ClusterCommand extends ApexCommand {

  public static final String NOT_CHANGED_TEXT = "1:The cluster did not confirm the change in time.";
  public static final String NO_ANSWER_TEXT = "3:No node is reachable.";

  @Mixin protected ServersOption servers;

  @Option(names = "--json", description = "Writes one JSON object.")
  protected boolean json;

  @Mixin protected DirOption dir;

  protected final Screen screen() {
    return Screen.of(spec);
  }

  /** Writes a result: the facts with {@code --json}, or else the sentences. */
  protected final void say(Facts facts, List<String> sentences) {
    if (json) {
      screen().say(facts.json());
    } else {
      screen().paragraphs(sentences);
    }
  }
}

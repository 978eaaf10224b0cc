package io.apexkv.cli.tls;

import io.apexkv.cli.config.NodeVariables;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The option {@code --allow-plain-text} of a command that connects to nodes. */
public final class PlainTextOption {

  private static final String NAME = "--allow-plain-text";

  private PlainTextOption() {}

  /** Adds the option, unless the command declares it with its own description. */
  public static void addTo(CommandSpec command) {
    if (command.findOption(NAME) == null) {
      command.addOption(
          OptionSpec.builder(NAME)
              .type(boolean.class)
              .initialValue(false)
              .description(
                  "Sends a token or password without TLS, also beyond loopback. Default:"
                      + " APEX_ALLOW_PLAIN_TEXT.")
              .build());
    }
  }

  /** Whether a parsed command line has the option, or else the environment has its variable. */
  public static boolean isSet(CommandSpec command, Map<String, String> environment) {
    return command
        .commandLine()
        .getParseResult()
        .matchedOptionValue(
            NAME, Boolean.parseBoolean(environment.get(NodeVariables.ALLOW_PLAIN_TEXT)));
  }
}

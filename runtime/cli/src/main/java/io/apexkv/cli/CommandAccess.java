package io.apexkv.cli;

import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.LocalTls;
import io.apexkv.cli.tls.AccessOptions;
import io.apexkv.cli.tls.NodeAccess;
import io.apexkv.http.NodeDialer;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Gives every command that can name nodes the options for TLS, and applies them. */
final class CommandAccess {

  private CommandAccess() {}

  /** Adds the options to all such commands below this one. */
  static void offer(CommandLine parent) {
    for (CommandLine command : parent.getSubcommands().values()) {
      CommandSpec spec = command.getCommandSpec();
      boolean namesNodes =
          spec.findOption("--servers") != null || spec.findOption("--join") != null;
      if (namesNodes && spec.findOption("--cacert") == null) { // an alias comes again
        command.addMixin("access", new AccessOptions());
      }
      offer(command);
    }
  }

  /** What the user has chosen for the command that will run, or else what its cluster needs. */
  static void apply(CommandSpec command, Map<String, String> environment) {
    Optional<Function<String, NodeDialer>> chosen =
        mixin(command, AccessOptions.class)
            .flatMap(options -> options.dialer(environment))
            .map(dialer -> _ -> dialer);
    DirOption dir = mixin(command, DirOption.class).orElseGet(DirOption::new);
    NodeAccess.choose(chosen.orElse(new LocalTls(dir)::dialer));
  }

  private static <T> Optional<T> mixin(CommandSpec command, Class<T> type) {
    return command.mixins().values().stream()
        .flatMap(
            mixin ->
                (type.isInstance(mixin.userObject())
                        ? Optional.of(type.cast(mixin.userObject()))
                        : mixin(mixin, type))
                    .stream())
        .findFirst();
  }
}

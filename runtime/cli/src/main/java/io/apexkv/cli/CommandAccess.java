package io.apexkv.cli;

import io.apexkv.admin.NodeAccess;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.LocalTls;
import io.apexkv.cli.tls.AccessOptions;
import io.apexkv.cli.tls.LoginOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** Gives every command that can name nodes the options for TLS and logins, and applies them. */
final class CommandAccess {

  private static final List<String> NAMES_OF_NODES = List.of("--servers", "--join");

  private CommandAccess() {}

  /** Adds the options to all such commands below this one. */
  static void offer(CommandLine parent) {
    for (CommandLine command : parent.getSubcommands().values()) {
      CommandSpec spec = command.getCommandSpec();
      boolean namesNodes = NAMES_OF_NODES.stream().anyMatch(spec.optionsMap()::containsKey);
      if (namesNodes && spec.findOption("--cacert") == null) { // an alias comes again
        command.addMixin("access", new AccessOptions());
        command.addMixin("login", new LoginOptions());
      }
      offer(command);
    }
  }

  /** Options come first, then what a local cluster needs, then variables. */
  static void apply(CommandSpec command, Map<String, String> environment) {
    ParseResult parsed = command.commandLine().getParseResult();
    Optional<DirOption> dir = mixin(command, DirOption.class);
    boolean hasOwnNodes =
        dir.isEmpty() && NAMES_OF_NODES.stream().noneMatch(parsed::hasMatchedOption);
    Optional<AccessOptions> options = mixin(command, AccessOptions.class).filter(_ -> !hasOwnNodes);
    boolean areGiven = options.filter(AccessOptions::areGiven).isPresent();
    NodeDialer chosen = options.flatMap(some -> some.dialer(environment)).orElse(NodeDialer.PLAIN);
    LocalTls local = new LocalTls(dir.orElseGet(DirOption::new)::files);
    Optional<LoginOptions> logins = mixin(command, LoginOptions.class).filter(_ -> !hasOwnNodes);
    UnaryOperator<NodeDialer> login =
        logins.map(some -> some.login(environment)).orElse(UnaryOperator.identity());
    UnaryOperator<NodeDialer> localLogin =
        logins.filter(LoginOptions::areGiven).isPresent() ? login : UnaryOperator.identity();
    NodeDialer remote = login.apply(chosen);
    NodeAccess.choose(
        address ->
            areGiven || hasOwnNodes
                ? remote
                : local.dialer(address).map(localLogin).orElse(remote));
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

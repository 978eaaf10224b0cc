package io.apexkv.cli;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.LocalTls;
import io.apexkv.cli.tls.ClientTlsOptions;
import io.apexkv.cli.tls.LoginOptions;
import io.apexkv.cli.tls.PlainTextOption;
import io.apexkv.client.core.Address;
import io.apexkv.client.credentials.Loopback;
import io.apexkv.console.command.UserMistake;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** Adds the TLS and login options to every command that takes node addresses, and applies them. */
final class SecurityOptionInstaller {

  private static final List<String> ADDRESS_OPTIONS = List.of("--servers", "--join");

  private SecurityOptionInstaller() {}

  /** Adds the options recursively to all subcommands that take node addresses. */
  static void install(CommandLine parent) {
    for (CommandLine command : parent.getSubcommands().values()) {
      CommandSpec spec = command.getCommandSpec();
      boolean namesNodes = ADDRESS_OPTIONS.stream().anyMatch(spec.optionsMap()::containsKey);
      if (namesNodes && spec.findOption("--cacert") == null) { // an alias visits its command twice
        command.addMixin("access", new ClientTlsOptions());
        command.addMixin("login", new LoginOptions());
        PlainTextOption.addTo(spec);
      }
      install(command);
    }
  }

  /** Precedence: options, then a local cluster's credentials, then environment variables. */
  static void apply(CommandSpec command, Map<String, String> environment) {
    ParseResult parsed = command.commandLine().getParseResult();
    Optional<DirOption> dir = mixin(command, DirOption.class);
    boolean hasOwnNodes =
        dir.isEmpty() && ADDRESS_OPTIONS.stream().noneMatch(parsed::hasMatchedOption);
    Optional<ClientTlsOptions> options =
        mixin(command, ClientTlsOptions.class).filter(_ -> !hasOwnNodes);
    boolean areGiven = options.filter(ClientTlsOptions::areGiven).isPresent();
    NodeDialer chosen = options.flatMap(some -> some.dialer(environment)).orElse(NodeDialer.PLAIN);
    LocalTls local = new LocalTls(dir.orElseGet(DirOption::new)::files);
    Optional<LoginOptions> logins = mixin(command, LoginOptions.class).filter(_ -> !hasOwnNodes);
    UnaryOperator<NodeDialer> login =
        logins.map(some -> some.login(environment)).orElse(UnaryOperator.identity());
    UnaryOperator<NodeDialer> localLogin =
        logins.filter(LoginOptions::areGiven).isPresent() ? login : UnaryOperator.identity();
    NodeDialer remote =
        login.apply(
            PlainTextOption.isSet(command, environment) ? chosen.allowingPlainText() : chosen);
    if (remote.isLoopbackOnly()) {
      ADDRESS_OPTIONS.forEach(name -> requireLoopback(parsed.matchedOptionValue(name, List.of())));
    }
    NodeConnector.configure(
        address ->
            areGiven || hasOwnNodes
                ? remote
                : local.dialer(address).map(localLogin).orElse(remote));
  }

  /** Fails at once if no node can be used. Each connection checks its own address too. */
  private static void requireLoopback(List<?> addresses) {
    if (!addresses.isEmpty()
        && addresses.stream()
            .map(String::valueOf)
            .allMatch(address -> Address.problem(address) == null && Loopback.excludes(address))) {
      throw new UserMistake(
          addresses.getFirst() + ": " + Loopback.ONLY + ".", NodeDialer.PLAIN_TEXT_REMEDY + ".");
    }
  }

  static <T> Optional<T> mixin(CommandSpec command, Class<T> type) {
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

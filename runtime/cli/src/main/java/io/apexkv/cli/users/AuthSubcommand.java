package io.apexkv.cli.users;

import io.apexkv.admin.WideningCheck;
import io.apexkv.cli.status.ClusterCommand;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Paragraph;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Table;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** The base class of the {@code apex user} and {@code apex role} subcommands. */
@Command(
    sortOptions = false,
    exitCodeList = {
      ExitCodes.OK_TEXT,
      AuthSubcommand.NOT_CHANGED_TEXT,
      AuthSubcommand.LAGS_TEXT,
      AuthSubcommand.NO_ANSWER_TEXT,
      AuthSubcommand.REFUSED_TEXT
    })
abstract class AuthSubcommand extends ClusterCommand {

  static final String LAGS_TEXT =
      "2:The change is made, but some servers may still use the old permissions.";
  static final String REFUSED_TEXT = "64:Invalid option, or the cluster refuses.";

  static final int LAGS = 2;

  private List<String> answering = List.of();

  @Override
  public final Integer call() throws IOException {
    checkOptions();
    answering = servers.reach(dir).asGateways(screen().err()::println).addresses();
    run(new UserClient(answering));
    return ExitCodes.OK;
  }

  /** Validates the options before the cluster is contacted. */
  void checkOptions() throws IOException {}

  abstract void run(UserClient cluster);

  final KeyspaceResolver keyspaces() {
    return new KeyspaceResolver(answering);
  }

  final void change(
      UserClient cluster, UnaryOperator<UserTable> change, Facts facts, String sentence) {
    change(cluster, change, facts, sentence, "");
  }

  /** Applies and reports a change. A token goes to standard output alone, for redirection. */
  final void change(
      UserClient cluster,
      UnaryOperator<UserTable> change,
      Facts facts,
      String sentence,
      String token) {
    List<ClusterDescription.Member> lagging =
        cluster.change(last -> checked(cluster, last, change.apply(last)));
    List<Integer> nodes = lagging.stream().map(ClusterDescription.Member::node).toList();
    Screen screen = Screen.of(spec);
    if (json) {
      screen.say(
          (token.isEmpty() ? facts : facts.add("token", token)).add("lagging", nodes).json());
    } else if (token.isEmpty()) {
      screen.paragraph(sentence);
    } else {
      Paragraph.forErrors(sentence + " Its token is shown only now.")
          .forEach(screen.err()::println);
      screen.say(token);
    }
    if (!nodes.isEmpty()) {
      throw new UserMistake(
          LAGS,
          "the change is made, but " + Amounts.numbered("node", nodes) + " did not confirm it.",
          "Such a node uses the old permissions until it reaches the others. See 'apex status'.");
    }
  }

  /**
   * Restricting the default user requires peer TLS. Otherwise anyone could pose as a server, and
   * the servers' own calls would lose their permissions.
   */
  private static UserTable checked(UserClient cluster, UserTable last, UserTable next) {
    WideningCheck.ofChange(last, next, /* ownsPorts= */ false);
    if (last.permissionsOf(Principal.MEMBER).isUnlimited()
        && !next.permissionsOf(Principal.MEMBER).isUnlimited()) {
      for (String server : cluster.servers()) {
        if (!UserClient.requiresPeerTls(server)) {
          throw new UserMistake(
              "the user 'default' must keep its permissions, because "
                  + server
                  + " is down, or does not require TLS of servers. Without TLS, anybody could pose"
                  + " as one.",
              "Run all nodes with --peer-tls require; see docs/guides/tls.md. Nothing was"
                  + " changed.");
        }
      }
    }
    return next;
  }

  /** Prints the table, or the JSON with {@code --json}. */
  final void show(Table table, Facts facts) {
    if (json) {
      screen().say(facts.json());
    } else {
      screen().table(table);
    }
  }

  static UserRow user(UserTable table, String name) {
    UserRow user = table.userNamed(name);
    if (user == null) {
      throw new UserMistake("there is no user '" + name + "'.", "To see all: ./apex user list");
    }
    return user;
  }

  static RoleRow role(UserTable table, String name) {
    RoleRow role = table.roleNamed(name);
    if (role == null) {
      throw new UserMistake(
          "there is no role '" + name + "'.",
          "To see all: ./apex role list. 'apex role grant' makes one.");
    }
    return role;
  }

  /** Both lists in one, with each element once. */
  static <T> List<T> union(List<T> some, List<T> more) {
    return Stream.concat(some.stream(), more.stream()).distinct().toList();
  }
}

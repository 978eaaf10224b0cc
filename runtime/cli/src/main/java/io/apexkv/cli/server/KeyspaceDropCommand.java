package io.apexkv.cli.server;

import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.client.history.HistoryName;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex keyspace drop}. */
@Command(
    name = "drop",
    description = "Permanently deletes a keyspace and all its keys.",
    exitCodeList = {
      "0:The keyspace is gone.",
      "1:You declined, or the cluster did not confirm the change in time.",
      MapCommand.NO_ANSWER_TEXT,
      MapCommand.REFUSED_TEXT
    },
    footer = {"  ./apex keyspace drop carts", "  ./apex keyspace drop carts --yes"})
final class KeyspaceDropCommand extends MapCommand {

  @Parameters(paramLabel = "NAME", description = "The keyspace.")
  private String name = "";

  @Option(
      names = "--yes",
      description = "Skips the confirmation prompt. Required without a terminal.")
  private boolean yes;

  @Override
  void run(Census census) {
    if (name.equals(KeyspaceSettings.DEFAULT_NAME)
        || census.map().keyspaces().named(name) != null) {
      dropQuorum(census);
    } else {
      dropWithHistory(census, census.histories().require(name));
    }
    say(
        new Facts().add("name", name).add("dropped", true),
        List.of("Keyspace " + name + " is gone. The servers delete its keys."));
  }

  private void dropWithHistory(Census census, HistoryName keyspace) {
    HistoryAdmin admin = new HistoryAdmin(census);
    if (!yes) {
      Optional<HistoryStatus> status = admin.list(List.of(keyspace)).getFirst().status();
      String keys = status.map(told -> Amounts.count(told.keys(), "key")).orElse("its keys");
      requireConsent("keyspace " + name + " with " + keys + " and all revisions");
    }
    admin.drop(keyspace);
  }

  private void dropQuorum(Census census) {
    KeyspaceState state = census.keyspace(name);
    if (!yes) {
      String keys = state.outOfReach().isEmpty() ? Amounts.count(state.keys(), "key") : "its keys";
      requireConsent("keyspace " + name + " with " + keys);
    }
    int id = state.keyspace().id();
    change(census, new MapChange.DropKeyspace(id), map -> map.keyspaces().isDropped(id));
  }

  private void requireConsent(String what) {
    if (!screen().canAsk()) {
      throw new UserMistake(
          "this deletes " + what + ", but there is no terminal to ask you on. Nothing was done.",
          "To delete without a question, add --yes.");
    }
    String answer = screen().ask("This deletes " + what + " permanently. Type yes to do it: ");
    if (!answer.equalsIgnoreCase("yes")) {
      throw new UserMistake(ExitCodes.FAILED, "you did not type yes.", "Nothing was done.");
    }
  }
}

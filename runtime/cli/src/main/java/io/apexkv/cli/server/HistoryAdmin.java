package io.apexkv.cli.server;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.PermissionErrors;
import io.apexkv.admin.health.HistoryState;
import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.UnknownOutcomeException;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryName;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorWord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Lists, creates and drops keyspaces with history, for {@code apex keyspace}. */
record HistoryAdmin(Census census) {

  static final String KIND = "history";

  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(30);

  /**
   * One listed keyspace.
   *
   * @param status empty if the status request failed
   */
  record Listed(HistoryName keyspace, Optional<HistoryStatus> status) {

    Facts facts() {
      Facts facts = new Facts();
      new HistoryState(keyspace, status).fields().forEach(facts::add);
      return facts;
    }

    String sentence() {
      if (keyspace.isLoading()) {
        return "An import fills " + keyspace.name() + ". If it has failed, drop the keyspace.";
      }
      return keyspace.name() + status.map(Listed::describe).orElse(" does not report its state.");
    }

    private static String describe(HistoryStatus result) {
      return " keeps revisions %d to %d, in %s."
          .formatted(Math.max(1, result.floor()), result.revision(), Amounts.bytes(result.bytes()));
    }
  }

  /** Asks these keyspaces for their states, and sorts them by name. */
  List<Listed> list(List<HistoryName> names) {
    if (names.isEmpty()) {
      return List.of();
    }
    try (ApexClient client = NodeConnector.client(census.addresses()).build()) {
      return HistoryState.ask(client, names).stream()
          .map(each -> new Listed(each.keyspace(), each.status()))
          .toList();
    }
  }

  /** Creates a keyspace; false if it exists already. */
  boolean create(String name) {
    if (census.map().keyspaces().named(name) != null) {
      throw new UserMistake("'" + name + "' is a quorum keyspace.", "Choose another name.");
    }
    try (ApexClient client = clientForChanges()) {
      return client.history(name).create();
    } catch (FailedException failed) {
      throw mistake(
          String.valueOf(failed.getMessage()),
          failed.hasReason(HistoryFailure.Reason.TOO_MANY_KEYSPACES));
    } catch (UnknownOutcomeException unknown) {
      throw mistake(String.valueOf(unknown.getMessage()), false);
    }
  }

  /** Drops a keyspace by id, because its name may have been reused since the user was prompted. */
  void drop(HistoryName keyspace) {
    try (ApexClient client = clientForChanges()) {
      CompletableFuture<@Nullable HistoryFailure> end = new CompletableFuture<>();
      new HistoryCalls(client::submit, keyspace.id())
          .drop(HistoryCallback.of(_ -> end.complete(null), end::complete));
      HistoryFailure failure = end.join();
      if (failure != null && failure.reason() != HistoryFailure.Reason.NO_KEYSPACE) {
        throw mistake(failure.message(), false);
      }
    }
  }

  private ApexClient clientForChanges() {
    return NodeConnector.client(census.addresses()).timeout(CHANGE_TIMEOUT).build();
  }

  private static UserMistake mistake(String message, boolean isRefusal) {
    PermissionErrors.throwIfDenied(message);
    return isRefusal
        ? new UserMistake(
            "the cluster refuses: " + ErrorWord.sentence(message) + ".", UserMistake.UNCHANGED)
        : new UserMistake(
            ExitCodes.FAILED,
            "group 1 did not confirm the change (" + message + ").",
            "Check the cluster with 'apex status', then repeat the command.");
  }
}

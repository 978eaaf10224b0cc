package io.apexkv.cli.status;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.PermissionErrors;
import io.apexkv.client.ApexClient;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryName;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The names of a cluster's keyspaces with history. They are not in the cluster map, so only the
 * leader of group 1 can list them.
 *
 * @param error why the listing failed; empty on success
 */
public record HistoryCatalog(List<HistoryName> names, String error) {

  public static final HistoryCatalog NONE = new HistoryCatalog(List.of(), "");

  /** Fetches the catalog. */
  public static HistoryCatalog ask(List<String> addresses) {
    try (ApexClient client = NodeConnector.client(addresses).build()) {
      return ask(client);
    }
  }

  /** Fetches the catalog through an existing client. */
  public static HistoryCatalog ask(ApexClient client) {
    CompletableFuture<HistoryCatalog> result = new CompletableFuture<>();
    HistoryCalls.list(
        client::submit,
        HistoryCallback.of(
            names -> result.complete(new HistoryCatalog(names, "")),
            failure -> result.complete(new HistoryCatalog(List.of(), failure.message()))));
    return result.join();
  }

  public boolean isKnown() {
    return error.isEmpty();
  }

  public Optional<HistoryName> named(String name) {
    return names.stream().filter(each -> each.name().equals(name)).findAny();
  }

  /**
   * Looks up a required keyspace, once the other keyspace kinds are ruled out.
   *
   * @throws UserMistake if it does not exist, or the catalog is unavailable
   */
  public HistoryName require(String name) {
    if (!isKnown()) {
      PermissionErrors.throwIfDenied(error);
      throw new UserMistake(
          ExitCodes.FAILED,
          "there is no quorum keyspace '" + name + "'. " + unavailableMessage(),
          "Check the cluster with 'apex status'.");
    }
    return named(name)
        .orElseThrow(
            () ->
                new UserMistake(
                    "there is no keyspace '" + name + "'.", "To see all: ./apex keyspace list"));
  }

  /** The message for a catalog that could not be fetched. */
  public String unavailableMessage() {
    return "Group 1 does not report its history keyspaces (" + error + ").";
  }

  /**
   * For commands that do not support keyspaces with history.
   *
   * @throws UserMistake if the catalog has this name
   */
  public void refuse(String name, String remedy) {
    if (named(name).isPresent()) {
      throw new UserMistake("'" + name + "' is a keyspace with history.", remedy);
    }
  }
}

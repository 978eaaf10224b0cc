package io.apexkv.cli.status;

import io.apexkv.admin.NodeAccess;
import io.apexkv.client.ApexClient;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryName;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.ErrorWord;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The names of a cluster's keyspaces with history. They are not in the map, so only the leader of
 * group 1 can tell them.
 *
 * @param trouble why they are not known; empty if they are
 */
public record HistoryCatalog(List<HistoryName> names, String trouble) {

  public static final HistoryCatalog NONE = new HistoryCatalog(List.of(), "");

  /** Asks these nodes, unless their map shows that they can have none. */
  public static HistoryCatalog ask(List<String> addresses, @Nullable ClusterMap map) {
    try (ApexClient client = NodeAccess.client(addresses).build()) {
      return ask(client, map);
    }
  }

  /** The same through a client. */
  public static HistoryCatalog ask(ApexClient client, @Nullable ClusterMap map) {
    if (map != null && map.level() < ClusterLevel.TWO) {
      return NONE;
    }
    CompletableFuture<HistoryCatalog> told = new CompletableFuture<>();
    HistoryCalls.list(
        client::submit,
        HistoryCallback.of(
            names -> told.complete(new HistoryCatalog(names, "")),
            failure -> told.complete(after(failure.message()))));
    return told.join();
  }

  private static HistoryCatalog after(String failure) {
    boolean isOldServer = ErrorWord.of(failure) == ErrorWord.UNSUPPORTED;
    return isOldServer ? NONE : new HistoryCatalog(List.of(), failure);
  }

  public boolean isKnown() {
    return trouble.isEmpty();
  }

  public Optional<HistoryName> named(String name) {
    return names.stream().filter(each -> each.name().equals(name)).findAny();
  }

  /**
   * The same for a name that must exist, and is of no other kind.
   *
   * @throws UserMistake if it does not, or the names are not known
   */
  public HistoryName require(String name) {
    if (!isKnown()) {
      MissingRight.endsCommand(trouble);
      throw new UserMistake(
          ExitCodes.FAILED,
          "there is no quorum keyspace '" + name + "'. " + doubt(),
          "Check the cluster with 'apex status'.");
    }
    return named(name)
        .orElseThrow(
            () ->
                new UserMistake(
                    "there is no keyspace '" + name + "'.", "To see all: ./apex keyspace list"));
  }

  /** A sentence for a catalog that is not known. */
  public String doubt() {
    return "Group 1 does not tell its keyspaces with history (" + trouble + ").";
  }

  /**
   * For a command that can't use this kind.
   *
   * @throws UserMistake if the name is known to be of this kind
   */
  public void refuse(String name, String remedy) {
    if (named(name).isPresent()) {
      throw new UserMistake("'" + name + "' is a keyspace with history.", remedy);
    }
  }
}

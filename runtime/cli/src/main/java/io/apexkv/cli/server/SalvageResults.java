package io.apexkv.cli.server;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.cli.status.HistoryCatalog;
import io.apexkv.client.history.HistoryName;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.kernel.wire.SalvageCounts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects and describes the results of the snapshots that {@code refound} salvages. */
final class SalvageResults {

  private final Map<Long, Integer> salvagers;
  private final Map<Long, SalvageCounts> counts = new TreeMap<>();
  private HistoryCatalog catalog = HistoryCatalog.NONE;

  /**
   * @param salvagers by group: the server that salvages its snapshot
   */
  SalvageResults(Map<Long, Integer> salvagers) {
    this.salvagers = salvagers;
  }

  /** Asks the servers again. Returns false while a salvage runs, or its server is unreachable. */
  boolean refresh(Census census) {
    boolean isDone = true;
    for (Map.Entry<Long, Integer> salvager : salvagers.entrySet()) {
      Census.Voice voice = census.voice(salvager.getValue());
      isDone &= voice != null && refresh(salvager.getKey(), voice.address());
    }
    if (isDone && salvagers.containsKey(RevisionKeys.GROUP)) {
      catalog = census.histories();
      return catalog.isKnown();
    }
    return isDone;
  }

  private boolean refresh(long group, String address) {
    try (NodeConnection node = AdminClient.of(address, RecoveryCommand.ANSWER_TIME).connect()) {
      NodeConnection.AnswerFrame answer = node.ask(ClientCommand.GET_GROUP, group);
      if (answer.code() != ClientAnswer.GROUP) {
        return false;
      }
      SalvageCounts found =
          SalvageCounts.inGroupReport(answer.payload(), 0, answer.payload().limit());
      if (found == null) {
        counts.remove(group);
        return true;
      }
      counts.put(group, found);
      return !found.isRunning();
    } catch (IOException unreachable) {
      return false;
    }
  }

  /** The new names of the history keyspaces that have lost their metadata. */
  List<String> renamedKeyspaces() {
    return catalog.names().stream()
        .filter(each -> each.name().equals(RevisionKeys.salvagedName(each.id())))
        .map(HistoryName::name)
        .toList();
  }

  List<String> sentences() {
    List<String> sentences = new ArrayList<>();
    salvagers
        .keySet()
        .forEach(group -> sentences.add("Partition " + group + outcome(counts.get(group))));
    if (!renamedKeyspaces().isEmpty()) {
      sentences.add(
          "History keyspaces that have lost their names: "
              + String.join(", ", renamedKeyspaces())
              + ". Check each before use: it may be an unfinished import or a dropped keyspace."
              + " To serve one to etcd's clients with its users, give its name to 'apex etcd"
              + " --keyspace' or 'apex node --etcd-keyspace'.");
    }
    if (!catalog.isKnown()) {
      sentences.add(catalog.unavailableMessage());
    }
    return sentences;
  }

  private static String outcome(@Nullable SalvageCounts result) {
    if (result == null) {
      return " reports no key counts: its server has restarted. See 'apex status'.";
    }
    return result.isRunning()
        ? " is still being salvaged. See 'apex status'."
        : ": kept %s, and removed %s. Its snapshot had %s.%s"
            .formatted(
                Amounts.count(result.keptKeys(), "key"),
                Amounts.count(result.removedKeys(), "readable key"),
                Amounts.count(result.unreadableRecords(), "unreadable record"),
                result.droppedTables() == 0
                    ? ""
                    : " It also dropped "
                        + Amounts.count(result.droppedTables(), "corrupt or unfinished table")
                        + ", whose keys are not counted.");
  }

  /** Adds the counts of a group, if its salvage is complete. */
  Facts addTo(Facts facts, long group) {
    SalvageCounts result = counts.get(group);
    return result == null || result.isRunning()
        ? facts
        : facts
            .add("keptKeys", result.keptKeys())
            .add("removedKeys", result.removedKeys())
            .add("unreadableRecords", result.unreadableRecords())
            .add("droppedTables", result.droppedTables());
  }
}

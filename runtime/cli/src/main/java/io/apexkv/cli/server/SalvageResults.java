package io.apexkv.cli.server;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.SalvageCounts;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects and describes the key counts of the snapshots that {@code refound} salvages. */
final class SalvageResults {

  private final Map<Long, Integer> salvagers;
  private final Map<Long, SalvageCounts> counts = new TreeMap<>();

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

  List<String> sentences() {
    return salvagers.keySet().stream()
        .map(group -> "Partition " + group + outcome(counts.get(group)))
        .toList();
  }

  private static String outcome(@Nullable SalvageCounts result) {
    if (result == null) {
      return " reports no key counts: its server has restarted, or runs version 0.2.0, which may"
          + " revive ended locks and leases. See 'apex status'.";
    }
    return result.isRunning()
        ? " is still being salvaged. See 'apex status'."
        : ": kept %s, and removed %s. Its snapshot had %s."
            .formatted(
                Amounts.count(result.keptKeys(), "key"),
                Amounts.count(result.removedKeys(), "readable key"),
                Amounts.count(result.unreadableRecords(), "unreadable record"));
  }

  /** Adds the counts of a group, if its salvage is complete. */
  Facts addTo(Facts facts, long group) {
    SalvageCounts result = counts.get(group);
    return result == null || result.isRunning()
        ? facts
        : facts
            .add("keptKeys", result.keptKeys())
            .add("removedKeys", result.removedKeys())
            .add("unreadableRecords", result.unreadableRecords());
  }
}

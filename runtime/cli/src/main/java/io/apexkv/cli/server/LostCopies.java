package io.apexkv.cli.server;

import io.apexkv.admin.health.RepairStatus;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.ServerRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The lost ranges of quorum keyspaces. They have no leader, so each server gives up its own. */
record LostCopies(Map<Integer, List<CorruptRange>> byServer) {

  /** Fails if a server may still supply a lost range. */
  static LostCopies of(Census census, RepairStatus repairs) {
    LostCopies lost = reportedIn(repairs);
    List<Integer> rebuilding =
        repairs.nodesWith(damage -> damage.place().part() == DamagedPart.LOCAL_GROUP);
    for (ServerRow server : census.map().servers()) {
      KeyspaceReport report = census.keyspaceReports().get(server.id());
      boolean isAwaited =
          (report == null || report.holdings().isEmpty())
              && server.state() != ServerRow.State.LOST
              && !rebuilding.contains(server.id())
              && !lost.areOn(server.id());
      if (isAwaited && !lost.byServer.isEmpty()) {
        throw new UserMistake(
            "server " + server.id() + " is not serving, and may have intact quorum copies.",
            "Start it. If it is permanently lost, run 'apex server replace' first.");
      }
    }
    return lost;
  }

  private static LostCopies reportedIn(RepairStatus repairs) {
    Map<Integer, List<CorruptRange>> byServer = new TreeMap<>();
    for (int server : repairs.reports().keySet()) {
      for (CorruptRange range : repairs.of(server).lostRanges()) {
        if (range.group() == Config.LOCAL_GROUP) {
          byServer.computeIfAbsent(server, _ -> new ArrayList<>()).add(range);
        }
      }
    }
    return new LostCopies(byServer);
  }

  List<CorruptRange> ranges() {
    return byServer.values().stream().flatMap(List::stream).distinct().toList();
  }

  boolean areOn(int server) {
    return byServer.containsKey(server);
  }

  /** A server reports the corruption until a snapshot has recorded the salvage. */
  boolean areGivenUp(RepairStatus now) {
    return now.reports().keySet().containsAll(byServer.keySet())
        && now
            .nodesWith(
                damage ->
                    damage.group() == Config.LOCAL_GROUP
                        && damage.place().part() == DamagedPart.TABLE)
            .stream()
            .noneMatch(this::areOn);
  }

  boolean hasNewLoss(RepairStatus now) {
    return !ranges().containsAll(reportedIn(now).ranges());
  }
}

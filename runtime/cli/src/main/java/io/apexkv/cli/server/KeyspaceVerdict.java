package io.apexkv.cli.server;

import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.ServerRow;
import java.util.ArrayList;
import java.util.List;

/** Whether all copies of a quorum keyspace are known to be equal, with no hint left. */
record KeyspaceVerdict(KeyspaceState state, List<ServerRow> servers) {

  static KeyspaceVerdict of(Census census, String name) {
    return new KeyspaceVerdict(census.keyspace(name), census.map().servers());
  }

  boolean isEqual() {
    return problems().isEmpty();
  }

  /** In sentences: why they are not. */
  List<String> problems() {
    List<String> problems = new ArrayList<>();
    if (!state.keyspace().isPlaced()) {
      return List.of("The keyspace has no copies yet.");
    }
    if (!missing().isEmpty()) {
      problems.add("No report from " + Amounts.numbered("server", missing()) + ".");
    }
    int unequal = state.unequalPartitions().size();
    if (unequal > 0) {
      problems.add("Copies differ in " + unequal + " of " + Keyspace.PARTITIONS + " partitions.");
    }
    if (state.hints() > 0) {
      problems.add(Amounts.count(state.hints(), "hint") + " must still be delivered.");
    }
    if (state.keyspace().isMoving()) {
      problems.add("Copies are moving to other servers.");
    }
    return problems;
  }

  /** The servers that may have a copy or a hint, and have not told what they have. */
  private List<Integer> missing() {
    return servers.stream()
        .filter(this::matters)
        .map(ServerRow::id)
        .filter(server -> !state.isServedBy(server))
        .toList();
  }

  private boolean matters(ServerRow server) {
    Keyspace keyspace = state.keyspace();
    return keyspace.partitionsOn(server.id()) != 0
        || (keyspace.settings().isSloppy() && server.state() != ServerRow.State.LOST);
  }

  List<String> sentences() {
    return isEqual()
        ? List.of(
            "All copies of %s are equal, and no hint waits: %s."
                .formatted(state.keyspace().name(), Amounts.count(state.keys(), "key")))
        : problems();
  }

  Facts facts() {
    return state
        .facts()
        .add("equal", isEqual())
        .add("unequalPartitions", state.unequalPartitions())
        .add("missingServers", missing());
  }
}

package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.cli.ApexRun;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A restored cluster has the saved cluster's policy. Labels of servers are only named. */
@Tag("full")
class RestoredSettingsEndToEndTest extends LocalClusterFixture {

  @Test
  void aRestoreAppliesThePolicyAndNamesTheLabels() {
    on("old", "up --memory 128m --groups 2", "--ports", Ports.someFree(1).toString()).ended(0);
    on("old", "server policy --copies 5 --dead-after 30m").ended(0);
    on("old", "server set 1 --zone a --virtual-nodes 300").ended(0);
    String policy = on("old", "server policy --json").ended(0).out();
    List<String> commands = backUp("old", "saved");
    assertEquals(List.of("server set 1 --zone a --virtual-nodes 300"), commands);
    on("old", "kill", "all").ended(0);

    ApexRun restore =
        on(
                "new",
                "restore",
                file("saved"),
                "--groups",
                "4",
                "--ports",
                Ports.someFree(1).toString())
            .ended(0);
    restore.said("copies 5, dead after 30m, cross-partition transactions on");
    on("new", "up --memory 128m").ended(0);
    assertEquals(policy, on("new", "server policy --json").out());
    on("new", "cli", "TXN THEN PUT a 1 AND PUT b 1 AND PUT c 1 AND PUT d 1").ended(0);
    on("new", "kill", "all").ended(0);
    on("new", "up").ended(0);
    assertEquals(List.of(), backUp("new", "defaults"));
    for (String command : commands) {
      Stream.of(command.split(" ")).filter(word -> word.startsWith("--")).forEach(restore::said);
      on("new", command).ended(0);
    }
    assertEquals(policy, on("new", "server policy --json").out());
    assertEquals(commands, backUp("new", "again"));
  }

  @Test
  void transactionsThatWereOffStayOffAfterARestartAndARestore() {
    String ports = Ports.someFree(1).toString();
    on("old", "up --memory 128m --groups 2 --redis-atomic partition --ports " + ports).ended(0);
    on("old", "kill", "all").ended(0);
    on("old", "up --redis-atomic whole").ended(0);
    String policy = on("old", "server policy --json").said("Transactions\":false").out();
    backUp("old", "saved");
    on("old", "kill", "all").ended(0);
    on("split", "restore", file("saved"), "--groups", "4").ended(0).said("transactions off");
    on("new", "restore", file("saved"), "--ports", Ports.someFree(1).toString()).ended(0);
    on("new", "up --memory 128m").ended(0);
    assertEquals(policy, on("new", "server policy --json").out());
  }

  @Test
  void aSplitOfOnePartitionAllowsItsTransactions() {
    String up = "up --memory 128m --groups 1 --cross-partition-transactions=false --ports ";
    on("old", up + Ports.someFree(1)).ended(0);
    backUp("old", "saved");
    on("old", "kill", "all").ended(0);
    on("same", "restore", file("saved")).ended(0).said("transactions off");
    on("new", "restore", file("saved"), "--groups", "4", "--ports", Ports.someFree(1).toString())
        .ended(0)
        .said("cross-partition transactions on");
    on("new", "up --memory 128m").ended(0);
    on("new", "cli", "TXN THEN PUT a 1 AND PUT b 1 AND PUT c 1 AND PUT d 1").ended(0);
  }

  /** Returns the commands that the backup names. */
  private List<String> backUp(String cluster, String name) {
    return on(cluster, "backup", file(name))
        .ended(0)
        .out()
        .lines()
        .filter(line -> line.startsWith("  "))
        .map(line -> line.substring(line.indexOf("server ")))
        .toList();
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }
}

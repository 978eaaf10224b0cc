package io.apexkv.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class RefoundRisksTest {
  private static List<String> risks(Integer... lost) {
    var replicas = new ArrayList<>(Collections.nCopies(Keyspace.PARTITIONS, List.of(1, 2, 3)));
    replicas.set(0, List.of(3, 4, 5));
    replicas.set(1, List.of(2, 3, 4));
    Keyspace carts =
        Keyspace.unplaced(1, new KeyspaceSettings("carts", 3, 2, 2, false, 60_000))
            .placed(replicas, replicas);
    return RefoundRisks.of(false, List.of(carts), List.of(lost));
  }

  @Test
  void aQuorumKeyspaceIsNamedIfAWriteQuorumIsLost() {
    String atRisk = "The quorum keyspace 'carts' may lose writes in 2 of its 64 partitions.";
    assertEquals(List.of(), risks(3));
    assertEquals(List.of(atRisk), risks(3, 4));
    assertEquals(List.of(atRisk + " ALL keys are lost in 1 of them."), risks(3, 4, 5));
  }

  @Test
  void theUsersRollBackWithTheMap() {
    assertTrue(RefoundRisks.of(true, List.of(), List.of()).getFirst().contains("apex user list"));
  }
}

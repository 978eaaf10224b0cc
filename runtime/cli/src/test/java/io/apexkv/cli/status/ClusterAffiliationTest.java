package io.apexkv.cli.status;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.ClusterAffiliation;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.server.node.ExampleDescriptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** All nodes here have one cluster id. */
final class ClusterAffiliationTest {

  /** By address: the lineage that a node would tell now. */
  private final Map<String, Long> lineages = new HashMap<>();

  /** A node has told its map, in a cluster that was never refounded. */
  private ClusterAffiliation told(String address, long incarnation) {
    lineages.put(address, incarnation);
    return new ClusterAffiliation(
        address,
        ExampleDescriptions.in(
            incarnation, List.of(ExampleDescriptions.group(1, Role.LEADER, 1, 4))),
        incarnation,
        asked -> lineages.getOrDefault(asked, 0L));
  }

  @Test
  void aClusterStaysTheSameWhenItGetsItsIncarnation() {
    ClusterAffiliation before = told("a", 0);
    ClusterAffiliation after = told("a", 7);
    assertFalse(before.differsFrom(after));
    assertFalse(after.differsFrom(before));
    lineages.remove("a");
    assertFalse(
        told("b", 7).differsFrom(before), "also for its other nodes, when this one is down");
    assertTrue(before.differsFrom(told("c", 8)));
  }

  @Test
  void aClusterThatHasNoIncarnationDiffersFromOneThatHas() {
    assertTrue(told("a", 0).differsFrom(told("b", 7)));
    assertTrue(told("a", 7).differsFrom(told("a", 0)), "another one has taken the address");
  }
}

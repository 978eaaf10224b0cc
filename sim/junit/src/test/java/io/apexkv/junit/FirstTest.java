package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.ApexClient;

/* The first test of docs/guides/testing.md, from here to the end. */
class FirstTest {

  @ApexTest
  @LatestLevel
  void aWriteSurvivesItsLeader(ApexClient client, SimulatedCluster cluster) {
    client.put("greeting", "hello");
    cluster.killLeader();
    assertEquals("hello", client.get("greeting").orElseThrow());
  }
}

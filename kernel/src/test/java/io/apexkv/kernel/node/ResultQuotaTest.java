package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One caller's idle sessions have filled its quota of cached results in group 1. */
final class ResultQuotaTest {
  private static final String RESULTS = "0x" + Integer.toHexString(ClientAnswer.RESULTS);
  private static final String OVER_QUOTA = "BUSY: the sessions of this caller keep";
  private static final int GREEDY = 1;
  private static final int WINDOW = 16;
  private static final int IDLE_MILLIS = 6100;

  private final MiniCluster cluster =
      new MiniCluster(1, 2, Configs.SMALL.but().sessions(1000).build(), EngineFactory.MEMORY, 128);
  private final String big = cluster.keyOf(1, "big");
  private final String readBig = "GET " + big + "; PUT " + cluster.keyOf(1, "n") + " 1";
  private long connections;
  private Session oldest;
  private Session bystander;

  private final class Session {
    private final MiniClient client;
    private final int group;
    private final long id;
    private long number;

    Session(int caller, int group) {
      MiniServer server = cluster.elect(group);
      client = new MiniClient(cluster, server, ++connections);
      server.kernel.identified(
          cluster.now, connections, new Principal(Principal.DEFAULT_USER, 0, caller, false));
      this.group = group;
      client.open(group, 0);
      id = client.session();
    }

    /** Confirms no earlier result. */
    String run(String transaction) {
      Payload head = MiniClient.head(group, id, ++number, 1).u8(ClientCommand.TXN);
      return client.ask(ClientCommand.COMMAND, MiniTransaction.append(head, transaction));
    }
  }

  private String runUntilRejected(String transaction) {
    while (true) {
      Session session = new Session(GREEDY, 1);
      for (int i = 0; i < WINDOW; i++) {
        String answer = session.run(transaction);
        if (!answer.equals(RESULTS)) {
          return answer;
        }
      }
    }
  }

  private static void assertBegins(String expected, String answer) {
    assertTrue(answer.startsWith(expected), answer);
  }

  @BeforeEach
  void fillTheQuota() {
    oldest = new Session(GREEDY, 1);
    oldest.client.write(big, "v".repeat(8000));
    assertEquals(RESULTS, oldest.run(readBig));
    bystander = new Session(GREEDY + 1, 1);
    assertEquals(RESULTS, bystander.run(readBig));
    assertBegins(OVER_QUOTA, runUntilRejected(readBig));
  }

  @Test
  void anotherCallerAndAnotherGroupAreServed() {
    assertEquals(RESULTS, bystander.run(readBig));
    String key = cluster.keyOf(2, "big");
    Session elsewhere = new Session(GREEDY, 2);
    elsewhere.client.write(key, "v".repeat(8000));
    assertEquals(RESULTS, elsewhere.run("GET " + key + "; PUT " + key + " 1"));
  }

  @Test
  void shortResultsPassABlockedTransactionUpToTwiceTheQuota() {
    String key = cluster.keyOf(1, "short");
    String readShort = "GET " + key + "; PUT " + cluster.keyOf(1, "n") + " 1";
    Session session = new Session(GREEDY, 1);
    session.client.write(key, "v".repeat(700));
    assertBegins(OVER_QUOTA, session.run(readBig));
    assertEquals(RESULTS, session.run(readShort));
    assertBegins(OVER_QUOTA, runUntilRejected(readShort));
  }

  @Test
  void aRequestDoesNotEvictItsOwnSession() {
    cluster.run(IDLE_MILLIS);
    assertBegins(OVER_QUOTA, oldest.run(readBig));
    cluster.run(100);
    assertEquals(RESULTS, oldest.run(readBig));
  }

  @Test
  void onlyTheCallersIdleSessionsAreEvicted() {
    cluster.run(IDLE_MILLIS / 2);
    Session active = new Session(GREEDY, 1);
    assertBegins(OVER_QUOTA, active.run(readBig));
    cluster.run(100);
    assertBegins(OVER_QUOTA, active.run(readBig));

    cluster.run(IDLE_MILLIS / 2);
    assertBegins(OVER_QUOTA, active.run(readBig));
    cluster.run(100);
    assertEquals(RESULTS, active.run(readBig));
    assertBegins("SESSION_EXPIRED", oldest.run(readBig));
    assertEquals(RESULTS, bystander.run(readBig));
  }
}

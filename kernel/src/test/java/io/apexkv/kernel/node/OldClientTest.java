package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Clients as others wrote them, long ago: they send no flags and know an answer by its place alone.
 * They follow a REDIRECT of a PUT once, and take a second one for success. Whatever a GET brings
 * but a value means to them that there is none.
 */
final class OldClientTest {

  private static final int KEYS = 100;

  private final MiniCluster cluster = new MiniCluster(3, 2);
  private long connections;

  /** One client, connected to any node. */
  private final class OldClient {
    private MiniClient connection;

    OldClient(MiniServer server) {
      connection = connect(server);
    }

    private MiniClient connect(MiniServer server) {
      return MiniClient.ordered(cluster, server, ++connections);
    }

    /** Writes one key, and says whether it believes that this was done. */
    boolean put(String key, String value) {
      connection.put(key, value);
      ByteBuffer answer = connection.frame();
      if (ClientFrame.command(answer, 0) == ClientAnswer.REDIRECT) {
        connection = connect(cluster.server(answer.get(answer.capacity() - 1) - '0'));
        connection.put(key, value);
        answer = connection.frame();
      }
      int code = ClientFrame.command(answer, 0);
      return code == ClientAnswer.OK || code == ClientAnswer.REDIRECT;
    }

    void askForAll() {
      for (int i = 0; i < KEYS; i++) {
        connection.get("key" + i);
      }
    }

    /** What it believes that the keys hold. */
    List<String> values() {
      List<String> values = new ArrayList<>();
      for (int i = 0; i < KEYS; i++) {
        ByteBuffer answer = connection.frame();
        boolean found = ClientFrame.command(answer, 0) == ClientAnswer.VALUE;
        values.add(found ? MiniClient.text(answer) : "not found");
      }
      return values;
    }
  }

  private List<String> write(OldClient client, String what) {
    List<String> written = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      if (client.put("key" + i, what + i)) {
        written.add(what + i);
      }
    }
    assertEquals(KEYS, written.size());
    return written;
  }

  @Test
  void everyNodeServesEveryKey() {
    cluster.elect(1);
    cluster.elect(2);
    for (MiniServer server : cluster.servers) {
      OldClient client = new OldClient(server);
      List<String> written = write(client, "from " + server.node + ": ");
      client.askForAll();
      assertEquals(written, client.values());
    }
  }

  /** On each node in turn, also on the one that led both groups. */
  @Test
  void existingKeysAreFoundWhileLeadershipMoves() {
    MiniServer first = cluster.elect(1);
    cluster.elect(2);
    List<String> written = write(new OldClient(first), "");
    for (MiniServer server : cluster.servers) {
      OldClient client = new OldClient(server);
      MiniServer leader = cluster.elect(1);
      cluster.isolate(leader);
      client.askForAll();
      cluster.electAnother(1, leader);
      cluster.healAll();
      assertEquals(written, client.values(), "node " + server.node);
      cluster.elect(2);
    }
  }

  @Test
  void aNodeThatJustStartsLetsItsClientsWait() {
    MiniServer server = cluster.follower(1);
    cluster.elect(2);
    List<String> written = write(new OldClient(server), "");
    for (MiniServer peer : cluster.servers) {
      if (peer != server) {
        cluster.disconnect(server.node, peer.node);
      }
    }
    server.boot();
    OldClient client = new OldClient(server);
    client.askForAll();
    cluster.connectAll();
    assertEquals(written, client.values());
  }
}

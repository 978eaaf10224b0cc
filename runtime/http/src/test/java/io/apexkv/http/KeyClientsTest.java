package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.apexkv.client.ApexClient;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.access.Secrets;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP port of a node that learns of a change of users only while it serves a request. */
@Tag("full")
@Timeout(120)
class KeyClientsTest {

  private static final String TOKEN = Secrets.newToken();
  private static final String LOGIN = "Authorization: Bearer " + TOKEN;
  private static final UserTable BEFORE = withUser(List.of("admin"));
  private static final UserTable AFTER = withUser(List.of("monitor"));

  private static final List<NodeSettings> SETTINGS = new ArrayList<>();
  private static final List<RunningNode> NODES = new ArrayList<>();
  private static ApexClient client;

  private volatile UnaryOperator<String> peerRoute = address -> address;

  /** What the node learns when its HTTP port next connects. */
  private volatile UserTable learned = BEFORE;

  private volatile boolean isFenced;

  private static UserTable withUser(List<String> roles) {
    return UserTable.OPEN.with(
        UserTable.OPEN
            .newUser("app")
            .withRoles(roles)
            .withSecrets(List.of(Secrets.ofToken(TOKEN))));
  }

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    List<Member> members = RunningNode.members(3);
    for (Member member : members) {
      SETTINGS.add(
          RunningNode.formatted(directory.resolve("n" + member.node()), member.node(), members, 1));
      NODES.add(RunningNode.start(SETTINGS.getLast()));
    }
    client =
        ApexClient.builder(members.getFirst().address()).timeout(Duration.ofMinutes(1)).build();
    client.put("key", "secret");
  }

  @AfterAll
  static void stop() throws Exception {
    client.close();
    for (RunningNode node : NODES) {
      node.close();
    }
  }

  private HttpFront open(int index) throws Exception {
    NodeSettings settings = SETTINGS.get(index);
    AuthState logins = new AuthState(settings.audit());
    logins.update(BEFORE, true, KeyspaceTable.NONE);
    return HttpFront.open(
        NodeWithHttp.SETTINGS,
        new ServedNode(
            settings,
            RunningNode.CLUSTER,
            NODES.get(index).node.meters(),
            logins,
            List::of,
            address -> {
              logins.update(learned, !isFenced, KeyspaceTable.NONE);
              boolean isOwn = address.equals(settings.localAddress());
              return Optional.of(isOwn ? address : peerRoute.apply(address));
            }));
  }

  private static RawAnswer ask(HttpFront front, String request) throws Exception {
    String body = request.startsWith("PUT") ? "Content-Length: 1\r\n\r\nx" : "\r\n";
    return RawAnswer.to(front.port(), NodeWithHttp.head(request, LOGIN) + body);
  }

  private void assertAllRefused(int status) throws Exception {
    for (String request :
        List.of(
            "GET /v1/kv/key",
            "GET /v1/kv/key?replica",
            "GET /v1/kv/key?stale",
            "GET /v1/kv/absent",
            "HEAD /v1/kv/key",
            "GET /v1/kv?prefix=k",
            "PUT /v1/kv/key",
            "DELETE /v1/kv/key")) {
      try (HttpFront front = open(0)) {
        assertEquals(status, ask(front, request).status(), request);
      }
    }
    assertEquals(Optional.of("secret"), client.get("key"));
  }

  @Test
  void aRevocationEndsTheRequestsThatItMeets() throws Exception {
    learned = AFTER;
    assertAllRefused(403);
  }

  @Test
  void aFenceEndsTheRequestsThatItMeets() throws Exception {
    isFenced = true;
    assertAllRefused(503);
  }

  @Test
  void aWatchConfirmsTheUsersBeforeItsEvent() throws Exception {
    try (HttpFront front = open(0);
        EventReader events =
            new EventReader(
                front.port(), "/v1/watch/watched", Map.of("Authorization", "Bearer " + TOKEN))) {
      learned = AFTER;
      client.put("watched", "secret");
      assertEquals("REFUSED", events.next().path("error").asString());
    }
  }

  @Test
  void readsPassThroughTheOwnNodeWhoeverLeads() throws Exception {
    for (int index = 0; index < NODES.size(); index++) {
      try (HttpFront front = open(index);
          ServerSocketChannel peer = ServerSocketChannel.open()) {
        peer.bind(new InetSocketAddress("127.0.0.1", 0)).configureBlocking(false);
        peerRoute = _ -> "127.0.0.1:" + peer.socket().getLocalPort();
        assertEquals("secret", ask(front, "GET /v1/kv/key").body());
        assertEquals("secret", ask(front, "GET /v1/kv/key?replica").body());
        assertEquals(200, ask(front, "GET /v1/kv/key?stale").status());
        assertEquals(200, ask(front, "GET /v1/kv?prefix=k").status());
        assertNull(peer.accept());

        peerRoute = address -> address;
        assertEquals(204, ask(front, "PUT /v1/kv/other").status());
      }
    }
  }
}

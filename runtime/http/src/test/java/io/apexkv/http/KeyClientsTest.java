package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.ApexClient;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.access.Secrets;
import io.apexkv.server.node.KeyValueClient;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

  /** Whether new connections to the own node fail. */
  private volatile boolean refusesOwnNode;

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
    try (KeyValueClient admin = KeyValueClient.await(SETTINGS.getFirst().port())) {
      admin.change(
          new MapChange.CreateKeyspace(new KeyspaceSettings("carts", 3, 1, 3, false, 60_000)));
    }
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
              return isOwn && refusesOwnNode ? Optional.empty() : Optional.of(address);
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
  void aRevocationEndsTheReadsOfAQuorumKeyspace() throws Exception {
    for (String request : List.of("GET /v1/kv/key?keyspace=carts", "GET /v1/kv?keyspace=carts")) {
      learned = BEFORE;
      try (HttpFront front = open(0)) {
        while (!Set.of(200, 404).contains(ask(front, request).status())) {
          Thread.sleep(50); // the keyspace is new
        }
      }
      learned = AFTER;
      try (HttpFront front = open(0)) {
        assertEquals(403, ask(front, request).status(), request);
      }
    }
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
  void everyNodeServesAUserWhoKeepsItsPermissions() throws Exception {
    for (int index = 0; index < NODES.size(); index++) {
      try (HttpFront front = open(index)) {
        assertEquals("secret", ask(front, "GET /v1/kv/key?replica").body());
        RawAnswer stale = ask(front, "GET /v1/kv/key?stale");
        while (stale.status() == 404) {
          stale = ask(front, "GET /v1/kv/key?stale");
        }
        assertEquals("secret", stale.body());
        assertEquals("secret", ask(front, "GET /v1/kv/key").body());
        assertEquals(200, ask(front, "GET /v1/kv?prefix=k").status());
        assertEquals(204, ask(front, "PUT /v1/kv/other").status());
      }
    }
  }

  @Test
  void answersOfOtherNodesCountOnlyOnceTheOwnNodeAnswers() throws Exception {
    try (HttpFront front = open(0);
        EventReader events =
            new EventReader(
                front.port(), "/v1/watch/held", Map.of("Authorization", "Bearer " + TOKEN))) {
      refusesOwnNode = true;
      client.put("held", "value");
      assertEquals(503, ask(front, "GET /v1/kv/held").status());
      assertEquals(503, ask(front, "GET /v1/kv/held?stale").status());
      assertEquals(Map.of("event", "no-leader", "data", "{}"), events.block());

      refusesOwnNode = false;
      Map<String, String> event = events.block();
      while (!event.containsKey("id")) {
        event = events.block();
      }
      assertEquals("value", HttpCall.JSON.readTree(event.get("data")).path("value").asString());
    }
  }
}

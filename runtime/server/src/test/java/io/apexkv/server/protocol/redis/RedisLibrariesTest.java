package io.apexkv.server.protocol.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Secrets;
import io.apexkv.server.node.KeyValueClient;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.exceptions.JedisAccessControlException;
import redis.clients.jedis.params.SetParams;

/** Jedis and Lettuce, as they come from Maven Central. */
@Tag("full")
@Tag("long")
class RedisLibrariesTest {

  @AutoClose private static RedisNodes nodes;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    nodes = new RedisNodes(folder, 1, 1);
  }

  @ParameterizedTest
  @EnumSource(names = {"RESP2", "RESP3"})
  void jedisWorks(RedisProtocol protocol) {
    JedisClientConfig config =
        DefaultJedisClientConfig.builder().protocol(protocol).timeoutMillis(30_000).build();
    try (Jedis redis = new Jedis(new HostAndPort("127.0.0.1", nodes.port(1)), config)) {
      assertEquals("OK", redis.flushAll());
      assertEquals("OK", redis.set("a", "1", SetParams.setParams().nx().ex(1000)));
      assertNull(redis.set("a", "2", SetParams.setParams().nx()));
      assertTrue(redis.ttl("a") > 0);
      redis.watch("a");
      try (Transaction transaction = redis.multi()) {
        transaction.incr("a");
        transaction.set("b", "x");
        assertEquals(List.of(2L, "OK"), transaction.exec());
      }
      assertEquals(Arrays.asList("2", null), redis.mget("a", "none"));
      assertEquals(List.of("a", "b"), redis.scan("0").getResult());
    }
  }

  @Test
  void lettuceWorks() throws Exception {
    try (RedisClient client = RedisClient.create("redis://127.0.0.1:" + nodes.port(1));
        StatefulRedisConnection<String, String> connection = client.connect()) {
      RedisCommands<String, String> redis = connection.sync();
      assertEquals("OK", redis.flushall());
      assertEquals("OK", redis.set("a", "1", SetArgs.Builder.nx().ex(1000)));
      assertNull(redis.get("none"));
      redis.watch("a");
      assertEquals(2L, redis.incr("a"));
      redis.multi();
      redis.del("a");
      assertTrue(redis.exec().wasDiscarded());
      nodes.fill("k", 50);
      assertEquals(51, ScanIterator.scan(redis).stream().count());
    }
  }

  @Test
  void bothLogInWithAToken(@TempDir Path folder) throws Exception {
    String token = Secrets.newToken();
    UserTable open = UserTable.OPEN;
    UserTable users =
        open.with(
                open.newUser("shop")
                    .withRoles(List.of("admin"))
                    .withSecrets(List.of(Secrets.ofToken(token))))
            .with(open.users().getFirst().withRoles(List.of()));
    try (RedisNodes closed = new RedisNodes(folder, 1, 1);
        KeyValueClient admin = new KeyValueClient(closed.port(1))) {
      admin.setUsers(users);
      HostAndPort node = new HostAndPort("127.0.0.1", closed.port(1));
      for (RedisProtocol protocol : List.of(RedisProtocol.RESP2, RedisProtocol.RESP3)) {
        try (Jedis redis =
            new Jedis(
                node,
                DefaultJedisClientConfig.builder()
                    .protocol(protocol)
                    .password(token)
                    .timeoutMillis(30_000)
                    .build())) {
          assertEquals("OK", redis.set("a", "1"));
        }
      }
      try (Jedis stranger = new Jedis(node)) {
        assertThrows(JedisAccessControlException.class, () -> stranger.get("a"));
      }
      try (RedisClient client = RedisClient.create("redis://shop:" + token + "@" + node);
          StatefulRedisConnection<String, String> connection = client.connect()) {
        assertEquals("1", connection.sync().get("a"));
      }
    }
  }
}

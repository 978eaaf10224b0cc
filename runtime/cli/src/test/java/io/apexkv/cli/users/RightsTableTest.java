package io.apexkv.cli.users;

import static io.apexkv.cli.ApexRun.apex;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.tls.Keys;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.http.HttpFront;
import io.apexkv.http.HttpPort;
import io.apexkv.http.HttpSettings;
import io.apexkv.http.ServedNode;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.server.access.Secrets;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import io.apexkv.server.protocol.redis.RedisSocket;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every command of every protocol, by users with every kind of grant, on a real node. */
@Tag("full")
@Timeout(300)
class RightsTableTest {
  static final Pattern REFUSAL =
      Pattern.compile(
          "NOAUTH|NOPERM|not allowed|^ERROR this user|requires a login|^HTTP/1.. 40[13] ");
  private static final Map<String, String> TOKENS = new HashMap<>(Map.of("stranger", ""));

  @TempDir static Path temporary;
  private static RunningNode node;
  private static HttpFront http;
  private static NodeSettings settings;
  private static String address;
  private static String shopperToken;

  record Row(String protocol, Need need, String command) {}

  @BeforeAll
  static void start() throws Exception {
    List<Member> members = RunningNode.members(1);
    address = members.getFirst().address();
    ClusterKeys keys = ClusterKeys.parse(ClusterKeys.generate());
    settings =
        RunningNode.formatted(temporary.resolve("data"), 1, members, 1)
            .withKeys(keys)
            .withTls(Keys.options(List.of("--peer-tls=require")).open(keys));
    node = RunningNode.start(settings);
    http =
        HttpFront.open(
            new HttpSettings(new HttpPort(HttpPort.Rule.FIXED, 0), List.of(), false),
            new ServedNode(
                settings, RunningNode.CLUSTER, node.node.meters(), node.node.logins(), List::of));
    while (!as("stranger").redis("SET in:b 1").equals("+OK")) {
      Thread.sleep(50);
    }
    run("keyspace create carts --kind quorum --copies 1");
    run("role grant in-read read in:");
    run("role grant in-write write in:");
    run("role grant carts write  --keyspace carts");
    Map.of(
            "reader",
            "in-read",
            "writer",
            "in-write",
            "other",
            "carts",
            "monitor",
            "monitor",
            "backup",
            "backup",
            "admin",
            "admin")
        .forEach((user, role) -> TOKENS.put(user, run("user add " + user + " --role " + role)));
    run("role grant own-carts write own: --keyspace carts");
    shopperToken = run("user add shopper --role own-carts");
    TOKENS.put("nobody", run("user add nobody"));
    apex("user", "revoke", "default", "admin", "--servers", address)
        .ended(2)
        .said("It revokes your own permissions");
  }

  private static String run(String words) {
    return apex((words + " --servers " + address).split(" ", -1)).ended(0).out().strip();
  }

  @AfterAll
  static void stop() throws Exception {
    NodeConnector.configure(_ -> NodeDialer.PLAIN);
    http.close();
    node.close();
  }

  private static Ask as(String user) {
    return new Ask(settings.port(), http.port(), Objects.requireNonNull(TOKENS.get(user)));
  }

  static List<Row> rows() throws IOException {
    try (var in = RightsTableTest.class.getResourceAsStream("/rights.txt")) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split(" ", 3))
          .map(words -> new Row(words[0], Need.valueOf(words[1]), words[2]))
          .toList();
    }
  }

  @Test
  void eachUserIsServedExactlyWithinItsGrants() throws Exception {
    List<String> wrong = new ArrayList<>();
    for (Row row : rows()) {
      as("admin").redis("MSET in:a 1 in:b 1 out:a MARKED out:a-MARKED 1");
      for (String user : Need.USERS) {
        judge(row, user, "out:a", wrong);
        if (row.command().matches(".*\\bK\\b.*")) {
          judge(row, user, "in:a", wrong);
        }
      }
    }
    assertEquals("", String.join("\n", wrong));
  }

  private static void judge(Row row, String user, String key, List<String> wrong) throws Exception {
    String command =
        row.command().replaceAll("\\bK\\b", key).replace("TOKEN", as("reader").token());
    String answer = as(user).by(row.protocol(), command);
    boolean leaks = answer.contains("MARKED") && !Need.BACKUP.isMetBy(user, false);
    if (leaks
        || REFUSAL.matcher(answer).find() == row.need().isMetBy(user, key.startsWith("in:"))) {
      wrong.add(
          row.protocol()
              + ", "
              + user
              + ": "
              + command
              + " gets "
              + answer.substring(0, Math.min(120, answer.length())));
    }
  }

  @Test
  @Tag("check")
  void eachCommandHasARow() throws Exception {
    List<String> named =
        rows().stream()
            .map(row -> row.protocol() + " " + row.command().replaceFirst("^GET /", "/") + " ")
            .toList();
    Stream<String> binary =
        Stream.of(ClientCommand.class.getFields())
            .map(Field::getName)
            .map(name -> "binary " + name + " ");
    Stream<String> redis =
        found("\"([a-z]+)\"", as("admin").redis("COMMAND LIST"))
            .map(name -> "redis " + name.toUpperCase(Locale.ROOT) + " ");
    Stream<String> routes =
        found(" (/[a-z][a-z0-9/?=]*)", as("admin").by("http", "GET /none"))
            .map(path -> "http " + path);
    List<String> all = Stream.of(binary, redis, routes).flatMap(names -> names).toList();
    assertTrue(
        all.containsAll(List.of("binary AUTH ", "redis RENAME ", "http /v1/kv/")), all::toString);
    assertEquals(
        List.of(),
        all.stream()
            .filter(name -> named.stream().noneMatch(row -> row.startsWith(name)))
            .toList());
  }

  private static Stream<String> found(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1));
  }

  @Test
  void aRestoredClusterHasTheUsers() throws Exception {
    String file = temporary.resolve("backup").toString();
    Path token =
        Files.writeString(temporary.resolve("token"), "\ufeff" + as("backup").token() + "\r\n");
    apex("backup", file, "--servers", address).said("requires a login");
    run("backup " + file + " --token-file " + token);
    Path data = temporary.resolve("restored");
    apex("restore", file, "--cluster", "5eed2", "--id", "1", data.toString()).ended(0);
    NodeSettings restored = RunningNode.settings(1, RunningNode.members(1), data);
    try (RunningNode _ = RunningNode.start(restored)) {

      try (ApexClient client =
          ApexClient.builder("127.0.0.1:" + restored.port()).token(as("writer").token()).build()) {
        client.put("in:restored", "1");
        assertTrue(
            assertThrows(ApexException.class, () -> client.get("out:a"))
                .toString()
                .contains("not allowed"));
      }
      assertTrue(new Ask(restored.port(), 0, "").redis("GET in:b").startsWith("-NOAUTH"));
    }
  }

  @Test
  void aWatchEndsWithItsToken() throws Exception {
    Path admin = Files.writeString(temporary.resolve("admin"), as("admin").token());
    Ask old =
        new Ask(
            settings.port(),
            http.port(),
            run("user add brief --role reader --token-file " + admin));
    try (var watch = new Socket(InetAddress.getLoopbackAddress(), http.port());
        var redis = new RedisSocket(settings.port())) {
      watch
          .getOutputStream()
          .write(
              ("GET /v1/watch/late HTTP/1.0\r\nAuthorization: Bearer " + old.token() + "\r\n\r\n")
                  .getBytes(UTF_8));
      assertTrue(new String(watch.getInputStream().readNBytes(12), UTF_8).endsWith("200"));
      assertEquals("+OK", redis.call("AUTH " + old.token()));
      String fresh = run("user secret brief --token-file " + admin);
      assertEquals("$-1", redis.call("GET late"));
      run("user secret brief --keep-newest --token-file " + admin);
      as("admin").redis("SET late MARKED");
      assertFalse(new String(watch.getInputStream().readAllBytes(), UTF_8).contains("MARKED"));
      assertThrows(IOException.class, () -> redis.call("GET late"));
      assertEquals("\"MARKED\"", new Ask(settings.port(), 0, fresh).redis("GET late"));
    }
  }

  @Test
  void aPasswordWorksInEachProtocolAndItsCacheEndsWithIt() throws Exception {
    NodeConnector.configure(_ -> NodeDialer.PLAIN.as("", as("admin").token()));
    UserClient users = new UserClient(List.of(address));
    for (String password : List.of("old:ä", "new")) {
      Secret secret = Secrets.ofPassword(password, 1000);
      users.change(
          table ->
              table.with(
                  Objects.requireNonNullElse(table.userNamed("anna"), table.newUser("anna"))
                      .withRoles(List.of("writer"))
                      .withSecrets(List.of(secret))));
      try (ApexClient client = ApexClient.builder(address).password("anna", password).build()) {
        client.put("by-password", "1");
      }
    }
    try (var redis = new RedisSocket(settings.port())) {
      assertTrue(redis.call("AUTH anna old:\u00c3\u00a4").startsWith("-WRONGPASS"));
      assertEquals("+OK", redis.call("AUTH anna new"));
    }
    String basic = "GET /v1/kv/by-password HTTP/1.0\r\nAuthorization: Basic YW5uYTpuZXc=\r\nX:";
    assertTrue(as("stranger").by("http", basic).startsWith("HTTP/1.1 200"));
  }

  @Test
  void aCommandWithoutItsRightSaysSoAtOnce() throws IOException {
    String login =
        " --servers "
            + address
            + " --token-file "
            + Files.writeString(temporary.resolve("writer"), as("writer").token());
    for (String command :
        List.of(
            "backup " + temporary.resolve("none"),
            "server list",
            "keyspace list",
            "export -",
            "user list")) {
      apex((command + login).split(" ", -1)).ended(64).said("this needs the right");
    }
  }

  @Test
  void aUserWithOnePrefixHasLocksLeasesAndCursorsThere() throws Exception {
    Duration time = Duration.ofSeconds(30);
    try (ApexClient client = ApexClient.builder(address).token(as("writer").token()).build()) {
      CompletableFuture<Void> second;
      try (var _ = client.lock("in:lock")) {
        assertTrue(client.tryLock("in:lock", time, Duration.ofMillis(300)).isEmpty());
        second = CompletableFuture.runAsync(() -> client.lock("in:lock").close());
      }
      second.join();
      try (var lease = client.lease("in:lease", time)) {
        lease.put("in:leased", "1");
        assertThrows(ApexException.class, () -> lease.put("out:leased", "1"));
      }
      assertTrue(client.get("in:leased").isEmpty());
      assertThrows(ApexException.class, () -> client.lock("out:lock"));
      assertThrows(ApexException.class, () -> client.lease("out:lease", time));
      assertThrows(ApexException.class, () -> client.watch("out:a"));
    }
    assertEquals(
        "+OK",
        as("writer")
            .redis(
                "MSET"
                    + IntStream.range(0, 200)
                        .mapToObj(i -> " in:many" + i + " 1")
                        .collect(Collectors.joining())));
    String cursor =
        found("\"([0-9]+)\"", as("reader").redis("SCAN 0 MATCH in:many* COUNT 5"))
            .findFirst()
            .orElseThrow();
    String next = "SCAN " + cursor + " MATCH in:many* COUNT 5";
    assertTrue(as("reader").redis(next).contains("in:many"));
    assertTrue(as("writer").redis(next).contains("invalid cursor"));
  }

  @Test
  void aGrantCountsOnlyInItsKeyspace() throws Exception {
    for (String user : List.of("other", "writer", "reader")) {
      for (String[] asked :
          new String[][] {
            {"binary", "IN_KEYSPACE carts b2 in:a v"},
            {"http", "PUT /v1/kv/in:a?keyspace=carts"},
            {"http", "GET /v1/kv?keyspace=carts&prefix=in:"}
          }) {
        String answer = as(user).by(asked[0], asked[1]);
        assertEquals(!user.equals("other"), REFUSAL.matcher(answer).find(), answer);
      }
    }
  }

  @Test
  void aDeletionWithOneForeignKeyDeletesNothingInAQuorumKeyspace() throws IOException {
    try (var socket = new RedisSocket(settings.port())) {
      socket.call("AUTH shopper " + shopperToken);
      assertEquals("+OK", socket.call("SELECT carts"));
      assertEquals("+OK", socket.call("SET own:a 1"));
      assertTrue(socket.call("DEL foreign own:a").startsWith("-NOPERM"));
      assertEquals(":1", socket.call("EXISTS own:a"));
    }
  }

  @Test
  void aTransactionWithOneForeignKeyDoesNothingAndResetLogsOut() throws IOException {
    try (var socket = new RedisSocket(settings.port())) {
      assertTrue(socket.call("AUTH apx_wrong").startsWith("-WRONGPASS"));
      socket.call("AUTH writer " + as("writer").token());
      socket.call("MULTI");
      socket.call("SET in:queued 1");
      assertTrue(socket.call("SET out:queued 1").startsWith("-NOPERM"));
      assertTrue(socket.call("EXEC").startsWith("-EXECABORT"));
      assertEquals("$-1", socket.call("GET in:queued"));
      socket.call("RESET");
      assertTrue(socket.call("GET in:queued").startsWith("-NOAUTH"));
    }
  }
}

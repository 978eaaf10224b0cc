package io.apexkv.cli.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.tls.ClusterKeyFile;
import io.apexkv.cli.ApexRun;
import io.apexkv.client.ApexClient;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.Member;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.server.node.RunningNode;
import io.apexkv.server.tls.NodeCertificate;
import io.apexkv.server.tls.ServerTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The steps of docs/guides/tls.md and users.md on a cluster that serves. No request may fail. */
@Tag("full")
@Tag("long")
class TlsRolloutTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path temporary;
  private List<Member> members = List.of();
  private final Map<Integer, RunningNode> nodes = new HashMap<>();
  private final Map<Integer, ServerTls> rules = new HashMap<>();
  private int written;

  private interface Steps {
    void take() throws Exception;
  }

  @AfterEach
  void stop() throws Exception {
    NodeConnector.configure(_ -> NodeDialer.PLAIN); // a command in this process has chosen a token

    for (RunningNode node : nodes.values()) {
      node.close();
    }
  }

  @Test
  @Timeout(300)
  void tlsIsTurnedOnAndAllItsKeysAreChanged() throws Exception {
    Keys keys = Keys.make(temporary.resolve("tls"));
    String oldKey = ClusterKeys.generate();
    String newKey = ClusterKeys.generate();
    members = RunningNode.members(3);
    for (int id = 1; id <= 3; id++) {
      RunningNode.formatted(data(id), id, members, 1);
      start(id, oldKey, List.of());
    }

    whileWriting(
        NodeDialer.PLAIN,
        () -> {
          restartInTurn(oldKey, List.of("--peer-tls=prefer"));
          restartInTurn(oldKey, keys.arguments("--peer-tls=require", "--client-tls=prefer"));
        });
    assertTrue(rules.values().stream().anyMatch(tls -> tls.plainClients() > 0));

    run("role grant counter write count");
    NodeDialer secure = keys.folder().dialer().as("", run("user add app --role counter"));
    Path admin = Files.writeString(temporary.resolve("token"), run("user add root --role admin"));
    whileWriting(
        secure,
        () -> {
          run("user revoke default admin --token-file " + admin);
          restartInTurn(oldKey + newKey, keys.arguments());
          keys.folder().issueNode(List.of("127.0.0.1"), 60);
          var renewed = new NodeCertificate(keys.identity("node"), keys.identity("ca").chain());
          rules.values().forEach(tls -> assertTrue(tls.renew(renewed)));
          restartInTurn(newKey + oldKey, keys.arguments());
          restartInTurn(newKey, keys.arguments());
        });

    try (ApexClient client = client(secure)) {
      assertEquals(Integer.toString(written), client.get("count").orElseThrow());
    }
    NodeDialer former = NodeDialer.of(ClusterKeyFile.identity(ClusterKeys.parse(oldKey)));
    for (Member member : members) {
      assertThrows(IOException.class, () -> describe(NodeDialer.PLAIN, member));
      assertThrows(IOException.class, () -> describe(former, member));
      assertThrows(IOException.class, () -> describe(NodeDialer.of(keys.ofClient()), member));
    }
  }

  private String run(String words) {
    return ApexRun.apex((words + " --servers " + members.getFirst().address()).split(" ", -1))
        .ended(0)
        .out()
        .strip();
  }

  private Path data(int id) {
    return temporary.resolve("data" + id);
  }

  private void start(int id, String keyFile, List<String> options) throws Exception {
    ClusterKeys keys = ClusterKeys.parse(keyFile);
    ServerTls tls = Keys.options(options).open(keys);
    rules.put(id, tls);
    nodes.put(
        id,
        RunningNode.start(RunningNode.settings(id, members, data(id)).withKeys(keys).withTls(tls)));
  }

  /** Each node must be connected to both others before the next one stops. */
  private void restartInTurn(String keyFile, List<String> options) throws Exception {
    for (Member member : members) {
      Objects.requireNonNull(nodes.get(member.node())).close();
      start(member.node(), keyFile, options);
      while (!isConnected(member)) {
        Thread.sleep(100);
      }
    }
  }

  private boolean isConnected(Member member) {
    NodeDialer dialer = NodeDialer.of(Objects.requireNonNull(rules.get(member.node())));
    try (var node = dialer.connection(member.address(), TIMEOUT)) {
      return node.map().connected().stream().filter(id -> id != member.node()).count() == 2;
    } catch (IOException notYet) {
      return false;
    }
  }

  private static ClusterDescription describe(NodeDialer dialer, Member member) throws IOException {
    try (var node = dialer.connection(member.address(), TIMEOUT)) {
      return node.describe();
    }
  }

  private ApexClient client(NodeDialer dialer) {
    String seeds = members.stream().map(Member::address).collect(Collectors.joining(","));
    return dialer.client(seeds).timeout(TIMEOUT).build();
  }

  /** Each write replaces the one before it, so a lost one shows. */
  private void whileWriting(NodeDialer dialer, Steps steps) throws Exception {
    AtomicBoolean goesOn = new AtomicBoolean(true);
    int before = written;
    try (ApexClient client = client(dialer)) {
      client.put("count", Integer.toString(written));
      var writer =
          CompletableFuture.runAsync(
              () -> {
                while (goesOn.get()) {
                  assertTrue(client.compareAndSet("count", "" + written, "" + (written + 1)));
                  written++;
                }
              },
              Thread::startVirtualThread);
      try {
        steps.take();
      } finally {
        goesOn.set(false);
      }
      writer.join();
    }
    assertTrue(written > before);
  }
}

package io.apexkv.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.client.ApexClient;
import io.apexkv.client.Watch;
import io.apexkv.server.node.KeyValueClient;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.Opened;
import io.apexkv.server.node.RunningNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The programs and commands on the pages of features run on a real node, and print what is shown.
 */
@Tag("full")
@Tag("long")
class ExamplesTest {

  private static final Path DOCS = Path.of("..", "..", "docs");
  private static final String CLI = "    $ ./apex cli ";

  @AutoClose private final Opened opened = new Opened();
  private String address = "";

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    NodeSettings settings = RunningNode.formatted(directory, 1, RunningNode.members(1), 1);
    opened.add(RunningNode.start(settings));
    KeyValueClient.await(settings.port()).close();
    address = "127.0.0.1:" + settings.port();
  }

  @Test
  void transactions() throws Exception {
    assertPageIsTrue("transactions.md", "Transfer.java");
  }

  @Test
  void aRangeIsDeletedOnlyIfItIsFullyNamed() {
    List.of("a1", "a2", "b1", "b2", "c").forEach(key -> cli("PUT " + key + " v"));
    for (String wrong : List.of("DELPREFIX", "DELPREFIX a*", "DELRANGE a", "DELPREFIX a b")) {
      assertEquals(64, cli(wrong).exitCode(), wrong);
    }
    assertEquals("2\n", cli("DELPREFIX a").out());
    assertTrue(cli("--json DELRANGE b2 c").out().contains("\"deleted\":1"));
    assertEquals("b1\nc\n", cli("KEYS").out());
  }

  @Test
  void theShortFormsOfTransactions() {
    assertEquals("1\n", cli("INCR n").out());
    assertEquals("-4\n", cli("INCR n -5").out());
    assertEquals("6\n", cli("APPEND n a bc").out());
    assertTrue(cli("INCR n").out().startsWith("FAILED, not applied. NOT_A_NUMBER: "));
    assertEquals("-4a bc\n", cli("GETSET n 7").out());
    assertEquals("(not deleted: the key does not have the expected value)\n", cli("CAD n 8").out());
    assertTrue(cli("CAD n --version 1").out().startsWith("(not deleted"));
    assertEquals(
        "ELSE\n  GET n: 7\n", cli("TXN IF n = 7 AND m PRESENT THEN DEL n ELSE GET n").out());
    assertTrue(
        cli("--json TXN GET n").out().contains("\"key\":\"n\",\"found\":true,\"value\":\"7\""));
    assertEquals("OK\n", cli("CAD n 7").out());
    assertEquals("(not found)\n", cli("GETSET n 8").out());
    assertTrue(cli("TXN IF n IS 7").err().contains("expected =, VERSION, ABSENT or PRESENT"));
    assertTrue(cli("TXN GET n GET m").err().contains("expected AND, THEN, ELSE or the end"));
  }

  @Test
  void expiry() throws Exception {
    assertPageIsTrue("expiry.md", "Presence.java");
    assertEquals(
        "THEN\n  PUT k: OK\n  TTL k: 7200.000 s\n", cli("TXN PUTEX k 2h v AND TTL k").out());
    assertTrue(cli("EXPIRE k soon").err().contains("expected a time such as 30"));
    assertTrue(cli("EXPIRE k 0").err().contains("a time to live is 1 ms to 100 years"));
  }

  @Test
  void locks() throws Exception {
    assertPageIsTrue("locks.md", "Report.java");
    String token = cli("LOCK l 1h").out().strip();
    assertEquals("OK\n", cli("FENCED l " + token + " PUT k a b").out());
    assertTrue(cli("FENCED l " + token + " CAS k a c").out().startsWith("(not swapped"));
    assertEquals("OK\n", cli("RELOCK l " + token).out());
    assertEquals("OK\n", cli("UNLOCK l " + token).out());
    String brief = cli("LOCK l 100ms").out().strip();
    String next = cli("LOCK l 1h").out().strip(); // when the one before has expired
    assertTrue(Long.parseLong(next) > Long.parseLong(brief));
    assertTrue(Long.parseLong(next) > Long.parseLong(token));
    assertTrue(
        cli("FENCED l " + token + " INCR n").out().startsWith("FAILED, not applied. FENCED"));
    assertEquals("(not found)\n", cli("UNLOCK l " + token).out());
    assertEquals("OK\n", cli("UNLOCK l " + next).out());
    assertTrue(cli("LOCK k 1s").out().contains("NOT_A_LOCK"));
    assertTrue(cli("FENCED l 1 GET k").err().contains("expected a write after the token"));
  }

  @Test
  void leases() throws Exception {
    assertPageIsTrue("leases.md", "Worker.java");
    assertTrue(cli("LEASE w 10m").out().matches("[0-9]+\n"));
    assertEquals("OK\nOK\n", cli("PUTIN w k a b").out() + cli("RENEW w 1h").out());
    assertTrue(cli("TTL k").out().startsWith("35"));
    assertEquals("OK\n(not found)\n", cli("REVOKE w").out() + cli("GET k").out());
    assertTrue(cli("PUTIN w k a").out().contains("LEASE_ENDED"));
  }

  @Test
  void scans() throws Exception {
    assertPageIsTrue("scan.md", "Orders.java");
    cli("PUT x:1 a\nb");
    assertEquals("x:1 = \"a\\nb\"\n", cli("SCAN x:").out());
    assertEquals("user:ada\n", cli("KEYS --from user: --to user:b").out());
    assertTrue(cli("--json SCAN x:").out().startsWith("{\"key\":\"x:1\",\"value\":\"a\\nb\","));
    assertEquals("", cli("KEYS nothing").out());
    assertEquals(0, cli("KEYS nothing").exitCode());
    assertTrue(cli("KEYS user:*").err().contains("a prefix is no pattern"));
    assertTrue(cli("SCAN a b").err().contains("expected --from key, --to key, --limit number"));
    assertTrue(cli("SCAN --limit 0").err().contains("a limit is 1 or more"));
    assertTrue(cli("SCAN --to").err().contains("something is missing after SCAN"));
  }

  @Test
  void watches() throws Exception {
    assertPageIsTrue("watches.md", "Follow.java");
  }

  @Test
  void history() throws Exception {
    try (ApexClient client = ApexClient.builder(address).timeout(Duration.ofSeconds(60)).build()) {
      client.history("config").create();
    }
    assertPageIsTrue("history.md", "Mirror.java");
  }

  @Test
  void theWatchOfTheCommandLine() {
    try (ApexClient client = ApexClient.connect(address);
        Watch watch = client.watch("k")) {
      client.put("k", "a");
      client.put("k", "b\n");
      client.delete("k");
      long first = watch.next(Duration.ofSeconds(10)).orElseThrow().version();
      assertEquals(
          "PUT k \"b\\n\"  (version %d, was a)\nDELETED k  (version %d, was \"b\\n\")\n"
              .formatted(first + 1, first + 2),
          cli("WATCH k --previous --count 2 --after " + first).out());
      String json = cli("--json WATCH k --prefix --count 1 --after 1:" + (first + 1)).out();
      String expected =
          "{'command':'WATCH','change':'DELETED','key':'k','version':%d,'position':'1:";
      assertTrue(json.replace('"', '\'').startsWith(expected.formatted(first + 2)), json);
    }
    assertTrue(cli("WATCH k --after 999999").out().contains("999999 is not of this cluster"));
    assertTrue(cli("WATCH k --prefix --after 7").err().contains("needs a position such as"));
    assertTrue(cli("WATCH k --prefix --after 2:7").out().contains("the position lacks group 1"));
    assertTrue(cli("WATCH --prefix k").err().contains("the key comes before the options"));
    assertTrue(cli("WATCH k now").err().contains("expected --prefix, --previous, --after"));
  }

  private ApexRun cli(String command) {
    return ApexRun.apex(("cli " + address + " " + command).split(" ", -1));
  }

  private void assertPageIsTrue(String name, String example) throws Exception {
    String page = Files.readString(DOCS.resolve("guides").resolve(name));
    for (String line : page.lines().filter(each -> each.startsWith(CLI)).toList()) {
      String shown = line + "\n" + cli(line.substring(CLI.length())).out().indent(4);
      assertTrue(page.contains(shown), shown);
    }
    Path program = DOCS.resolve("examples").resolve(example);
    assertTrue(page.contains("```java\n" + Files.readString(program) + "```"), example);
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath = System.getProperty("java.class.path");
    Process process =
        new ProcessBuilder(
                java, "-XX:TieredStopAtLevel=1", "-cp", classPath, program.toString(), address)
            .redirectErrorStream(true)
            .start();
    String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), printed);
    assertTrue(page.contains(example + " 127.0.0.1:7001\n" + printed.indent(4) + "\n"), printed);
  }
}

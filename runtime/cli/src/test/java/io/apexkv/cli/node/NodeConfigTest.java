package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.config.MachineMemory;
import io.apexkv.cli.config.NodeConfig;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Options of {@code apex node} from the environment and from a file. */
class NodeConfigTest {

  @TempDir Path directory;
  private final CommandLine node = new CommandLine(new NodeCommand());
  private MachineMemory machine = new MachineMemory(4L << 30);

  private String file(String text) throws IOException {
    return Files.writeString(directory.resolve("a.yaml"), text).toString();
  }

  private List<String> table(Map<String, String> environment, String... arguments) {
    node.parseArgs(arguments);
    return NodeConfig.complete(node, environment, machine).table().stream()
        .map(line -> line.replace(directory + "/", "").replaceAll(" {2,}", " | "))
        .toList();
  }

  private String value(String option) {
    return Objects.toString(node.getCommandSpec().findOption(option).getValue());
  }

  @Test
  void optionWinsOverVariableOverEntryOverTopOverDefault() throws IOException {
    String file =
        file(
            """
            port: 1
            bind: top
            log-level: warn
            http: off
            peers: [a:1:1, b:2:2]
            nodes:
              1: {log-level: error}
              2: {port: 2, bind: entry, log-level: debug}
            """);
    Map<String, String> environment =
        Map.of(
            "APEX_NODE_CONFIG", file,
            "APEX_NODE_ID", "2",
            "APEX_NODE_PORT", "3",
            "APEX_NODE_BIND", "variable");
    List<String> table = table(environment, "--port", "4");
    List<String> expected =
        List.of(
            "port | command line | 4",
            "bind | APEX_NODE_BIND | variable",
            "log-level | a.yaml, line 8 | debug",
            "http | a.yaml, line 4 | off",
            "memory | default | 1g");
    assertTrue(table.containsAll(expected), table::toString);
    assertEquals(
        List.of("4", "variable", "debug", "off", "[a:1:1, b:2:2]"),
        List.of("--port", "--bind", "--log-level", "--http", "--peers").stream()
            .map(this::value)
            .toList());
  }

  @Test
  void anOptionReplacesAListAndAFlagOfTheFile() throws IOException {
    String file = file("peers: a:1:1\nadmin: true\nbootstrap: true");
    table(Map.of(), "--config", file, "--peers", "b:2:2", "--admin=false", "--bootstrap");
    assertEquals("[b:2:2]", value("--peers"));
    assertEquals("false", value("--admin"));
    assertEquals("true", value("--bootstrap"));
  }

  @Test
  void whatKubernetesSetsForServicesIsNoOption() {
    Map<String, String> environment =
        Map.of(
            "APEXKV_PORT", "tcp://10.0.0.1:7001",
            "APEX_SERVERS", "a:1",
            "APEX_NODE_PORT", "tcp://10.0.0.1:7001",
            "APEX_NODE_PORT_7001_TCP_ADDR", "10.0.0.1",
            "APEX_NODE_SERVICE_PORT_HTTP", "9001",
            "APEX_NODE_1_SERVICE_HOST", "10.0.0.1",
            "APEX_NODE_MEMORY", "");
    List<String> table = table(environment);
    assertEquals(1, table.stream().filter(line -> !line.contains("| default |")).count());
  }

  @Test
  void theMemoryFitsASmallContainerOrGetsAWarning() {
    machine = new MachineMemory(1L << 30);
    assertTrue(table(Map.of()).contains("memory | the size of this machine | 640m"));
    assertEquals("" + (640 << 20), value("--memory"));
    assertTrue(machine.warning(640 << 20).isEmpty());
    assertTrue(machine.warning(641 << 20).orElseThrow().endsWith("Give at most --memory 640m."));
    String file = "../../deploy/apexkv.yaml";
    ApexRun run = ApexRun.apex("node", "--config", file, "--memory=99999g", "--print-config");
    assertTrue(run.err().startsWith("warning: --memory is "), run::toString);
  }

  @Test
  void aGivenMemoryWinsOverTheSizeOfTheMachine() {
    machine = new MachineMemory(1L << 30);
    assertTrue(table(Map.of("APEX_NODE_MEMORY", "2g")).contains("memory | APEX_NODE_MEMORY | 2g"));
  }

  @Test
  void aWrongVariableIsNamed() {
    assertEquals(
        "the variable APEX_NODE_DATADIR is not an option of a node. Did you mean"
            + " APEX_NODE_DATA_DIR?",
        assertThrows(UserMistake.class, () -> table(Map.of("APEX_NODE_DATADIR", "d"))).paragraph());
    String said =
        assertThrows(UserMistake.class, () -> table(Map.of("APEX_NODE_MEMORY", "lots")))
            .paragraph();
    assertTrue(said.endsWith("--memory comes from APEX_NODE_MEMORY."), said);
  }

  @Test
  void aRemovedVariableNamesTheUpgradeStep() {
    Map<String, String> environment = Map.of("APEX_NODE_OLD_CLIENTS", "true");
    String said = assertThrows(UserMistake.class, () -> table(environment)).paragraph();
    assertTrue(said.contains("has removed it. Upgrade the programs"), said);
  }

  @Test
  void aMistakeInTheFileIsNamedWithItsLine() throws IOException {
    refused(
        "port: 1\nmemroy: 1g", "line 2: 'memroy' is not an option here. Did you mean 'memory'?");
    refused("nodes:\n  1: {port: 1}\n  2: {bnd: x}", "line 3: 'bnd' is not an option here");
    refused("node:\n  1: {port: 1}", "line 1: 'node' is not an option here. Did you mean 'nodes'?");
    refused("nodes:\n  one: {port: 1}", "line 2: 'one' is not a node's id");
    refused("nodes:\n  2: {port: 1}", "has only the nodes [2]");
    refused("port: 1\nport: 2", "line 2: 'port' is given twice");
    refused("port:", "line 1: 'port' has no value");
    refused("data-dir: ~", "line 1: 'data-dir' has no value");
    refused("cluster-key: null", "line 1: 'cluster-key' has no value");
    refused("port: {a: b}", "line 1: expected a single value");
    refused("old-clients: true", "has removed it. Upgrade the programs");
    refused("\nhold-level: 3", "can't be rolled back");
    refused("port=1", "line 1: expected names with values");
    refused("port: 1\n\tbind: x", "line 2: found character");
    refused("port: 1\r\n\r\nbind: a\007", "line 3: it has the character U+0007");
    refused("\ndata-dir: \u201cmy data\u201d", "line 2: it has the character U+201C");
    refused("port:\u00a07001", "line 1: it has the character U+00A0 (NO-BREAK SPACE)");
    refused("id: 1\nport:\u00a07001\nbind: x", "Line 2 has a no-break space");
    refused("id:\u00a0 1\nport: 7001", "Line 1 has a no-break space");
    refused("\nport: many", "--port comes from a.yaml, line 2.");
    refused("\n\nlog-level: loud", "--log-level comes from a.yaml, line 3.");
  }

  @Test
  void filesAreReadAsWindowsSavesThem() throws IOException {
    Path file = directory.resolve("a.yaml");
    for (Charset charset : List.of(StandardCharsets.UTF_16, StandardCharsets.ISO_8859_1)) {
      Files.writeString(file, "# K\u00f6ln\r\nport: 7 # gr\u00fcn\r\n", charset);
      assertTrue(
          table(Map.of(), "--config", file.toString()).contains("port | a.yaml, line 2 | 7"));
    }
    Files.writeString(file, "port: 7\ndata-dir: K\u00f6ln", StandardCharsets.ISO_8859_1);
    String said = printConfig(file.toString()).err();
    assertTrue(said.contains("line 2: 'K\uFFFDln' is not UTF-8"), said);

    Files.writeString(file, "# ours\r\n" + "ab".repeat(32) + "\r\n", StandardCharsets.UTF_16);
    ClusterKeyOption key = new ClusterKeyOption();
    new CommandLine(key).parseArgs("--cluster-key", file.toString());
    assertDoesNotThrow(key::keys);
  }

  private void refused(String text, String words) throws IOException {
    ApexRun run = printConfig(file(text));
    assertEquals(ExitCodes.WRONG_USE, run.exitCode(), text);
    assertTrue(run.err().replace(directory + "/", "").contains(words), run.err());
  }

  @Test
  void theExampleIsValid() {
    ApexRun run = printConfig("../../deploy/apexkv.yaml").ended(ExitCodes.OK);
    assertTrue(run.out().lines().anyMatch(line -> line.matches("bind .*  10.0.0.1")), run.out());
  }

  private static ApexRun printConfig(String file) {
    return ApexRun.apex("node", "--config", file, "--id", "1", "--print-config");
  }

  @Test
  void valuesAreExpandedAsByAShell() throws IOException {
    String file =
        file(
            """
            id: $ORDINAL
            data-dir: $STATE/$(ORDINAL)/${APEX_TEST_UNSET:-data}
            log-file: ~/node.log
            pid-file: a$$b
            peers: a:1:1, b:2:2
            nodes:
              2: {election-timeout: 1.5s}
            """);
    table(
        Map.of("ORDINAL", "2", "STATE", "/s$x", "APEX_NODE_MEMORY", "\"2Gi\"\r"), "--config", file);
    assertEquals("/s$x/2/data", value("--data-dir"));
    assertTrue(value("--log-file").matches("/[^~]*node.log"), value("--log-file"));
    assertEquals("a$b", value("--pid-file"));
    assertEquals("[a:1:1, b:2:2]", value("--peers"));
    assertEquals("1500", value("--election-timeout"));
    assertEquals("2147483648", value("--memory"));
  }

  @Test
  void anUnsetVariableNamesNoNewDataDirectory() throws IOException {
    refused("data-dir: ${APEX_TEST_UNSET}/d", "uses ${APEX_TEST_UNSET}, which is not set");
    refused("data-dir: $APEX_TEST_UNSET/d", "uses $APEX_TEST_UNSET, which is not set");
    printConfig(file("log-file: ${APEX_TEST_UNSET}")).ended(ExitCodes.OK).said("is not set");
  }

  @Test
  void aNodeDoesNotStartBesideADirectoryWithTheLiteralName() throws IOException {
    Map<String, String> created =
        Map.of("$PATH", "$PATH", "${APEX_TEST_UNSET}", "null", "d ", "d ");
    for (Map.Entry<String, String> name : created.entrySet()) {
      Path literal = Files.createDirectory(directory.resolve(name.getValue()));
      String file = file("data-dir: '" + directory.resolve(name.getKey()) + "'");
      for (String start : List.of("--bootstrap", "--print-config")) {
        ApexRun.apex("node", "--config", file, "--id=1", start)
            .ended(ExitCodes.WRONG_USE)
            .said("'" + literal + "', but that path exists");
      }
      table(Map.of(), "--config", file, "--data-dir", literal.toString());
      assertEquals(literal.toString(), value("--data-dir"));
    }
  }

  @Test
  void anIdInBracesSelectsItsEntryUnlessTheTopDirectoryExists() throws IOException {
    Path top = directory.resolve("top");
    String file =
        file("id: ${APEX_TEST_UNSET:-2}\ndata-dir: " + top + "\nnodes:\n  2: {data-dir: /two}");
    table(Map.of(), "--config", file);
    assertEquals("/two", value("--data-dir"));
    Files.createDirectory(top);
    ApexRun.apex("node", "--config", file, "--bootstrap")
        .ended(ExitCodes.WRONG_USE)
        .said("may hold this node's data");
  }

  @Test
  void variablesWithoutEndAreRefused() throws IOException {
    refused("zone: " + "${A:-".repeat(50_000) + "}".repeat(50_000), "more than 4096 characters");
    refused("zone: " + "${A:-".repeat(600) + "a" + "}".repeat(600), "can't be expanded");
    table(Map.of("LOOP", "$LOOP${LOOP}"), "--config", file("zone: $LOOP"));
    assertEquals("$LOOP${LOOP}", value("--zone"), "a variable's value is not expanded again");
  }

  @Test
  void anArgumentThatJavaCouldNotDecodeIsRefused() {
    ApexRun.apex("node", "--print-config", "--zone", "K\uFFFDln")
        .ended(ExitCodes.WRONG_USE)
        .said("argument 4 is not UTF-8");
  }

  @Test
  void booleansHaveTheirUsualSpellings() throws IOException {
    printConfig(file("bootstrap: yes\nadmin: Off\nhttp: off\nlease-reads: 1")).ended(ExitCodes.OK);
    refused("admin: on\nhttp: off", "need HTTP");
    refused("admin: maybe", "expected true or false");
  }
}

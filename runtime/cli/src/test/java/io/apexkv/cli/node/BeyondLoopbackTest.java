package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.admin.tls.NodeFiles;
import io.apexkv.cli.ApexRun;
import io.apexkv.cli.config.NodeConfig;
import io.apexkv.console.command.ExitCodes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Nodes that are told to listen on an address that this machine lacks, so no port opens. */
class BeyondLoopbackTest {
  private static final String KEY = " --cluster-key TLS/cluster-key";
  private static final String CERTIFICATES =
      KEY + " --tls-cert TLS/node.pem --tls-key TLS/node-key.pem --tls-client-ca TLS/ca.pem";

  @TempDir static Path tls;
  @TempDir Path directory;

  @BeforeAll
  static void createCertificates() {
    ApexRun.apex("certs", tls.toString(), "--hosts", "127.0.0.1").ended(ExitCodes.OK);
  }

  @AfterAll
  static void forgetTheNodesDialer() {
    NodeConnector.configure(_ -> NodeDialer.PLAIN);
  }

  private ApexRun node(String options) {
    String line = "node --id 1 --port 7001 --bind 192.0.2.1 --data-dir DATA" + options;
    String[] words = line.split(" ", -1);
    for (int i = 0; i < words.length; i++) {
      words[i] = words[i].replace("TLS", tls.toString()).replace("DATA", data().toString());
    }
    return ApexRun.apex(words);
  }

  private Path data() {
    return directory.resolve("data");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " --http off --etcd-port 2379",
        " --allow-plain-text=false",
        KEY,
        KEY + " --peer-tls require",
        CERTIFICATES + " --client-tls prefer"
      })
  void plainTextIsRefusedBeforeTheDirectoryExists(String options) {
    node(" --bootstrap" + options).ended(ExitCodes.WRONG_USE).said("--allow-plain-text");
    assertFalse(Files.exists(data()));
  }

  @ParameterizedTest
  @ValueSource(strings = {" --allow-plain-text", CERTIFICATES})
  void aFormattedNodeNeedsTlsOrTheOption(String options) {
    ApexRun.apex("format", "--cluster", "1", "--id", "1", data().toString()).ended(ExitCodes.OK);
    node("").ended(ExitCodes.WRONG_USE).said("APEX_ALLOW_PLAIN_TEXT=true");
    node(options).ended(NodeCommand.NO_PORT).said("not an address of this machine");
  }

  @Test
  void theVariableOfCommandsCountsUnlessTheNodesOwnIsSet() {
    assertEquals(false, allowsPlainText(Map.of()));
    assertEquals(true, allowsPlainText(Map.of("APEX_ALLOW_PLAIN_TEXT", "true")));
    assertEquals(
        false,
        allowsPlainText(
            Map.of("APEX_ALLOW_PLAIN_TEXT", "true", "APEX_NODE_ALLOW_PLAIN_TEXT", "false")));
  }

  private static Boolean allowsPlainText(Map<String, String> environment) {
    CommandLine node = new CommandLine(new NodeCommand());
    node.parseArgs();
    NodeConfig.complete(node, environment);
    return node.getCommandSpec().findOption("--allow-plain-text").getValue();
  }

  @Test
  void anEndpointWithoutClientCertificatesAsksRemoteClientsToLogIn() {
    Path certificate = tls.resolve("node.pem");
    Path key = tls.resolve("node-key.pem");
    NodeFiles serverOnly = NodeFiles.of(certificate, key, null);
    var remote = new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), 1);
    EndpointTls byDefault = new EndpointTls(serverOnly, false);
    assertTrue(byDefault.needsLogin(remote));
    assertFalse(byDefault.needsLogin(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1)));
    assertFalse(new EndpointTls(serverOnly, true).needsLogin(remote));
    NodeFiles mutual = NodeFiles.of(certificate, key, tls.resolve("ca.pem"));
    assertFalse(new EndpointTls(mutual, false).needsLogin(remote));
  }
}

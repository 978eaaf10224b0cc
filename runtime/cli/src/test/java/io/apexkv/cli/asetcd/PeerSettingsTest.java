package io.apexkv.cli.asetcd;

import static io.apexkv.cli.asetcd.TlsTools.CA;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.tls.ClientTlsFiles;
import io.apexkv.server.node.RunningNode;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members form a cluster with these peer flags. With -Dapex.control=etcd, etcd's members do. */
@Tag("full")
@Tag("long")
@Timeout(300)
class PeerSettingsTest {
  private static final String PUT = "/v3/kv/put -d {\"key\":\"aw==\"}";

  private final List<Process> members = new ArrayList<>();
  private TlsTools tools;

  @BeforeEach
  void open(@TempDir Path directory) {
    tools = new TlsTools(directory);
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (Process member : members) {
      member.destroyForcibly().waitFor();
    }
  }

  private static String address() throws IOException {
    return RunningNode.members(1).getFirst().address();
  }

  /**
   * Each member listens on two ports, and is known by the second. NAME stands for its name. Returns
   * the first port of a.
   */
  private String formCluster(String flags) throws Exception {
    List<String> names = List.of("a", "b");
    List<String> others = List.of(address(), address());
    List<String> peers = List.of(address(), address());
    for (int i = 0; i < names.size(); i++) {
      members.add(
          tools.start(
              names.get(i),
              """
              --listen-client-urls unix://DIR/NAME.sock --advertise-client-urls unix://DIR/NAME.sock
              --listen-peer-urls https://%s,https://%s --initial-advertise-peer-urls https://%<s
              --initial-cluster a=https://%s,b=https://%s %s
              """
                  .formatted(others.get(i), peers.get(i), peers.get(0), peers.get(1), flags)
                  .replace("NAME", names.get(i))
                  .replace("DIR", tools.directory().toString())));
    }
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      tools.await(members.get(i), name, "--unix-socket " + name + ".sock http://localhost" + PUT);
    }
    return others.getFirst();
  }

  @Test
  void withSeparateCertificatesAllowedNamesAndARevocationList() throws Exception {
    tools.issue("ca", "ca", CA);
    for (String name : List.of("a", "b")) {
      String usage = "keyUsage=keyEncipherment";
      tools.issue(name, "ca", usage, "extendedKeyUsage=serverAuth", "subjectAltName=IP:127.0.0.1");
      tools.issueWith("-days 2", name + "-out", name, "ca", usage, "extendedKeyUsage=clientAuth");
    }
    tools.issue("app", "ca", TlsTools.BOTH);
    tools.revoke();
    String peer =
        formCluster(
            """
            --peer-cert-file NAME.crt --peer-key-file NAME.key --peer-trusted-ca-file ca.crt
            --peer-client-cert-file NAME-out.crt --peer-client-key-file NAME-out.key
            --peer-cert-allowed-cn a,b --peer-crl-file ca.crl --tls-min-version TLS1.3
            """);
    assumeFalse(TlsTools.IS_CONTROL);
    assertEquals("$-1", read(commandWith("b-out"), peer));
    assertThrows(IOException.class, () -> read(commandWith("app"), peer));
    assertThrows(
        IOException.class,
        () -> read(commandWith("b-out"), peer.replace("127.0.0.1", "localhost")));
    tools.revoke("b-out");
    assertThrows(IOException.class, () -> read(commandWith("b-out"), peer));
  }

  private NodeDialer commandWith(String name) {
    return NodeDialer.of(
        new ClientTlsFiles(
                "", tools.file("ca.crt"), tools.file(name + ".crt"), tools.file(name + ".key"))
            .context());
  }

  @Test
  void withGeneratedCertificatesWhichLetNobodyBypassPasswords() throws Exception {
    String peer = formCluster("--peer-auto-tls");
    assumeFalse(TlsTools.IS_CONTROL);
    NodeDialer anonymous =
        NodeDialer.of(
            new ClientTlsFiles("", tools.file("a.etcd/fixtures/peer/cert.pem"), null, null)
                .context());
    assertEquals("$-1", read(anonymous, peer));

    String api = "--unix-socket a.sock http://localhost";
    String root = "{\"name\":\"root\",\"password\":\"p\"}";
    for (String call :
        List.of(
            "user/add -d " + root,
            "user/grant -d {\"user\":\"root\",\"role\":\"root\"}",
            "enable -d {}")) {
      tools.await(members.getFirst(), "a", api + "/v3/auth/" + call);
    }
    while (!read(anonymous, peer).startsWith("-NO")) {
      Thread.sleep(100);
    }
    String login = tools.curl(api + "/v3/auth/authenticate -d " + root);
    String token = login.replaceFirst("(?s).*\"token\":\"([^\"]+).*", "$1");
    tools.await(members.getFirst(), "a", "-H Authorization:" + token + " " + api + PUT);
  }

  private static String read(NodeDialer dialer, String address) throws IOException {
    try (Socket socket = dialer.socket(address, Duration.ofMinutes(1))) {
      socket.getOutputStream().write("*2\r\n$3\r\nGET\r\n$1\r\nk\r\n".getBytes(US_ASCII));
      var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
      return Optional.ofNullable(in.readLine()).orElseThrow(EOFException::new);
    }
  }

  @Test
  void andSwitchToHttpsOneAtATime() throws Exception {
    tools.issue("ca", "ca", CA);
    tools.issue("peer", "ca", TlsTools.BOTH, "subjectAltName=IP:127.0.0.1");
    String certificates =
        " --peer-cert-file peer.crt --peer-key-file peer.key --peer-trusted-ca-file ca.crt";
    List<String> peers = List.of(address(), address(), address());
    String cluster =
        " --initial-cluster m0=http://%s,m1=http://%s,m2=http://%s".formatted(peers.toArray());
    for (int i = 0; i < peers.size(); i++) {
      members.add(start(i, "http://" + peers.get(i), cluster + (i == 0 ? certificates : "")));
    }
    awaitAllServe("plain");
    for (int i = 1; i < peers.size(); i++) {
      restart(i, "http://" + peers.get(i), cluster + certificates);
      awaitAllServe("certified" + i);
    }
    for (int i = 0; i < peers.size(); i++) {
      String url = "https://" + peers.get(i);
      String id =
          tools
              .curl(api(i) + "/v3/maintenance/status -d {}")
              .replaceFirst("(?s).*\"member_id\":\"(\\d+).*", "$1");
      call(
          i,
          "/v3/cluster/member/update -d {\"ID\":\"%s\",\"peerURLs\":[\"%s\"]}".formatted(id, url));
      restart(i, url, cluster + certificates + " --peer-client-cert-auth");
      awaitAllServe("secure" + i);
      String list = tools.curl(api(2) + "/v3/cluster/member/list -d {\"linearizable\":true}");
      assertEquals(i + 1, list.splitWithDelimiters("https://", -1).length / 2, list);
    }
  }

  private static String api(int member) {
    return "--unix-socket m" + member + ".sock http://localhost";
  }

  private Process start(int member, String peerUrl, String flags) throws IOException {
    return tools.start(
        "m" + member,
        """
        --listen-client-urls unix://%s --advertise-client-urls unix://%<s
        --listen-peer-urls %s --initial-advertise-peer-urls %<s %s
        """
            .formatted(tools.file("m" + member + ".sock"), peerUrl, flags));
  }

  private void restart(int member, String peerUrl, String flags) throws Exception {
    members.get(member).destroy();
    members.get(member).waitFor();
    members.set(member, start(member, peerUrl, flags));
  }

  private void call(int member, String request) throws Exception {
    tools.await(members.get(member), "m" + member, api(member) + request);
  }

  /** Keys and roles take different ways to their leaders. */
  private void awaitAllServe(String role) throws Exception {
    for (int i = 0; i < members.size(); i++) {
      call(i, PUT);
      call(i, "/v3/auth/role/add -d {\"name\":\"%s-%d\"}".formatted(role, i));
    }
  }

  @Test
  void aloneOnPortZeroAcrossARestart() throws Exception {
    for (int boot = 0; boot < 2; boot++) {
      members.add(
          tools.start(
              "a",
              """
              --listen-client-urls unix://a.sock --advertise-client-urls unix://a.sock
              --listen-peer-urls http://localhost:0 --initial-advertise-peer-urls http://localhost:0
              --initial-cluster a=http://localhost:0
              """));
      tools.await(members.getLast(), "a", "--unix-socket a.sock http://localhost" + PUT);
      stop();
    }
  }
}

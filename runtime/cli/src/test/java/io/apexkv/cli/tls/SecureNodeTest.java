package io.apexkv.cli.tls;

import static io.apexkv.cli.ApexRun.apex;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.tls.ClusterKeyCertificate;
import io.apexkv.admin.tls.ClusterKeyFile;
import io.apexkv.client.core.Address;
import io.apexkv.http.HttpFront;
import io.apexkv.http.HttpPort;
import io.apexkv.http.HttpSettings;
import io.apexkv.http.ServedNode;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.server.access.AuditEvent;
import io.apexkv.server.loop.RawSocketClient;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import io.apexkv.server.tls.NodeCertificate;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsIdentity;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One node that requires certificates, and callers that are odd, slow or not allowed. */
@Tag("full")
@Timeout(120)
class SecureNodeTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String PING = "*1\r\n$4\r\nPING\r\n";

  private static final Queue<AuditEvent> AUDITED = new ConcurrentLinkedQueue<>();

  @TempDir static Path temporary;
  private static Keys keys;
  private static Keys foreign;
  private static ServerTls tls;
  private static RunningNode node;
  private static HttpFront http;
  private static String address;

  @BeforeAll
  static void start() throws Exception {
    keys = Keys.make(temporary.resolve("tls"));
    foreign = Keys.make(temporary.resolve("foreign"));
    tls = keys.ofNode();
    List<Member> members = RunningNode.members(1);
    address = members.getFirst().address();
    NodeSettings settings =
        RunningNode.formatted(temporary.resolve("data"), 1, members, 1)
            .withKeys(keys.cluster())
            .withTls(tls)
            .withAudit(AUDITED::add);
    node = RunningNode.start(settings);
    http =
        HttpFront.open(
            new HttpSettings(new HttpPort(HttpPort.Rule.FIXED, 0), List.of(), false),
            new ServedNode(
                settings, RunningNode.CLUSTER, node.node.meters(), node.node.logins(), List::of));
    try (var client = NodeDialer.of(keys.ofClient()).client(address).timeout(TIMEOUT).build()) {
      client.put("secret", "marked");
    }
  }

  @AfterAll
  static void stop() throws Exception {
    NodeConnector.configure(_ -> NodeDialer.PLAIN); // commands in this process have chosen TLS
    http.close();
    node.close();
  }

  /** All that comes back after a request and the end of the output. */
  private static String exchange(Socket socket, String request) throws IOException {
    try (socket) {
      socket.getOutputStream().write(request.getBytes(ISO_8859_1));
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }
  }

  private static String exchange(NodeDialer dialer, String request) throws IOException {
    return exchange(dialer.socket(address, TIMEOUT), request);
  }

  private static String get(NodeDialer dialer, String path) throws IOException {
    Socket socket = dialer.socket("127.0.0.1:" + http.port(), TIMEOUT);
    return exchange(socket, "GET " + path + " HTTP/1.0\r\n\r\n");
  }

  private static void assertHas(String words, String text) {
    assertTrue(text.contains(words), text);
  }

  private static void assertServes() throws IOException {
    assertEquals("+PONG\r\n", exchange(NodeDialer.of(keys.ofClient()), PING));
  }

  @Test
  void everyProtocolNeedsACertificateOrTheClusterKey() throws IOException {
    for (NodeDialer allowed : List.of(NodeDialer.of(keys.ofClient()), NodeDialer.of(tls))) {
      assertHas("marked", exchange(allowed, "GET secret\r\n"));
      assertHas("marked", get(allowed, "/v1/kv/secret"));
      assertHas("apexkv_tls_expiry", get(allowed, "/metrics"));
    }
    for (NodeDialer refused : List.of(NodeDialer.PLAIN, NodeDialer.of(keys.showing(null)))) {
      assertHas("this node requires", exchange(refused, "GET secret\r\n"));
      assertHas("this node requires", exchange(refused, PING));
      try (var binary = refused.connection(address, TIMEOUT)) {
        assertHas("REFUSED", assertThrows(IOException.class, binary::describe).toString());
      }
      for (String path :
          List.of(
              "/v1/kv/secret",
              "/v1/watch/secret",
              "/metrics",
              "/",
              "/health/live/../../v1/kv/secret")) {
        assertHas(" 403 ", get(refused, path));
      }
      assertHas(" 200 ", get(refused, "/health/live"));
    }
  }

  @Test
  void aWrongCertificateEndsTheHandshake() throws IOException {
    byte[] otherKey = foreign.cluster().derive("apexkv tls").getFirst();
    TlsIdentity own = keys.identity("client");
    for (TlsIdentity wrong :
        List.of(
            foreign.identity("client"),
            keys.identity("node"),
            keys.clientUntil(Instant.now().minusSeconds(60)),
            ClusterKeyCertificate.of(otherKey),
            new TlsIdentity(foreign.identity("client").key(), own.chain()))) {
      NodeDialer dialer = NodeDialer.of(keys.showing(wrong));
      assertHas("alert", assertThrows(SSLException.class, () -> exchange(dialer, PING)).toString());
      assertThrows(IOException.class, () -> get(dialer, "/v1/kv/secret"));
    }
    assertServes();
  }

  @Test
  void onlyTheClusterKeyMakesAServer() throws IOException {
    assertHas("requires TLS of servers", exchange(NodeDialer.PLAIN, "\0"));
    assertHas("must prove the cluster key", exchange(NodeDialer.of(keys.ofClient()), "\0"));
    assertEquals("", exchange(NodeDialer.of(tls), "\0"));
    ClusterKeys other = ClusterKeys.parse(ClusterKeys.generate());
    NodeDialer stranger = NodeDialer.of(ClusterKeyFile.identity(other));
    assertThrows(SSLException.class, () -> exchange(stranger, "\0"));
  }

  @Test
  void aResumedSessionOutlivesNeitherItsCertificateNorItsAuthority() throws Exception {
    NodeDialer brief = NodeDialer.of(keys.showing(keys.clientUntil(Instant.now().plusSeconds(6))));
    assertEquals("+PONG\r\n", exchange(brief, PING));
    Thread.sleep(6_100);
    assertHas("has expired", exchange(brief, PING));

    NodeDialer former = NodeDialer.of(keys.ofClient());
    assertEquals("+PONG\r\n", exchange(former, PING));
    tls.renew(new NodeCertificate(keys.identity("node"), foreign.identity("ca").chain()));
    try {
      assertThrows(SSLException.class, () -> exchange(former, PING));
    } finally {
      tls.renew(new NodeCertificate(keys.identity("node"), keys.identity("ca").chain()));
    }
  }

  @Test
  void olderVersionsOfTlsAreRefused() throws Exception {
    SSLContext context = keys.ofClient();
    try (SSLSocket socket = secure(context, out -> out)) {
      socket.setEnabledProtocols(new String[] {"TLSv1.2"});
      assertHas(
          "protocol_version", assertThrows(SSLException.class, socket::startHandshake).toString());
    }
  }

  /** TLS whose records pass a filter on their way out. */
  private static SSLSocket secure(SSLContext context, UnaryOperator<OutputStream> filter)
      throws IOException {
    int port = Address.parse(address).port();
    Socket plain =
        new Socket(InetAddress.getLoopbackAddress(), port) {
          @Override
          public OutputStream getOutputStream() throws IOException {
            return filter.apply(super.getOutputStream());
          }
        };
    plain.setTcpNoDelay(true);
    plain.setSoTimeout((int) TIMEOUT.toMillis());
    return (SSLSocket) context.getSocketFactory().createSocket(plain, "127.0.0.1", port, true);
  }

  @Test
  void recordsMayComeByteByByte() throws IOException {
    String value = "v".repeat(40_000);
    SSLSocket socket = secure(keys.ofClient(), FilterOutputStream::new);
    String set = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$40000\r\n" + value + "\r\n";
    assertEquals("+OK\r\n+PONG\r\n", exchange(socket, set + PING));
    assertHas(value, exchange(NodeDialer.of(keys.ofClient()), "GET k\r\n"));
  }

  @Test
  void aCallerMayAskForNewKeysBetweenRequests() throws IOException {
    SSLSocket socket = secure(keys.ofClient(), out -> out);
    for (int i = 0; i < 200; i++) {
      socket.startHandshake(); // after the first one: KeyUpdate
      socket.getOutputStream().write(PING.getBytes(ISO_8859_1));
    }
    assertEquals("+PONG\r\n".repeat(200), exchange(socket, ""));
  }

  @Test
  void aPipelineThatIsReadLateLosesNothing() throws IOException {
    String value = "0123456789".repeat(100_000);
    String set = "*3\r\n$3\r\nSET\r\n$1\r\nb\r\n$1000000\r\n" + value + "\r\n";
    String get = "*2\r\n$3\r\nGET\r\n$1\r\nb\r\n";
    String got = exchange(NodeDialer.of(keys.ofClient()), (set + get + get + get).repeat(8));
    String expected = ("+OK\r\n" + ("$1000000\r\n" + value + "\r\n").repeat(3)).repeat(8);
    assertTrue(expected.equals(got), () -> got.length() + " bytes of " + expected.length());
  }

  private static byte[] clientHello() throws IOException {
    SSLEngine engine = keys.ofClient().createSSLEngine();
    engine.setUseClientMode(true);
    ByteBuffer record = ByteBuffer.allocate(40_000);
    engine.wrap(ByteBuffer.allocate(0), record);
    return Arrays.copyOf(record.array(), record.position());
  }

  @Test
  void callersThatStallAreClosedAndHoldNobodyUp() throws IOException {
    byte[] hello = clientHello();
    List<Socket> stalled = new ArrayList<>();
    try {
      for (int i = 0; i < 600; i++) { // more than may be under way
        Socket socket = NodeDialer.PLAIN.socket(address, TIMEOUT);
        stalled.add(socket);
        socket.getOutputStream().write(hello, 0, i < 20 ? hello.length : 9);
      }
      stalled.add(NodeDialer.PLAIN.socket(address, TIMEOUT));
      stalled.add(NodeDialer.of(keys.showing(null)).socket(address, TIMEOUT));
      Socket idle = NodeDialer.of(keys.ofClient()).socket(address, TIMEOUT);
      assertServes();
      for (Socket socket : stalled) {
        socket.getInputStream().readAllBytes(); // it throws if the node does not close it
      }
      assertEquals("+PONG\r\n", exchange(idle, PING));
    } finally {
      for (Socket socket : stalled) {
        socket.close();
      }
    }
  }

  @Test
  void aFloodOfHandshakesDoesNotEndAnotherCallersHandshake() throws IOException {
    byte[] hello = clientHello();
    List<Socket> sockets = new ArrayList<>();
    try {
      Socket other = new Socket();
      sockets.add(other);
      other.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.2"), 0));
      other.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), Address.parse(address).port()));
      other.getOutputStream().write(hello, 0, 9);
      for (int i = 0; i < 600; i++) { // more than may be under way
        sockets.add(NodeDialer.PLAIN.socket(address, TIMEOUT));
        sockets.getLast().getOutputStream().write(hello, 0, 9);
      }
      assertServes();
      other.getOutputStream().write(hello, 9, hello.length - 9);
      assertEquals(ServerTls.FIRST_BYTE, other.getInputStream().read());
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  @Test
  void theAuditHearsOfLoginsRefusalsAndAdministration() throws IOException {
    NodeDialer client = NodeDialer.of(keys.ofClient());
    AUDITED.clear();
    exchange(client, "FLUSHALL\r\nSET secret marked\r\n");
    exchange(client, "APEXKV CHECKPOINT never\r\n");
    exchange(
        client,
        frame(ClientCommand.SCRUB, 1, 0)
            + frame(ClientCommand.CHANGE_MAP, 2, 3)
            + frame(ClientCommand.SAVE_SNAPSHOT, 3, 16));
    get(client, "/v1/kv/secret");
    get(NodeDialer.PLAIN, "/v1/kv/secret");
    exchange(NodeDialer.of(keys.showing(null)), PING);
    exchange(client, "\0");

    String heard =
        AUDITED.stream()
            .map(
                one ->
                    String.join(
                        "|",
                        one.kind() + " " + one.entryPoint(),
                        one.caller().name(),
                        one.what(),
                        one.outcome()))
            .collect(Collectors.joining("\n"));
    for (String expected :
        List.of(
            "LOGIN CLIENT|CN=client||",
            "ADMIN CLIENT|CN=client|FLUSHALL|asked",
            "ADMIN CLIENT|CN=client|APEXKV CHECKPOINT|asked",
            "ADMIN CLIENT|CN=client|SCRUB|ok",
            "ADMIN CLIENT|CN=client|CHANGE_MAP malformed|MALFORMED: ",
            "BACKUP CLIENT|CN=client||",
            "LOGIN HTTP|CN=client||",
            "REFUSAL HTTP||this node requires TLS|",
            "REFUSAL CLIENT||this node requires a client certificate|",
            "REFUSAL SERVER|CN=client|a server must prove")) {
      assertHas(expected, heard);
    }
    assertFalse(heard.contains("marked") || heard.contains("secret"), heard);
  }

  private static String frame(int command, int sequence, int payloadBytes) {
    return new String(RawSocketClient.frame(command, sequence, new byte[payloadBytes]), ISO_8859_1);
  }

  @Test
  void damagedHandshakesGetNothingAndStopNobody() throws IOException {
    byte[] hello = clientHello();
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 300; i++) {
      byte[] damaged = Arrays.copyOf(hello, hello.length + random.nextInt(-20, 20));
      for (int flips = random.nextInt(1, 4); flips > 0; flips--) {
        damaged[random.nextInt(1, Math.min(damaged.length, 1 << random.nextInt(3, 11)))] ^=
            (byte) random.nextInt(1, 256);
      }
      String got = exchange(NodeDialer.PLAIN, new String(damaged, ISO_8859_1) + "GET secret\r\n");
      assertFalse(got.contains("marked"));
    }
    assertServes();
  }

  @Test
  void aCommandSaysWhatItLacks() {
    String authority = "--cacert=" + keys.folder().certificate("ca");
    String certificate = "--cert=" + keys.folder().certificate("client");
    String key = "--key=" + keys.folder().key("client");
    apex("cli", address, authority, certificate, key, "GET", "secret").ended(0).printed("marked");
    apex("cli", address, "GET", "secret").ended(3).said("requires TLS. Give --cacert");
    apex("status", address, authority).ended(1).said("requires a client certificate");
    apex("status", address, "--tls").ended(1).said("Check that --cacert");
    apex("status", address.replace("127.0.0.1", "localhost"), authority, certificate, key)
        .ended(1)
        .said("Dial a host that is in the node's certificate");
    apex("server", "list", "--servers", address, authority, certificate, key).ended(0);
  }

  @Test
  void theNodeListsItsOwnCertificatesAndThoseOfItsClients() {
    var listed = new AdminClient(NodeDialer.of(keys.ofClient()), address, TIMEOUT).certificates();
    assertEquals(
        List.of("client", "server", "server_ca"),
        listed.stream().map(each -> each.kind().label()).distinct().sorted().toList());
  }
}

package io.apexkv.cli.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import io.apexkv.cli.tls.CertFolder;
import io.apexkv.cli.users.UserClient;
import io.apexkv.console.text.JsonLine;
import io.apexkv.etcd.EtcdEndpoint;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.apexkv.kernel.users.EtcdNames;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.server.access.Secrets;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.CallOptions;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.core.JsonParser;

/** The JSON gateway, as curl and Patroni use it. */
@Tag("full")
@Timeout(300)
class GatewayTest {

  /** Each line has a path and a body. YQ== is "a", and Yg== is "b". */
  private static final String SCRIPT =
      """
      kv/range {'key':'YQ=='}
      lease/grant {'TTL':600,'ID':'7'}
      lease/grant {'TTL':600,'ID':7}
      kv/put {'key':'YQ==','value':'+/8=','lease':'7','retry':{'unknown':[null]}}
      kv/put {'key':'Yg==','lease':8}
      kv/put {'key':'Yg==','value':null,'prevKv':true}
      kv/put {}
      kv/range {'key':'AA==','range_end':'AA==','limit':1,'sort_order':'DESCEND'}
      kv/range {'key':'YQ==','revision':99}
      kv/txn {'compare':[{'key':'YQ==','target':'LEASE','lease':7}]}
      kv/txn {'compare':[{'key':'YQ==','target':'LEASE','lease':8}]}
      kv/txn {'compare':[{'key':'YQ==','target':1}],'failure':[{'request_range':{'key':'YQ=='}}]}
      lease/keepalive {'ID':7}
      lease/keepalive {'ID':8}
      lease/timetolive {'ID':8}
      lease/leases {}
      lock/lock {'name':'YQ==','lease':7}
      lock/unlock {'key':'YS83'}
      election/leader {'name':'Yg=='}
      election/campaign {'name':'Yg==','lease':7,'value':'YQ=='}
      election/leader {'name':'Yg=='}
      kv/deleterange {'key':'Yg==','prev_kv':true}
      kv/lease/revoke {'ID':7}
      kv/compaction {'revision':2}
      kv/range {'key':'YQ==','revision':1}
      """;

  @TempDir static Path directory;
  private static NodeWithEndpoint own;
  private static String url;

  private HttpClient http = HttpClient.newHttpClient();

  @BeforeAll
  static void start() throws Exception {
    own = new NodeWithEndpoint(directory, "--gateway-port=0");
    url = own.endpoint.gatewayUrl().orElseThrow();
  }

  @AfterAll
  static void stop() throws Exception {
    own.close();
  }

  @AfterEach
  void hangUp() {
    http.shutdownNow();
  }

  @Test
  void theAnswersAreThoseOfEtcd() throws Exception {
    assumeTrue(RealEtcd.isInstalled(), "there is no etcd on the PATH");
    try (RealEtcd etcd = new RealEtcd(directory);
        ClusterLink link = ClusterLink.await(List.of(own.address), "fresh");
        EtcdEndpoint fresh =
            new EtcdEndpoint(
                link,
                CommandLine.populateCommand(new EtcdCommand(), "--port=0", "--gateway-port=0")
                    .settings())) {
      assertIterableEquals(transcript(etcd.url), transcript(fresh.gatewayUrl().orElseThrow()));
    }
  }

  private List<String> transcript(String at) throws Exception {
    StringBuilder all = new StringBuilder(send(request(at + "/health")));
    for (String line : SCRIPT.lines().toList()) {
      String[] words = line.split(" ", 2);
      all.append('\n').append(line).append(" -> ").append(postWithTrailers(at, words[0], words[1]));
    }
    String watch =
        "{'create_request':{'key':'YQ==','start_revision':3,'watch_id':5,'prev_kv':true}}";
    try (Stream<String> lines = lines(at, watch)) {
      lines.limit(2).forEach(line -> all.append('\n').append(line));
    }
    return all.toString()
        .replace(",'reason':''", "") // etcd 3.4 has none
        .replaceAll("'(cluster_id|member_id|raft_term)':'\\d+'", "$1")
        .lines()
        .toList();
  }

  @Test
  void anIntegerMayHaveAFractionOfZeroOrAnExponent() throws Exception {
    for (String ttl : List.of("30.0", "3e1", "3.0E+01", "300e-1", "'30.0'", "'3e1'")) {
      assertHas("'TTL':'30'", post(url, "lease/grant", "{'TTL':" + ttl + "}"));
    }
    assertHas(
        "'ID':'9007199254740993'", post(url, "lease/grant", "{'TTL':30,'ID':9007199254740993.0}"));
    assertHas("200 ", post(url, "kv/range", "{'key':'YQ==','sort_order':2.0,'limit':-0.0}"));
  }

  @Test
  void aTokenMayBeGrpcMetadata() throws Exception {
    try (ClusterLink link = ClusterLink.await(List.of(own.address), "guarded");
        EtcdEndpoint guarded =
            new EtcdEndpoint(
                link, CommandLine.populateCommand(new EtcdCommand(), "--port=0").settings());
        RawEtcd grpc = new RawEtcd(guarded.url())) {
      var health =
          ClientCalls.blockingServerStreamingCall(
              grpc.channel,
              ProtocolExtensions.HEALTH_WATCH,
              CallOptions.DEFAULT,
              StringValue.of(""));
      assertEquals(1, health.next().getValue());
      String at = guarded.url();
      String root = "{'name':'root','password':'pw'}";
      post(at, "auth/user/add", root);
      post(at, "auth/user/grant", "{'user':'root','role':'root'}");
      // As 0.3.0 has stored it. 'auth enable' would ask to restrict the other tests' user first.
      RoleRow enabled = new RoleRow(EtcdNames.authEnabled(link.keyspace()), List.of());
      new UserClient(List.of(own.address)).change(table -> table.with(enabled));
      while (!post(at, "auth/status", "{}").contains("'enabled':true")) {
        Thread.sleep(ClusterLink.POLL_INTERVAL);
      }
      String token = post(at, "auth/authenticate", root).replaceFirst(".*'token':'(.*)'}", "$1");

      String key = "{'key':'YQ=='}";
      assertHas("user name is empty", post(at, "kv/put", key));
      for (String header : List.of("Grpc-Metadata-Token", "grpc-metadata-authorization")) {
        assertHas("200 ", send(posting(at, "kv/put", key).header(header, token)));
      }
      var both = posting(at, "kv/put", key).header("Grpc-Metadata-Token", token);
      assertHas("200 ", send(both.header("Authorization", "Basic eDp5")));

      guarded.services().stop();
      assertEquals("UNAVAILABLE: etcdserver: server stopped", RawEtcd.statusOf(health::next));
    }
  }

  @Test
  void probesAndMaintenanceHaveTheFieldsOfEtcd37() throws Exception {
    assertEquals("200 {'health':'true','reason':''}", send(request(url + "/health")));
    assertEquals("200 [+]serializable_read ok\nok", send(request(url + "/livez?verbose")));
    assertEquals(
        "200 [+]linearizable_read ok\n[+]serializable_read ok\nok",
        send(request(url + "/readyz?verbose&exclude=non_learner&exclude=data_corruption")));
    for (String path :
        List.of("/livez/serializable_read", "/readyz/non_learner", "/readyz/data_corruption")) {
      assertEquals("200 ok", send(request(url + path)));
    }
    assertHas("404 ", send(request(url + "/livez/linearizable_read")));

    assertHas("'storageVersion':'3.7.0','downgradeInfo':{}", post(url, "maintenance/status", "{}"));
    post(url, "kv/put", "{'key':'aA=='}");
    assertHas("'hash':", post(url, "maintenance/hash", "{}"));
    assertHas("'hash_revision':", post(url, "maintenance/hashkv", "{}"));
    try (RawEtcd grpc = new RawEtcd(own.endpoint.url())) {
      var statuses = grpc.call(ProtocolExtensions.HEALTH_LIST, Empty.getDefaultInstance());
      assertEquals("0a0412020801", HexFormat.of().formatHex(statuses.toByteArray()));
    }
  }

  @Test
  void aWatchStreamsUntilTheEndpointStops() throws Exception {
    Iterator<String> lines;
    try (EtcdEndpoint other = own.anotherEndpoint("--gateway-port=0")) {
      lines =
          lines(other.gatewayUrl().orElseThrow(), "{'create_request':{'key':'dw=='}}").iterator();
      assertHas("'created':true", lines.next());
      String value = "AAAA".repeat(400_000); // three of these fill the socket
      for (int i = 0; i < 3; i++) {
        assertHas("200 ", post(url, "kv/put", "{'key':'dw==','value':'" + value + "'}"));
      }
      for (int events = 0; events < 3; ) {
        events += lines.next().split("'value':'AAAA", -1).length - 1;
      }
    }
    assertHas("{'error':{'grpc_code':14,'http_code':503,", lines.next());
    assertFalse(lines.hasNext());
  }

  @Test
  void aCallerThatLeavesGivesUpItsPlaceForALock() throws Exception {
    post(url, "lease/grant", "{'TTL':600,'ID':1}");
    post(url, "lease/grant", "{'TTL':600,'ID':2}");
    assertHas("200 ", post(url, "lock/lock", "{'name':'bA==','lease':1}"));
    var waiting =
        http.sendAsync(
            posting(url, "lock/lock", "{'name':'bA==','lease':2}").build(),
            HttpResponse.BodyHandlers.discarding());
    try (RawEtcd grpc = new RawEtcd(own.endpoint.url())) {
      RawEtcd.eventually(() -> grpc.count("l/") == 2);
      assertTrue(waiting.cancel(true));
      RawEtcd.eventually(() -> grpc.count("l/") == 1);
    }
  }

  @Test
  void membersHaveUrlsOfGateways() throws Exception {
    assertEquals(
        "200 {'etcdserver':'3.7.1','etcdcluster':'3.7.0','storage':'3.7.0'}",
        send(request(url + "/version")));
    assertHas("'clientURLs':['" + url + "']", post(url, "cluster/member/list", ""));
    try (EtcdEndpoint other =
        own.anotherEndpoint(
            "--gateway-port=0",
            "--advertise=" + own.endpoint.url(),
            "--gateway-advertise=" + url)) {
      assertHas(
          "'clientURLs':['" + url + "']",
          post(other.gatewayUrl().orElseThrow(), "cluster/member/list", "{}"));
    }
  }

  @Test
  void badRequestsAreRefusedAndChangeNothing() throws Exception {
    String put = "{'key':'eA=='}";
    for (String body :
        List.of(
            "{",
            "[]",
            put + put,
            "{'key':'no base64'}",
            "{'key':1234}",
            "{'key':1.0}",
            "{'key':'eA==','lease':0.5}",
            "{'key':'eA==','lease':1e19}",
            "{'key':'eA==','lease':'1e999999999'}")) {
      assertHas("400 {'error':'apexkv: invalid JSON", post(url, "kv/put", body));
    }
    assertHas(
        "400 ",
        post(
            url,
            "kv/txn",
            "{'compare':[{'key':'eA==','target':'MODE'}],'success':[{'request_put':"
                + put
                + "}]}"));
    assertHas("400 ", post(url, "kv/txn", "{'success':[{'request_txn':".repeat(9000)));
    assertHas("too large", post(url, "kv/txn", "{'compare':[" + "{},".repeat(99_000) + "{}]}"));
    assertHas("too large", post(url, "kv/put", put + " ".repeat(4 << 20)));
    assertHas("403 ", send(posting(url, "kv/put", put).header("Origin", url)));
    assertHas("405 ", send(request(url + "/v3/kv/put")));
    assertHas("404 ", post(url, "kv/set", put));
    assertHas("501 ", post(url, "maintenance/downgrade", "{}"));
    assertTrue(post(url, "kv/range", put).matches("200 \\{'header':[^}]*}}"));
  }

  @Test
  void aCertificateIsRequiredAndNamesTheUser() throws Exception {
    CertFolder certs = new CertFolder(directory.resolve("tls"));
    certs.issueNode(List.of("127.0.0.1"), 30);
    certs.issueClient("reader", 30);
    new UserClient(List.of(own.address))
        .change(
            users ->
                users
                    .with(
                        new RoleRow(
                            "reader", List.of(new Grant(Permission.READ, own.link.keyspace(), ""))))
                    .with(
                        users
                            .newUser("reader")
                            .withRoles(List.of("reader"))
                            .withSecrets(List.of(Secrets.ofCertificate("reader")))));
    RawEtcd.eventually(() -> own.link.leaderStatus().users().userNamed("reader") != null);
    try (EtcdEndpoint secure =
        own.anotherEndpoint(
            "--gateway-port=0",
            "--tls-cert=" + certs.certificate("node"),
            "--tls-key=" + certs.key("node"),
            "--tls-client-ca=" + certs.certificate("ca"))) {
      String at = secure.gatewayUrl().orElseThrow();
      SslContextBuilder tls =
          SslContextBuilder.forClient().trustManager(certs.certificate("ca").toFile());
      use(tls);
      assertThrows(IOException.class, () -> send(request(at + "/version")));

      use(tls.keyManager(certs.certificate("reader").toFile(), certs.key("reader").toFile()));
      assertHas("200 ", post(at, "kv/range", "{'key':'eA=='}"));
      assertHas(
          "403 {'error':'etcdserver: permission denied'", post(at, "kv/put", "{'key':'eA=='}"));

      for (HttpClient.Version version : HttpClient.Version.values()) {
        var read = posting(secure.url(), "kv/range", "{'key':'eA=='}").version(version);
        var response = http.send(read.build(), HttpResponse.BodyHandlers.discarding());
        assertEquals(List.of(200, version), List.of(response.statusCode(), response.version()));
        assertHas("403 ", send(posting(secure.url(), "kv/put", "{'key':'eA=='}").version(version)));
        assertHas("3.7.1", send(request(secure.url() + "/version").version(version)));
      }
    }
  }

  /** etcd's errors have trailers, which {@link HttpClient} can't read. */
  private static String postWithTrailers(String at, String path, String body) throws IOException {
    var connection = (HttpURLConnection) URI.create(at + "/v3/" + path).toURL().openConnection();
    connection.setDoOutput(true);
    connection.getOutputStream().write(body.replace('\'', '"').getBytes(UTF_8));
    int status = connection.getResponseCode();
    try (InputStream in =
        status == 200 ? connection.getInputStream() : connection.getErrorStream()) {
      return status + " " + new String(in.readAllBytes(), UTF_8).strip().replace('"', '\'');
    }
  }

  private void use(SslContextBuilder tls) throws IOException {
    http.shutdownNow();
    http = HttpClient.newBuilder().sslContext(((JdkSslContext) tls.build()).context()).build();
  }

  private static HttpRequest.Builder request(String target) {
    return HttpRequest.newBuilder(URI.create(target)).version(HttpClient.Version.HTTP_1_1);
  }

  private static HttpRequest.Builder posting(String at, String path, String body) {
    return request(at + "/v3/" + path)
        .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
  }

  private String post(String at, String path, String body) throws Exception {
    return send(posting(at, path, body));
  }

  /** The status and the body, with single quotes. */
  private String send(HttpRequest.Builder request) throws Exception {
    HttpResponse<String> answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    return answer.statusCode() + " " + answer.body().strip().replace('"', '\'');
  }

  private Stream<String> lines(String at, String watch) throws Exception {
    return http.send(posting(at, "watch", watch).build(), HttpResponse.BodyHandlers.ofLines())
        .body()
        .map(line -> line.replace('"', '\''));
  }

  private static void assertHas(String part, String answer) {
    assertTrue(answer.contains(part), answer);
  }

  @Test
  void aTxnRunsUpToItsDepthLimitAndNamesItBeyond() throws Exception {
    String put = "{'request_put':{'key':'ZA==','prev_kv':true}}";
    String txn = "{'compare':[{'key':'ZA==','range_end':'ZQ==','result':'LESS','version':99}],";
    try (RawEtcd grpc = new RawEtcd(own.endpoint.url())) {
      var bytes =
          KVGrpc.getTxnMethod().toBuilder(
                  KVGrpc.getTxnMethod().getRequestMarshaller(),
                  ProtoUtils.marshaller(Empty.getDefaultInstance()))
              .build();
      String json = txn + "'success':[" + put + "]}";
      TxnRequest.Builder message = TxnRequest.newBuilder();
      message.addSuccessBuilder().getRequestPutBuilder().setKey(RawEtcd.bytes("d"));
      for (int depth = 1; depth <= 200; depth++) {
        TxnRequest request = message.build();
        if (depth == 63) {
          assertHas("'response_put':", post(url, "kv/txn", json));
          assertEquals("OK", RawEtcd.statusOf(() -> grpc.call(bytes, request)));
        } else if (List.of(64, 65, 200).contains(depth)) {
          assertTrue(post(url, "kv/txn", json).matches("400 .*at most 63 deep.*"));
          String status = RawEtcd.statusOf(() -> grpc.call(bytes, request));
          assertTrue(status.matches("INVALID_ARGUMENT: .*at most 63 deep.*"), status);
        }
        json = txn + "'success':[{'request_txn':" + json + "}]}";
        message.clear().addSuccessBuilder().setRequestTxn(request);
      }
    }
    String twoKinds = "{'request_range':{'key':'ZA=='},'request_put':{'key':'ZA=='}}";
    assertHas("400 ", post(url, "kv/txn", "{'success':[" + twoKinds + "]}"));
    assertHas("400 ", post(url, "kv/txn", "{'success':[null]}"));
  }

  /** OpenStack's etcd3gw parses each chunk as one message. */
  @Test
  void eachMessageOfAWatchIsOneChunk() throws Exception {
    try (EtcdEndpoint small = own.anotherEndpoint("--call-memory=8m");
        RawEtcd grpc = new RawEtcd(small.url());
        Socket socket =
            new Socket(InetAddress.getLoopbackAddress(), URI.create(small.url()).getPort())) {
      String watch = "{'create_request':{'key':'Yy8=','range_end':'YzA=','prev_kv':true}}";
      String request = "POST /v3/watch HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s";
      socket
          .getOutputStream()
          .write(request.formatted(watch.length(), watch.replace('\'', '"')).getBytes(UTF_8));
      BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      in.lines().takeWhile(header -> !header.isEmpty()).forEach(_ -> {});
      assertEquals(0, eventsOfChunk(in));
      for (int bytes : List.of(1, 5000, 700_000, 700_001, 700_002, 700_003)) {
        grpc.put("c/" + bytes, "v".repeat(bytes));
        assertEquals(1, eventsOfChunk(in));
      }
      grpc.delete("c/", false); // this revision is streamed
      assertEquals(6, eventsOfChunk(in));
      grpc.put("c/last", "");
      assertEquals(1, eventsOfChunk(in));
    }
  }

  private static int eventsOfChunk(BufferedReader in) throws IOException {
    int bytes = Integer.parseInt(in.readLine(), 16);
    String line = in.readLine();
    assertEquals(bytes, line.length() + 1);
    assertEquals("", in.readLine());
    try (JsonParser json = JsonLine.parser(line)) {
      json.nextToken();
      json.skipChildren();
    }
    return line.split("\"kv\":", -1).length - 1;
  }
}

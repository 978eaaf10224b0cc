package io.apexkv.cli.asetcd;

import static io.apexkv.cli.asetcd.TlsTools.BOTH;
import static io.apexkv.cli.asetcd.TlsTools.CA;
import static io.apexkv.cli.asetcd.TlsTools.isOk;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.node.RunningNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member's client and metrics ports, as curl and openssl see them. With -Dapex.control=etcd, the
 * same tests run on etcd 3.7.
 */
@Tag("full")
@Tag("long")
@Timeout(300)
class ClientSettingsTest {
  private static final String FILES = " --cert-file server.crt --key-file server.key ";
  private static final String RANGE = "/v3/kv/range -d {\"key\":\"aw==\"} ";

  private final String client = address();
  private final String metrics = address();
  private TlsTools tools;
  private @Nullable Process member;

  ClientSettingsTest() throws IOException {}

  private static String address() throws IOException {
    return RunningNode.members(1).getFirst().address();
  }

  @BeforeEach
  void makeCertificates(@TempDir Path directory) throws Exception {
    tools = new TlsTools(directory);
    tools.issue("ca", "ca", CA);
    tools.issue("server", "ca", BOTH, "subjectAltName=IP:127.0.0.1,DNS:etcd_1,DNS:localhost");
  }

  @AfterEach
  void stop() throws InterruptedException {
    if (member != null) {
      member.destroyForcibly().waitFor();
    }
  }

  /** The peer URL has port 0, as under envtest. */
  private void start(String flags, String probe) throws Exception {
    String peer = "http://" + address();
    member =
        tools.start(
            "a",
            "--listen-peer-urls http://127.0.0.1:0 --initial-advertise-peer-urls %s %s"
                    .formatted(peer, flags)
                + " --advertise-client-urls http://127.0.0.1:0");
    tools.await(member, "a", probe);
  }

  private static String as(String name, String address) {
    return "--cacert ca.crt --cert %s.crt --key %<s.key https://%s/health".formatted(name, address);
  }

  private boolean serves(String request) throws Exception {
    return isOk(tools.curl(request));
  }

  @Test
  void certificatesAreAcceptedAsByEtcd() throws Exception {
    tools.openssl("genrsa -out recipe.key 2048");
    tools.issue("recipe", "ca", BOTH, "keyUsage=keyEncipherment,dataEncipherment");
    tools.issue("version1", "ca");
    tools.issue("netscape", "ca", "nsCertType=server");
    tools.issue("anyUsage", "ca", "extendedKeyUsage=critical,anyExtendedKeyUsage");
    tools.issue("serverOnly", "ca", "extendedKeyUsage=serverAuth");
    tools.issue("unknownExtension", "ca", "1.2.3.4=critical,ASN1:NULL");
    tools.issueWith("-days 0", "expired", "expired", "ca", BOTH);
    tools.issueWith("-days 2", "subjectOfCa", "ca", "ca", BOTH, "subjectAltName=DNS:a_b");
    tools.openssl("genpkey -algorithm ed25519 -out edwards.key");
    tools.issue("edwards", "ca", BOTH);

    tools.issue("middle", "ca", CA);
    tools.issue("unchained", "middle", BOTH);
    tools.issue("unordered", "middle", BOTH);
    tools.append("unordered.crt", "ca", "expired", "middle");
    tools.issue("ofLeaf", "server", BOTH);
    tools.append("ofLeaf.crt", "server");
    tools.issue("serverCa", "ca", CA, "extendedKeyUsage=serverAuth");
    tools.issue("ofServerCa", "serverCa", BOTH);
    tools.append("ofServerCa.crt", "serverCa");

    tools.issue("pinned", "pinned", "basicConstraints=CA:FALSE");
    tools.issue("ofPinned", "pinned", BOTH);
    tools.issueWith("-days 2", "foreign", "ca", "foreign", CA);
    tools.issue("ofForeign", "foreign", BOTH);
    tools.issue("oldCa", "oldCa");
    tools.issue("ofVersion1Ca", "oldCa", BOTH);
    Thread.sleep(1000); // the renewed CA starts after its leaf, and expires before it
    tools.issueWith("-days 1", "oldCa", "oldCa", "oldCa");
    tools.issueWith("-days 1", "forgedOldCa", "oldCa", "forgedOldCa");
    tools.issue("ofForgedOldCa", "forgedOldCa", BOTH);
    tools.append("ofForgedOldCa.crt", "forgedOldCa");
    tools.issueWith("-days 0", "expiredCa", "expiredCa", "expiredCa", CA);
    tools.issue("ofExpiredCa", "expiredCa", BOTH);
    tools.issueWith("-days 0", "renewed", "renewed", "renewed", CA);
    tools.issue("ofRenewedCa", "renewed", "authorityKeyIdentifier=keyid,issuer:always");
    tools.append("bundle", "renewed");
    tools.issue("renewed", "renewed", CA);
    tools.issue("flatCa", "flatCa", CA + ",pathlen:0", "nameConstraints=permitted;DNS:in.test");
    tools.issue("inside", "flatCa", "subjectAltName=DNS:a.in.test");
    tools.issue("outside", "flatCa", "subjectAltName=DNS:a.out.test");
    tools.issue("belowFlat", "flatCa", CA);
    tools.issue("tooDeep", "belowFlat", BOTH);
    tools.append("tooDeep.crt", "belowFlat");
    tools.append("bundle", "expiredCa", "ca", "pinned", "oldCa", "renewed", "flatCa");
    Thread.sleep(1000); // certificates of 0 days expire; newer OpenSSL refuses negative days

    start(
        "--listen-client-urls http://127.0.0.1:0,https://"
            + client
            + FILES
            + "--trusted-ca-file bundle",
        as("server", client));
    String accepted =
        "recipe version1 netscape anyUsage subjectOfCa edwards unordered pinned ofVersion1Ca"
            + " ofRenewedCa inside";
    String refused =
        "serverOnly unknownExtension expired unchained ofLeaf ofServerCa ofPinned ofForeign"
            + " ofForgedOldCa ofExpiredCa outside tooDeep";
    Map<String, Boolean> expected = new TreeMap<>();
    Map<String, Boolean> actual = new TreeMap<>();
    for (String name : (accepted + " " + refused).split(" ", -1)) {
      expected.put(name, List.of(accepted.split(" ", -1)).contains(name));
      actual.put(name, serves(as(name, client)));
    }
    // Newer OpenSSL writes only version 3, in which a CA needs basic constraints.
    String oldCa = tools.run("openssl x509 -in oldCa.crt -noout -text").text();
    expected.put("ofVersion1Ca", oldCa.contains("Version: 1"));
    assertEquals(expected, actual);
    assertFalse(serves("--cacert ca.crt https://" + client + "/health"));
    assertTrue(serves("--connect-to ::" + client + " " + as("server", "etcd_1")));
  }

  @Test
  void restrictionsApplyToTheClientAndMetricsPorts() throws Exception {
    tools.issue("app", "ca", "subjectAltName=IP:127.0.0.1,DNS:*.apps.test");
    tools.issue("other", "ca", "subjectAltName=IP:127.0.0.1,DNS:apps.test");
    tools.revoke();
    start(
        """
        --listen-client-urls https://%s,unixs://tls.sock --listen-metrics-urls https://%s %s
        --trusted-ca-file ca.crt --client-crl-file ca.crl
        --client-cert-allowed-hostname a.apps.test,etcd_1
        --cipher-suites TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305,TLS_RSA_WITH_AES_256_GCM_SHA384,%s
        --tls-max-version TLS1.2
        """
            .formatted(client, metrics, FILES, "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"),
        as("server", client));
    assertTrue(serves("--unix-socket tls.sock " + as("app", "localhost")));
    for (String port : List.of(client, metrics)) {
      assertTrue(serves("--ciphers ECDHE-ECDSA-CHACHA20-POLY1305 " + as("app", port)));
      assertFalse(serves("--ciphers ECDHE-ECDSA-AES128-GCM-SHA256 " + as("app", port)));
      assertFalse(serves("--tlsv1.3 " + as("app", port)));
      assertFalse(serves(as("other", port)));
    }
    String hello = "openssl s_client -cert app.crt -key app.key -connect " + client;
    assertEquals(0, tools.run(hello + " -sess_out session").code());

    tools.revoke("app");
    assertFalse(serves(as("app", client)));
    assertFalse(serves(as("app", metrics)));
    assertTrue(serves(as("server", client)));
    if (!TlsTools.IS_CONTROL) { // openssl sees etcd's handshake succeed
      assertEquals(1, tools.run(hello + " -sess_in session").code(), "a resumed session");
    }
    Files.writeString(tools.file("ca.crl"), "");
    assertFalse(serves(as("server", client)), "without a list, nobody is admitted");
  }

  @Test
  void plainPortsCheckHostsAndOriginsAndSocketsSurviveAKill() throws Exception {
    String flags =
        "--listen-client-urls unix://%s,http://%s".formatted(tools.file("store.sock:0"), client)
            + " --host-whitelist localhost --cors https://app.test:8443 --max-request-bytes 4000"
            + FILES;
    String socket = "--unix-socket store.sock:0 http://localhost";
    start(flags, socket + RANGE);
    stop();
    start(flags, socket + RANGE);
    assertTrue(tools.curl("http://" + client + RANGE).startsWith("HTTP/1.1 421"));
    assertTrue(serves("-H Host:localhost:1 http://" + client + RANGE));
    String allowed = "(?is).*access-control-allow-origin: https://app.test:8443.*";
    assertTrue(tools.curl(socket + RANGE + "-H Origin:https://app.test:8443").matches(allowed));
    assertTrue(serves(socket + RANGE + "-X OPTIONS -H Origin:https://app.test:8443"));
    assertTrue(serves(socket + RANGE + "-X OPTIONS")); // HAProxy's default check
    assertFalse(tools.curl(socket + RANGE + "-H Origin:https://other.test").contains("Allow-Or"));
    String put = socket + "/v3/kv/put -d {\"key\":\"%s\",\"value\":\"%<s\"}";
    assertTrue(serves(put.formatted("a".repeat(2000))));
    assertTrue(tools.curl(put.formatted("a".repeat(4000))).contains("request is too large"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.1", "2"})
  void headAndExpectContinueWorkInBothProtocols(String version) throws Exception {
    String url = "--http" + version + " --cacert ca.crt https://" + client;
    start("--listen-client-urls https://" + client + FILES, url + RANGE);
    Map<String, Integer> statuses =
        Map.of(
            "/metrics", 200, "/health", 200, "/readyz", 200, "/v3/kv/range", 405, "/unknown", 404);
    for (String path : statuses.keySet()) {
      TlsTools.Result head = tools.run("curl -sS --noproxy * --max-time 20 --head " + url + path);
      assertEquals(0, head.code(), path + ": " + head.text());
      String statusLine = "HTTP/" + version + " " + statuses.get(path);
      assertTrue(head.text().startsWith(statusLine), path + ": " + head.text());
    }
    String response = tools.curl(url + RANGE + "-H Expect:100-continue");
    assertTrue(response.matches("(?s)HTTP/\\S+ 100.*HTTP/\\S+ 200.*revision.*"), response);
  }

  @Test
  void aCertificateWithoutACommonNameIsAnonymous() throws Exception {
    tools.issueWith("-days 2", "unnamed", "", "ca", BOTH);
    String url = "--cacert ca.crt --cert unnamed.crt --key unnamed.key https://" + client;
    start(
        "--listen-client-urls https://%s --client-cert-auth --trusted-ca-file ca.crt%s"
            .formatted(client, FILES),
        url + RANGE);
    String root = " -d {\"name\":\"root\",\"password\":\"pw\"}";
    assertTrue(serves(url + "/v3/auth/user/add" + root));
    assertTrue(serves(url + "/v3/auth/user/grant -d {\"user\":\"root\",\"role\":\"root\"}"));
    assertTrue(serves(url + "/v3/auth/enable -d {}"));

    for (String request : List.of(RANGE, "/v3/lease/grant -d {\"TTL\":60}")) {
      String refusal = tools.curl(url + request);
      assertTrue(refusal.matches("(?s)HTTP/\\S+ 400.*user name is empty.*"), refusal);
    }
    String login = tools.curl(url + "/v3/auth/authenticate" + root);
    String token = login.replaceFirst("(?s).*\"token\":\"([^\"]*)\".*", "$1");
    assertTrue(serves(url + RANGE + "-H Authorization:" + token));
  }

  @Test
  void aGeneratedCertificateIsKeptAndTheGatewayCanBeOff() throws Exception {
    String flags =
        "--listen-client-urls https://%s --auto-tls --tls-min-version TLS1.3".formatted(client)
            + " --enable-grpc-gateway=false";
    String url = " --cacert first.crt https://" + client;
    start(flags, "-k https://" + client + "/health");
    Files.copy(tools.file("a.etcd/fixtures/client/cert.pem"), tools.file("first.crt"));
    stop();
    start(flags, url + "/health");
    assertFalse(serves("--tls-max 1.2" + url + "/health"));
    assertTrue(tools.curl(url + RANGE).matches("(?s)HTTP/\\S+ 404.*"));
  }
}

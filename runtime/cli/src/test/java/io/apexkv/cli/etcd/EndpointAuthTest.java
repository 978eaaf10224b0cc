package io.apexkv.cli.etcd;

import static io.apexkv.cli.etcd.RawEtcd.eventually;
import static io.apexkv.cli.etcd.RawEtcd.range;
import static io.apexkv.cli.etcd.RawEtcd.statusOf;
import static io.apexkv.cli.etcd.RawEtcd.watching;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.etcd.EtcdEndpoint;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** etcd's users, roles and passwords. */
@Tag("full")
@Tag("long")
@Timeout(300)
class EndpointAuthTest {

  private static final String RUNBOOK =
      """
      --user app:pw put app/a 1
      auth enable
      user add root:top
      user add root --no-password
      user add app:pw
      user grant-role app app
      role add app
      role add app
      role grant-permission app readwrite app/ --prefix
      role grant-permission app read news/ --prefix
      user grant-role app app
      auth enable
      get app/a
      --user app:top get app/a
      --user app:pw put app/a 2
      --user app:pw get news/a
      --user app:pw put news/a 2
      --user app:pw user get app
      --user app:pw role get app
      --user app:pw user get root
      --user app:pw user grant-role app root
      --user app:pw auth disable
      --user root:top user list
      --user root:top role list
      --user root:top user grant-role app admin
      --user root:top user delete default
      --user root:top user delete root
      --user root:top user revoke-role root root
      --user root:top role revoke-permission app news/ --prefix
      --user app:pw get news/a
      --user root:top role delete app
      --user root:top user get app
      --user app:pw get app/a
      --user root:top user delete app
      --user root:top auth disable
      get app/a
      """;

  @TempDir Path directory;

  @Test
  void etcdctlPrintsTheSameAsWithEtcd() throws Exception {
    assumeTrue(RealEtcd.isInstalled(), "there is no etcd on the PATH");
    try (RealEtcd etcd = new RealEtcd(directory);
        NodeWithEndpoint own = NodeWithEndpoint.plain(directory)) {
      assertIterableEquals(transcript(etcd.url), transcript(own.endpoint.url()));
    }
  }

  private static List<String> transcript(String url) throws Exception {
    List<String> all = new ArrayList<>();
    for (String line : RUNBOOK.lines().toList()) {
      String command =
          "etcdctl --dial-timeout=60s --command-timeout=60s --endpoints=" + url + " " + line;
      Process process =
          new ProcessBuilder(command.split(" ", -1)).redirectErrorStream(true).start();
      var output =
          process.inputReader().lines().filter(each -> !each.startsWith("{\"level")).toList();
      all.add(line + ": " + output + ", exit code " + process.waitFor());
    }
    return all;
  }

  @Test
  void aTokenWorksAtEveryEndpointUntilThePasswordChanges() throws Exception {
    try (NodeWithEndpoint own = NodeWithEndpoint.plain(directory);
        EtcdEndpoint second = own.anotherEndpoint();
        RawEtcd other = new RawEtcd(second.url());
        RawWatches anonymous = other.watch(watching("a"))) {
      String root = "{'name':'root','password':'a b'}";
      post(own, 200, "auth/user/add", root);
      post(own, 200, "auth/user/grant", "{'user':'root','role':'root'}");
      post(own, 200, "auth/role/grant", "{'name':'root','perm':{'key':'YQ=='}}");
      post(own, 200, "auth/enable", "{}");
      assertEquals("PERMISSION_DENIED: etcdserver: permission denied", anonymous.error());
      assertTrue(post(own, 200, "auth/status", "{}").contains("\"enabled\":true"));
      post(own, 200, "cluster/member/list", "{}");
      post(own, 400, "auth/disable", "{}");

      Metadata header = new Metadata();
      header.put(
          Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
          post(own, 200, "auth/authenticate", root).replaceFirst(".*\"token\":\"([^\"]+).*", "$1"));
      Channel loggedIn =
          ClientInterceptors.intercept(
              other.channel, MetadataUtils.newAttachHeadersInterceptor(header));
      Runnable read = () -> KVGrpc.newBlockingStub(loggedIn).range(range("a").build());
      assertEquals("OK", statusOf(read));
      AuthGrpc.newBlockingStub(loggedIn)
          .userChangePassword(
              AuthUserChangePasswordRequest.newBuilder()
                  .setName("root")
                  .setPassword("new")
                  .build());
      eventually(() -> statusOf(read).equals("UNAUTHENTICATED: etcdserver: invalid auth token"));
      post(own, 400, "auth/authenticate", root);
    }
  }

  private static String post(NodeWithEndpoint own, int status, String path, String body)
      throws Exception {
    String response = RawEtcd.post(own.endpoint.url() + "/v3/" + path, body.replace('\'', '"'));
    assertTrue(response.startsWith(status + " "), response);
    return response;
  }
}

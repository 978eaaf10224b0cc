package io.apexkv.etcd.gateway;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.apexkv.console.text.Facts;
import io.apexkv.etcd.service.EtcdCaller;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.etcd.service.HealthCheck;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.etcd.jetcd.api.MemberListResponse;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Routes one gateway request to its etcd method. Rejections are thrown. */
record GatewayRoutes(Gateway gateway, EtcdCaller caller, GatewayResponse answer) {

  private static final Pattern API = Pattern.compile("/v3(?:beta)?/(.*)");

  /** The permissions are not known yet, so this reveals no more than the probes do. */
  private static final String STARTING_METRICS =
      """
      # TYPE etcd_server_has_leader gauge
      etcd_server_has_leader 0
      """;

  /** Whether a request is answered while the endpoint starts. */
  static boolean isProbe(String uri) {
    String path = new QueryStringDecoder(uri).rawPath();
    return path.equals("/metrics") || !Probes.checksAt(path).isEmpty();
  }

  void serve(String body) {
    if (!admit()) {
      return;
    }
    QueryStringDecoder uri = new QueryStringDecoder(answer.request.uri());
    String path = uri.rawPath();
    switch (path) {
      case "/version" -> version();
      case "/metrics" -> metrics();
      case String _ when !Probes.checksAt(path).isEmpty() -> probe(new Probes(uri, answer));
      default -> call(methodAt(path), body);
    }
  }

  /** Applies the port's policy. Returns false if that has answered the request. */
  private boolean admit() {
    String host = answer.request.headers().get(HttpHeaderNames.HOST, "");
    if (!caller.url().matches("\\w+s://.*") && !gateway.policy().allowsHost(host)) {
      answer.sendText(
          HttpResponseStatus.MISDIRECTED_REQUEST,
          Probes.TEXT,
          "--host-whitelist lacks this host\n");
      return false;
    }
    // Browsers send Origin with every POST, even after DNS rebinding.
    String origin = answer.request.headers().get(HttpHeaderNames.ORIGIN);
    if (origin != null) {
      if (!gateway.policy().allowsOrigin(origin)) {
        throw GatewayErrors.refusal(
            Status.PERMISSION_DENIED, "web pages may not use this port; send no header Origin");
      }
      answer.allowedOrigin = gateway.policy().allowsOrigin("*") ? "*" : origin;
    }
    // As in etcd, at any path. It is a browser's preflight, and HAProxy's default check.
    boolean isOptions = answer.request.method().equals(HttpMethod.OPTIONS);
    if (isOptions) {
      answer.sendText(HttpResponseStatus.OK, Probes.TEXT, "");
    }
    return !isOptions;
  }

  private void metrics() {
    Consumer<String> send =
        text ->
            answer.sendText(HttpResponseStatus.OK, PrometheusTextFormatWriter.CONTENT_TYPE, text);
    if (gateway.isStarting()) {
      send.accept(STARTING_METRICS);
    } else {
      GatewayCall.start(
          this,
          ProtocolExtensions.METRICS,
          List.of(Empty.getDefaultInstance()),
          text -> send.accept(text.getValue()));
    }
  }

  private void version() {
    Facts versions =
        new Facts()
            .add("etcdserver", EtcdServices.VERSION)
            .add("etcdcluster", EtcdServices.CLUSTER_VERSION)
            .add("storage", EtcdServices.CLUSTER_VERSION);
    answer.sendFull(HttpResponseStatus.OK, versions.json());
  }

  /** Asks the services for their checks. Any answer shows that their thread is alive. */
  private void probe(Probes probes) {
    if (!gateway.isLive.getAsBoolean()) {
      throw GatewayErrors.refusal(Status.UNAVAILABLE, "the node's event loop is stuck; restart it");
    }
    if (gateway.isStarting()) {
      probes.respond(Set.of(HealthCheck.LINEARIZABLE_READ));
      return;
    }
    GatewayCall.start(
        this,
        ProtocolExtensions.FAILED_CHECKS,
        List.of(Empty.getDefaultInstance()),
        names ->
            probes.respond(
                names.getValue().lines().map(HealthCheck::valueOf).collect(Collectors.toSet())));
  }

  private <Q extends Message, R extends Message> void call(
      MethodDescriptor<Q, R> method, String body) {
    if (answer.request.method().equals(HttpMethod.POST)) {
      GatewayCall.start(
          this, method, GatewayJson.requests(method, body), reply -> send(method, reply));
    } else {
      answer.sendFull(
          HttpResponseStatus.METHOD_NOT_ALLOWED,
          GatewayErrors.body(GatewayErrors.own(Status.UNIMPLEMENTED, "this path takes only POST")));
    }
  }

  private void send(MethodDescriptor<?, ?> method, Message reply) {
    boolean listsMembers = "MemberList".equals(method.getBareMethodName());
    String json =
        GatewayJson.of(method, listsMembers ? withGatewayUrls((MemberListResponse) reply) : reply);
    if (method.getType().serverSendsOneMessage()) {
      answer.sendFull(HttpResponseStatus.OK, json);
    } else {
      answer.line(HttpResponseStatus.OK, "{\"result\":" + json + "}");
    }
  }

  /** Clients of a separate gateway port may reach no other port, so they get its URLs. */
  private Message withGatewayUrls(MemberListResponse members) {
    if (gateway.urls == null) {
      return members;
    }
    List<String> urls = gateway.urls.isEmpty() ? List.of(caller.url()) : gateway.urls;
    MemberListResponse.Builder own = members.toBuilder();
    own.getMembersBuilderList().forEach(member -> member.clearClientURLs().addAllClientURLs(urls));
    return own.build();
  }

  private MethodDescriptor<? extends Message, ? extends Message> methodAt(String path) {
    Matcher api = API.matcher(path);
    String rest = api.matches() && gateway.policy().hasJson() ? api.group(1) : "";
    String name = nameAt(rest);
    for (var method : gateway.services().methods().values()) {
      if (name.equals(method.getBareMethodName())
          && !method.equals(ProtocolExtensions.HEALTH_WATCH)) {
        return method;
      }
    }
    throw GatewayErrors.refusal(
        rest.matches("(cluster|maintenance)/.*") ? Status.UNIMPLEMENTED : Status.NOT_FOUND,
        "the gateway has no such path; see docs/reference/etcd.md");
  }

  private static String nameAt(String path) {
    return switch (path) {
      case "kv/range" -> "Range";
      case "kv/put" -> "Put";
      case "kv/deleterange" -> "DeleteRange";
      case "kv/txn" -> "Txn";
      case "kv/compaction" -> "Compact";
      case "watch" -> "Watch";
      case "lease/grant" -> "LeaseGrant";
      case "lease/keepalive" -> "LeaseKeepAlive";
      case "lease/revoke", "kv/lease/revoke" -> "LeaseRevoke";
      case "lease/timetolive", "kv/lease/timetolive" -> "LeaseTimeToLive";
      case "lease/leases", "kv/lease/leases" -> "LeaseLeases";
      case "lock/lock" -> "Lock";
      case "lock/unlock" -> "Unlock";
      case "election/campaign" -> "Campaign";
      case "election/proclaim" -> "Proclaim";
      case "election/leader" -> "Leader";
      case "election/observe" -> "Observe";
      case "election/resign" -> "Resign";
      case "cluster/member/list" -> "MemberList";
      case "cluster/member/add" -> "MemberAdd";
      case "cluster/member/promote" -> "MemberPromote";
      case "cluster/member/update" -> "MemberUpdate";
      case "cluster/member/remove" -> "MemberRemove";
      case "maintenance/snapshot" -> "Snapshot";
      case "maintenance/hash" -> "Hash";
      case "maintenance/hashkv" -> "HashKV";
      case "maintenance/transfer-leadership" -> "MoveLeader";
      case "maintenance/status" -> "Status";
      case "maintenance/alarm" -> "Alarm";
      case "maintenance/defragment" -> "Defragment";
      case "auth/authenticate" -> "Authenticate";
      case "auth/enable" -> "AuthEnable";
      case "auth/disable" -> "AuthDisable";
      case "auth/status" -> "AuthStatus";
      case "auth/user/add" -> "UserAdd";
      case "auth/user/get" -> "UserGet";
      case "auth/user/list" -> "UserList";
      case "auth/user/delete" -> "UserDelete";
      case "auth/user/changepw" -> "UserChangePassword";
      case "auth/user/grant" -> "UserGrantRole";
      case "auth/user/revoke" -> "UserRevokeRole";
      case "auth/role/add" -> "RoleAdd";
      case "auth/role/get" -> "RoleGet";
      case "auth/role/list" -> "RoleList";
      case "auth/role/delete" -> "RoleDelete";
      case "auth/role/grant" -> "RoleGrantPermission";
      case "auth/role/revoke" -> "RoleRevokePermission";
      default -> "";
    };
  }
}

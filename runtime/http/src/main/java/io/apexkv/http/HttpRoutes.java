package io.apexkv.http;

import java.io.IOException;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives each request to its endpoint. */
final class HttpRoutes {

  private static final Logger LOG = LoggerFactory.getLogger(HttpRoutes.class);

  /** Each may hold a small value. */
  private static final int MOST_REQUESTS = 512;

  /** Supervisors can't show a certificate, and often know no TLS. */
  private static final Set<String> FOR_EVERYBODY = Set.of("/health/live", "/health/ready");

  /** For all but health, metrics and watches. */
  private final Quota requests;

  /** With a thousand groups, each has about a megabyte. */
  private final Quota reports = new Quota(4, "reports");

  /** These wait for other nodes, and must not hold up the reports. */
  private final Quota polls = new Quota(4, "updates of dashboards");

  private final Quota deletions = new Quota(4, "range deletions");

  private final BrowserGuard guard;
  private final KeyClients clients;
  private final KeyEndpoint keys;
  private final ListEndpoint lists;
  private final WatchEndpoint watches;
  private final ClusterSurvey survey;
  private final KeyspacesEndpoint keyspaces;
  private final HealthEndpoint health;
  private final OnFirstUse<MetricsPage> metrics;
  private final OnFirstUse<DashboardFiles> files = new OnFirstUse<>(DashboardFiles::new);
  private final DashboardState dashboard;

  HttpRoutes(HttpSettings settings, ServedNode node, int connections) {
    // Both keep their connections. So they get only a share, and health checks always find room.
    requests = new Quota(Math.min(MOST_REQUESTS, connections / 2), "requests");
    int mostWatches = Math.ceilDiv(connections, 4);

    guard = new BrowserGuard(settings, node.settings());
    clients = new KeyClients(node);
    keys = new KeyEndpoint(clients, node.localAddress());
    lists = new ListEndpoint(clients, node.localAddress());
    watches = new WatchEndpoint(clients, mostWatches);
    survey = new ClusterSurvey(node);
    keyspaces = new KeyspacesEndpoint(node, survey);
    health = new HealthEndpoint(node, new ReadinessCheck(node, survey, keyspaces));
    metrics = new OnFirstUse<>(() -> new MetricsPage(node, survey, keyspaces));
    dashboard = new DashboardState(settings, node, survey, keyspaces);
  }

  /** After an IOException, the connection must be closed. */
  void handle(HttpCall call) throws IOException {
    long beganNanos = System.nanoTime();
    boolean forKey = call.path().startsWith(KeyEndpoint.PREFIX);
    try {
      guard(call);
      if (!FOR_EVERYBODY.contains(call.path())) {
        call.logIn();
      }
      if (forKey) {
        KeyEndpoint.receiveValue(call);
        kept(keys::answer).answer(call);
      } else if (call.path().equals(ListEndpoint.PATH) && call.method().equals("DELETE")) {
        kept(within(deletions, _ -> new RangeDeletionEndpoint(clients, call).answer()))
            .answer(call);
      } else {
        answerOther(call);
      }
    } catch (HttpRefusal refusal) {
      refusal.answer(call);
    } catch (RuntimeException bug) {
      LOG.error("an HTTP request failed", bug);
      new HttpRefusal(500, "BUG", "A bug in ApexKV. The node's log has the stack trace.")
          .answer(call);
    }
    if (forKey) {
      long tookNanos = System.nanoTime() - beganNanos;
      metrics.get().keyAnswered(call.method(), call.status(), tookNanos);
    }
  }

  private void guard(HttpCall call) throws HttpRefusal {
    try {
      guard.check(call);
    } catch (HttpRefusal refusal) {
      call.connection().auditRefusal(String.valueOf(refusal.getMessage()));
      throw refusal;
    }
  }

  private void answerOther(HttpCall call) throws IOException, HttpRefusal {
    Page page = page(call.path());
    if (!call.isRead()) {
      throw call.wrongMethod(
          call.path().equals(ListEndpoint.PATH) ? "GET, HEAD, DELETE" : "GET, HEAD");
    }
    page.answer(call);
  }

  /** What answers the requests for a path. */
  private interface Page {
    void answer(HttpCall call) throws IOException, HttpRefusal;
  }

  private Page page(String path) throws HttpRefusal {
    if (path.equals(WatchEndpoint.PATH) || path.startsWith(WatchEndpoint.PATH + "/")) {
      return watches::answer;
    }
    return switch (path) {
      case "/health/live" -> call -> call.send(200, health.live());
      case "/health/ready" -> call -> call.send(200, health.ready(call));
      case ListEndpoint.PATH -> kept(lists::answer);
      case "/metrics" -> forMonitors(call -> metrics.get().answer(call));
      default -> forMonitors(kept(otherPage(path)));
    };
  }

  private static Page forMonitors(Page page) {
    return call -> {
      call.rights().requireMonitor();
      page.answer(call);
    };
  }

  private Page otherPage(String path) throws HttpRefusal {
    return switch (path) {
      case "/v1/cluster" -> within(reports, call -> call.send(200, survey.cluster()));
      case KeyspacesEndpoint.PATH -> within(reports, keyspaces::answer);
      case "/dashboard/state" -> within(polls, call -> call.send(200, dashboard.ofCluster()));
      case DashboardState.NODE_PATH -> call -> call.send(200, dashboard.ofNode());
      default -> files.get().find(path).orElseThrow(HttpRoutes::noSuchPath)::answer;
    };
  }

  /** Once such a request has begun, no crowd of connections takes its answer away. */
  private Page kept(Page page) {
    return within(
        requests,
        call -> {
          call.connection().pin();
          page.answer(call);
        });
  }

  private static Page within(Quota quota, Page page) {
    return call -> {
      try (Quota.Claim claim = quota.claim(call.connection())) {
        claim.take();
        page.answer(call);
      }
    };
  }

  private static HttpRefusal noSuchPath() {
    return new HttpRefusal(
        404,
        "NO_SUCH_PATH",
        "There is no such path. Use /v1/kv/{key}, /v1/kv?prefix=, /v1/watch/{key},"
            + " /v1/watch?prefix=, /v1/keyspaces, /v1/cluster, /health/live, /health/ready,"
            + " /metrics, or / for the dashboard.");
  }

  void close() {
    clients.close();
    survey.close();
  }
}

package io.apexkv.http;

import com.sun.net.httpserver.HttpExchange;
import io.apexkv.client.ApexClient;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives each request to its endpoint. */
final class HttpRoutes {

  private static final Logger LOG = LoggerFactory.getLogger(HttpRoutes.class);

  /** With a thousand groups, each has about a megabyte. */
  private final Quota reports = new Quota(4, "reports");

  /** These wait for other nodes, and must not hold up the metrics. */
  private final Quota polls = new Quota(4, "updates of dashboards");

  private final BrowserGuard guard;
  private final OnFirstUse<KeyEndpoint> keys;
  private final ClusterSurvey survey;
  private final HealthEndpoint health;
  private final OnFirstUse<MetricsPage> metrics;
  private final OnFirstUse<DashboardFiles> files = new OnFirstUse<>(DashboardFiles::new);
  private final DashboardState dashboard;

  HttpRoutes(HttpSettings settings, ServedNode node) {
    guard = new BrowserGuard(settings, node.settings());
    keys = new OnFirstUse<>(() -> new KeyEndpoint(ApexClient.connect(node.localAddress())));
    survey = new ClusterSurvey(node);
    health = new HealthEndpoint(node, survey);
    metrics = new OnFirstUse<>(() -> new MetricsPage(node, survey));
    dashboard = new DashboardState(settings, node, survey);
  }

  /** An IOException must reach the JDK's server: only then it frees the connection's place. */
  void handle(HttpExchange exchange) throws IOException {
    long beganNanos = System.nanoTime();
    HttpCall call = new HttpCall(exchange);
    boolean forKey = call.path().startsWith(KeyEndpoint.PREFIX);
    try {
      guard.check(call);
      if (forKey) {
        keys.get().answer(call);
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
      metrics.get().keyAnswered(call.method(), exchange.getResponseCode(), tookNanos);
    }
  }

  private void answerOther(HttpCall call) throws IOException, HttpRefusal {
    Page page = page(call.path());
    if (!call.isRead()) {
      throw call.wrongMethod("GET, HEAD");
    }
    page.answer(call);
  }

  /** Something that can only be read. */
  private interface Page {
    void answer(HttpCall call) throws IOException, HttpRefusal;
  }

  private Page page(String path) throws HttpRefusal {
    return switch (path) {
      case "/health/live" -> call -> call.send(200, health.live());
      case "/health/ready" -> call -> call.send(200, health.ready());
      case "/v1/cluster" -> within(reports, call -> call.send(200, survey.cluster()));
      case "/metrics" -> within(reports, call -> metrics.get().answer(call));
      case "/dashboard/state" -> within(polls, call -> call.send(200, dashboard.ofCluster()));
      case DashboardState.NODE_PATH -> call -> call.send(200, dashboard.ofNode());
      default -> files.get().find(path).orElseThrow(HttpRoutes::noSuchPath)::answer;
    };
  }

  private static Page within(Quota quota, Page page) {
    return call -> {
      try (Quota.Claim claim = quota.claim()) {
        claim.take();
        page.answer(call);
      }
    };
  }

  private static HttpRefusal noSuchPath() {
    return new HttpRefusal(
        404,
        "NO_SUCH_PATH",
        "There is no such path. Use /v1/kv/{key}, /v1/cluster, /health/live, /health/ready,"
            + " /metrics, or / for the dashboard.");
  }

  void close() {
    keys.ifMade(KeyEndpoint::close);
    survey.close();
  }
}

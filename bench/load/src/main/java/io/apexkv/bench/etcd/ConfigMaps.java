package io.apexkv.bench.etcd;

import io.apexkv.bench.rivals.KubeApiServer;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A workload that creates and lists 1 KiB ConfigMaps through kube-apiserver. */
public final class ConfigMaps {

  private static final int WRITERS = 16;
  private static final String PATH = "/api/v1/namespaces/default/configmaps";
  private static final String DATA = "x".repeat(1024);
  private static final String NAME = "\"name\":\"bench-";
  private static final Pattern NEXT_PAGE = Pattern.compile("\"continue\":\"([^\"]+)\"");

  private final KubeApiServer server;
  private int created;

  public ConfigMaps(KubeApiServer server) {
    this.server = server;
  }

  /** Raises the JDK's limit of five idle HTTP connections. Call it before the first request. */
  public static void keepConnections() {
    System.setProperty("http.maxConnections", Integer.toString(WRITERS));
  }

  /** Creates {@code count} more objects, and returns the rate. */
  public double createdPerSecond(int count) throws IOException {
    int first = created;
    created += count;
    return ParallelCalls.perSecond(
        WRITERS,
        count,
        i ->
            server.request(
                PATH,
                "{\"metadata\":{" + NAME + (first + i) + "\"},\"data\":{\"a\":\"" + DATA + "\"}}"));
  }

  /** Lists all objects in pages of 500, as kubectl does. */
  public double listMillis() throws IOException {
    long beganNanos = System.nanoTime();
    int seen = 0;
    for (String from = ""; from != null; ) {
      String page = server.request(PATH + "?limit=500&continue=" + from, null);
      for (int at = page.indexOf(NAME); at >= 0; at = page.indexOf(NAME, at + 1)) {
        seen++;
      }
      Matcher next = NEXT_PAGE.matcher(page);
      from = next.find() ? next.group(1) : null;
    }
    if (seen != created) {
      throw new IOException("kube-apiserver lists " + seen + " of " + created + " objects");
    }
    return (System.nanoTime() - beganNanos) / 1e6;
  }
}

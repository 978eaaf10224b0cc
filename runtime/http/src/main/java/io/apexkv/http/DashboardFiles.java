package io.apexkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The dashboard's page, scripts and styles. No other resource of the class path is served. */
final class DashboardFiles {

  private static final List<String> OWN =
      List.of(
          "style.css",
          "disk.js",
          "icon.svg",
          "main.js",
          "cluster.js",
          "keyspaces.js",
          "repairs.js",
          "ring.js",
          "charts.js",
          "rates.js",
          "console.js",
          "text.js");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

  /** The page may load nothing from elsewhere, and no other page may frame it. */
  private static final String POLICY =
      "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private final Map<String, Asset> byPath = new HashMap<>();

  DashboardFiles() {
    byPath.put("/", new Asset("dashboard/index.html"));
    OWN.forEach(name -> byPath.put("/dashboard/" + name, new Asset("dashboard/" + name)));
    String uplot = new String(read("uplot.path"), UTF_8).strip();
    byPath.put("/dashboard/uplot.js", new Asset(uplot + "/uPlot.iife.min.js"));
    byPath.put("/dashboard/uplot.css", new Asset(uplot + "/uPlot.min.css"));
  }

  Optional<Asset> find(String path) {
    return Optional.ofNullable(byPath.get(path));
  }

  /** One file. */
  static final class Asset {
    private final String type;
    private final byte[] content;

    private Asset(String resource) {
      type = TYPES.get(resource.substring(resource.lastIndexOf('.') + 1)) + "; charset=utf-8";
      content = read(resource);
    }

    void answer(HttpCall call) throws IOException {
      call.setHeader("Content-Security-Policy", POLICY);
      call.send(200, type, content);
    }
  }

  private static byte[] read(String resource) {
    try (InputStream in = DashboardFiles.class.getResourceAsStream(resource)) {
      return Objects.requireNonNull(in, resource).readAllBytes();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}

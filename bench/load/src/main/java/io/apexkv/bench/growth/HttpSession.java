package io.apexkv.bench.growth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A client of the HTTP port. A request is a method, a path and a body, and its answer is the status
 * and the body. {@code PAGE} counts the items of a list's first page, and {@code LIST} of all its
 * pages. {@code WATCH} opens a stream, and {@code NEXT} reads a change from each open stream.
 */
final class HttpSession implements Session.Serial {

  private final URI node;
  private final Map<HttpURLConnection, BufferedReader> watches = new LinkedHashMap<>();

  HttpSession(int port) {
    node = URI.create("http://127.0.0.1:" + port);
  }

  @Override
  public String ask(List<String> words) throws IOException {
    return switch (words.getFirst()) {
      case "PAGE", "LIST" -> {
        long items = 0;
        for (String path = words.get(1); !path.isEmpty(); ) {
          JsonNode page = JsonMapper.shared().readTree(body(open(path)));
          items += page.path("items").size();
          path = words.getFirst().equals("LIST") ? page.path("next").asString("") : "";
        }
        yield "#" + items;
      }
      case "WATCH" -> {
        HttpURLConnection call = open(words.get(1));
        var stream = new BufferedReader(new InputStreamReader(call.getInputStream(), UTF_8));
        watches.put(call, stream);
        yield "#" + find(stream, "watching");
      }
      case "NEXT" -> "#" + watches.values().stream().mapToLong(one -> find(one, "\"kind\"")).sum();
      default -> {
        HttpURLConnection call = open(words.get(1));
        call.setRequestMethod(words.getFirst());
        if (words.size() > 2) {
          call.setDoOutput(true);
          call.getOutputStream().write(words.get(2).getBytes(UTF_8));
        }
        yield (call.getResponseCode() + " " + body(call)).strip();
      }
    };
  }

  private static long find(BufferedReader stream, String text) {
    return stream.lines().anyMatch(line -> line.contains(text)) ? 1 : 0;
  }

  private HttpURLConnection open(String path) throws IOException {
    var call = (HttpURLConnection) node.resolve(path).toURL().openConnection(Proxy.NO_PROXY);
    call.setReadTimeout((int) TIMEOUT.toMillis());
    return call;
  }

  private static String body(HttpURLConnection call) throws IOException {
    try (InputStream in = call.getInputStream()) { // throws for an error status
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  @Override
  public void close() {
    watches.keySet().forEach(HttpURLConnection::disconnect);
  }
}

package io.apexkv.cli.node;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** One HTTP request on a new connection. */
final class HttpText {

  private HttpText() {}

  /**
   * Returns "STATUS BODY", or an empty text without a response. A request with a body is a POST.
   */
  static String of(String url, String body) throws InterruptedException {
    return of(url, body, "");
  }

  /** Returns "STATUS BODY" for a request with etcd's token. An empty token is not sent. */
  static String of(String url, String body, String token) throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url))
            .header(token.isEmpty() ? "Accept" : "Authorization", token.isEmpty() ? "*/*" : token)
            .timeout(Duration.ofSeconds(60))
            .method(body.isEmpty() ? "GET" : "POST", HttpRequest.BodyPublishers.ofString(body))
            .build();
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var response = client.send(request, HttpResponse.BodyHandlers.ofString());
      return response.statusCode() + " " + response.body();
    } catch (IOException unavailable) {
      return "";
    }
  }
}

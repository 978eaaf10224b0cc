package io.apexkv.http;

import io.apexkv.server.access.Fuzzer;
import io.apexkv.server.node.NodeSettings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any bytes for what reads a request before the caller is let in. */
@Tag("full")
@Tag("long")
public class RequestFuzzTest {
  private static final BrowserGuard GUARD =
      new BrowserGuard(
          NodeWithHttp.SETTINGS,
          NodeSettings.of(1, "127.0.0.1", 7001, List.of(), Path.of("unused")));

  /** Nothing throws but a refusal, or the end of the connection. */
  @SuppressWarnings("NullAway") // nothing is answered, and no head waits for a place
  public static void fuzzerTestOneInput(byte[] input) {
    try (Socket unconnected = new Socket()) {
      RequestReader reader = new RequestReader(unconnected, new ByteArrayInputStream(input));
      while (reader.awaitRequest(RequestReader.REQUEST_TIMEOUT)) {
        HttpCall call = new HttpCall(null, reader.read(null));
        GUARD.check(call);
        var _ = new QueryString(call, "keyspace", "prefix");
        if (!reader.skipBody()) {
          return;
        }
      }
    } catch (IOException | HttpRefusal refused) {
      // The caller is told, or has left.
    }
  }

  @Test
  void nothingElseThrows(@TempDir Path folder) throws Exception {
    Fuzzer.assertSurvives(
        RequestFuzzTest.class,
        folder,
        List.of(
            NodeWithHttp.head("GET /health/ready?keyspace=a%41", "Origin: http://localhost")
                + "\r\n",
            NodeWithHttp.head("PUT /v1/kv/a", "Content-Length: 1") + "\r\nb",
            NodeWithHttp.head("PUT /v1/kv/a", "Transfer-Encoding: chunked")
                + "\r\n1\r\nb\r\n0\r\n\r\n"));
  }
}

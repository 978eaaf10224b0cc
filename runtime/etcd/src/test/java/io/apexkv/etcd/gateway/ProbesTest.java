package io.apexkv.etcd.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.etcd.service.HealthCheck;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProbesTest {
  @ParameterizedTest
  @CsvSource({
    "FREE_SPACE, /health, 503, ALARM NOSPACE",
    "FREE_SPACE, /health?exclude=NOSPACE, 200, true",
    "FREE_SPACE, /readyz, 200, ok",
    "DATA_CORRUPTION, /health?exclude=NOSPACE, 503, ALARM CORRUPT",
    "DATA_CORRUPTION, /health?exclude=NOSPACE&exclude=CORRUPT, 200, true",
    "DATA_CORRUPTION, /health?serializable=true, 200, true"
  })
  void healthReportsAlarms(HealthCheck failed, String uri, int status, String text) {
    EmbeddedChannel channel = new EmbeddedChannel();
    var request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, uri);
    new Probes(new QueryStringDecoder(uri), new GatewayResponse(channel, request))
        .respond(Set.of(failed));
    assertEquals(status, channel.<HttpResponse>readOutbound().status().code());
    HttpContent body = channel.readOutbound();
    assertTrue(body.content().toString(UTF_8).contains(text));
    body.release();
  }
}

package io.apexkv.etcd.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.etcd.service.EtcdCaller;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class Http1HeaderMeterTest {

  private static final String START = "POST /v3/kv/put HTTP/1.1\r\n";

  private final ReceiveBudget budget = new ReceiveBudget(300_000, ConnectionErrors::abort);
  private final Gateway gateway =
      new Gateway(() -> null, () -> true, null, 1 << 20, PortPolicy.API);

  private EmbeddedChannel receive(String text) {
    Http1HeaderMeter meter = new Http1HeaderMeter(budget);
    EmbeddedChannel channel =
        new EmbeddedChannel(
            meter,
            new HttpServerCodec(new HttpDecoderConfig().setMaxHeaderSize(Gateway.MAX_HEADER_BYTES)),
            new GatewayConnection(
                gateway, () -> new EtcdCaller("", "", false, ""), meter, new SliceWriter()));
    channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
    return channel;
  }

  @Test
  void theOldestUnfinishedHeadersAndTrailersAreClosed() {
    EmbeddedChannel small = receive(START + "Host: x\r\n");
    for (String text :
        List.of(
            START + "a: " + "x".repeat(60_000),
            START + "a: b\r\n".repeat(900),
            START + "Transfer-Encoding: chunked\r\n\r\n0\r\n" + "a: b\r\n".repeat(900))) {
      var channels = Stream.generate(() -> receive(text)).limit(4).toList();
      assertEquals(
          List.of(false, false, true, true),
          channels.stream().map(EmbeddedChannel::isOpen).toList());
    }
    assertTrue(small.isOpen());
  }

  @Test
  void aBodyMayTakeAnyTimeWhileItsBytesArrive() {
    EmbeddedChannel channel = receive(START + "Content-Length: 9999\r\n\r\n");
    for (int i = 0; i < 5; i++) {
      channel.advanceTimeBy(20, TimeUnit.SECONDS);
      channel.runPendingTasks();
      assertTrue(channel.isOpen());
      channel.writeInbound(Unpooled.buffer().writeZero(10));
    }
    channel.advanceTimeBy(30, TimeUnit.SECONDS);
    channel.runPendingTasks();
    assertFalse(channel.isOpen());
  }

  @Test
  void aRefusedBodyIsNotReadForEver() {
    EmbeddedChannel channel = receive(START + "Content-Length: 99999999\r\n\r\n");
    channel.writeInbound(Unpooled.buffer().writeZero(4 << 20));
    channel.advanceTimeBy(20, TimeUnit.SECONDS);
    channel.writeInbound(Unpooled.buffer().writeZero(10));
    assertTrue(channel.isOpen());

    channel.advanceTimeBy(20, TimeUnit.SECONDS);
    channel.runPendingTasks();

    assertFalse(channel.isOpen());
  }

  @Test
  void bodiesAndClosedConnectionsAreNotCharged() {
    String large = START + "a: " + "x".repeat(60_000);
    EmbeddedChannel oldest = receive(large);
    for (int i = 0; i < 3; i++) {
      receive(large).finishAndReleaseAll();
      assertTrue(receive(START + "Content-Length: 9999\r\n\r\n" + "\n".repeat(5000)).isOpen());
    }
    assertTrue(oldest.isOpen());
  }
}

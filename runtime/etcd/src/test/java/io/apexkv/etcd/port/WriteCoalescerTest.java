package io.apexkv.etcd.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WriteCoalescerTest {
  private final EmbeddedChannel channel = new EmbeddedChannel(new WriteCoalescer());

  private ChannelFuture write(String text) {
    return channel.write(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
  }

  @Test
  void smallWritesAreMergedInOrderAndCompleteWhenSent() {
    String large = "x".repeat(2000);
    List<ChannelFuture> writes = Stream.of("a", "b", large, "c").map(this::write).toList();
    assertTrue(writes.stream().noneMatch(ChannelFuture::isDone));
    channel.flush();
    assertTrue(writes.stream().allMatch(ChannelFuture::isSuccess));
    assertEquals(
        List.of("ab", large, "c"),
        channel.outboundMessages().stream()
            .map(each -> ((ByteBuf) each).toString(StandardCharsets.UTF_8))
            .toList());
    channel.finishAndReleaseAll();
  }

  @Test
  void aStreamAwaitsItsTurnWhileItHasAWindowAndTheConnectionDrains() throws Exception {
    var codec = Http2FrameCodecBuilder.forServer().build();
    channel.pipeline().addLast(codec);
    var stream = codec.connection().remote().createStream(3, true);
    channel.freezeTime();
    channel.advanceTimeBy(1, TimeUnit.MINUTES);
    var _ = write("a ping");
    assertFalse(Http2Pipeline.awaitsTurn(channel, stream.id()));

    var _ = write("x".repeat(2000));
    assertFalse(Http2Pipeline.awaitsTurn(channel, stream.id()), "the socket has not taken it");
    channel.flush();
    assertTrue(Http2Pipeline.awaitsTurn(channel, stream.id()));
    codec.encoder().flowController().initialWindowSize(0);
    assertFalse(Http2Pipeline.awaitsTurn(channel, stream.id()));
    channel.finishAndReleaseAll();
  }

  @Test
  void closingFailsTheUnsentWrites() {
    ChannelFuture unsent = write("a");
    channel.finishAndReleaseAll();
    assertTrue(unsent.isDone() && !unsent.isSuccess());
  }
}

package io.apexkv.etcd.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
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
  void closingFailsTheUnsentWrites() {
    ChannelFuture unsent = write("a");
    channel.finishAndReleaseAll();
    assertTrue(unsent.isDone() && !unsent.isSuccess());
  }
}

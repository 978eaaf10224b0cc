package io.apexkv.etcd.gateway;

import static io.apexkv.etcd.gateway.SliceWriter.SLICE_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SliceWriterTest {

  private final List<Integer> sizes = new ArrayList<>();
  private final List<ChannelPromise> writes = new ArrayList<>();
  private final ByteBuf reply = Unpooled.buffer().writeZero(2 * SLICE_BYTES + 7);
  private final EmbeddedChannel channel =
      new EmbeddedChannel(new StalledSocket(), new SliceWriter());

  private final class StalledSocket extends ChannelOutboundHandlerAdapter {

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      sizes.add(((ByteBuf) message).readableBytes());
      writes.add(promise);
      ((ByteBuf) message).release();
    }
  }

  private ChannelFuture send() {
    return channel.writeAndFlush(new SliceWriter.Sliced(reply, slice -> slice, () -> {}));
  }

  @Test
  void aSliceWaitsForThePreviousOneAndLaterWritesForAll() {
    var _ = send();
    var _ = channel.writeAndFlush(Unpooled.buffer().writeZero(1));
    for (int i = 1; i <= 2; i++) {
      assertEquals(i, sizes.size());
      writes.getLast().trySuccess();
      channel.runPendingTasks();
    }
    assertEquals(List.of(SLICE_BYTES, SLICE_BYTES, 7, 1), sizes);
    assertEquals(0, reply.refCnt());
  }

  @Test
  void closingReleasesTheRest() {
    ChannelFuture sent = send();
    channel.finishAndReleaseAll();
    assertTrue(sent.isDone() && !sent.isSuccess());
    assertEquals(0, reply.refCnt());
  }
}

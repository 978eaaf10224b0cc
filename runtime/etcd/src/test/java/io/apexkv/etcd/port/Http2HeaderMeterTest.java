package io.apexkv.etcd.port;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.etcd.gateway.ConnectionErrors;
import io.apexkv.etcd.gateway.ReceiveBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import org.junit.jupiter.api.Test;

class Http2HeaderMeterTest {

  /** Fits two connections with an unfinished block. */
  private final ReceiveBudget budget = new ReceiveBudget(100_000, ConnectionErrors::abort);

  private EmbeddedChannel receive(int lastFlags, int missingBytes) {
    ByteBuf in = Unpooled.buffer().writeBytes(Http2CodecUtil.connectionPrefaceBuf());
    frame(in, Http2FrameTypes.SETTINGS, 0, 0);
    frame(in, Http2FrameTypes.HEADERS, 0, 16_000);
    frame(in, Http2FrameTypes.CONTINUATION, lastFlags, 16_000);
    EmbeddedChannel channel = new EmbeddedChannel(new Http2HeaderMeter(budget));
    while (in.readableBytes() > missingBytes) {
      channel.writeInbound(in.readRetainedSlice(Math.min(7, in.readableBytes() - missingBytes)));
    }
    return channel;
  }

  private static void frame(ByteBuf out, int type, int flags, int length) {
    out.writeMedium(length).writeByte(type).writeByte(flags).writeInt(1).writeZero(length);
  }

  @Test
  void onlyUnfinishedBlocksAreChargedAndTheOldestIsClosed() {
    EmbeddedChannel finished = receive(Http2Flags.END_HEADERS, 0);
    EmbeddedChannel oldest = receive(0, 0);
    EmbeddedChannel truncated = receive(Http2Flags.END_HEADERS, 1);
    assertTrue(oldest.isOpen());
    EmbeddedChannel newest = receive(0, 0);
    assertFalse(oldest.isOpen());
    assertTrue(finished.isOpen() && truncated.isOpen() && newest.isOpen());
  }
}

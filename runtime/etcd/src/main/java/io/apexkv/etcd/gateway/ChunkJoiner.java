package io.apexkv.etcd.gateway;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpContent;

/**
 * Sends several writes as one HTTP/1.1 chunk, without buffering them. Clients such as etcd3gw parse
 * each chunk as one message, and Netty's codec would make a chunk of each write.
 */
final class ChunkJoiner extends ChannelOutboundHandlerAdapter {

  /** Announces that the next content, of this size in total, is one chunk. */
  record Chunk(long bytes) {}

  private final ChannelHandler codec;
  private long unsentBytes;

  ChunkJoiner(ChannelHandler codec) {
    this.codec = codec;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof Chunk(long bytes)) {
      unsentBytes = bytes;
      String size = Long.toHexString(bytes) + "\r\n";
      writeRaw(context, ByteBufUtil.writeAscii(context.alloc(), size), promise);
    } else if (unsentBytes > 0 && message instanceof HttpContent part) {
      unsentBytes -= part.content().readableBytes();
      writeRaw(context, part.content(), promise);
      if (unsentBytes == 0) {
        writeRaw(context, ByteBufUtil.writeAscii(context.alloc(), "\r\n"), context.newPromise());
      }
    } else {
      var _ = context.write(message, promise);
    }
  }

  /** Bypasses the codec, which a closed channel no longer has. */
  private void writeRaw(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
    ChannelHandlerContext ofCodec = context.pipeline().context(codec);
    var _ = (ofCodec == null ? context : ofCodec).write(bytes, promise);
  }
}

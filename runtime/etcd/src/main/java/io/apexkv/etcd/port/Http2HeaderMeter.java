package io.apexkv.etcd.port;

import io.apexkv.etcd.gateway.ReceiveBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;

/**
 * Charges an HTTP/2 connection while its header block is incomplete. Netty's codec does not report
 * that, so this follows the frame headers: length u24 · type u8 · flags u8 · stream u32.
 */
final class Http2HeaderMeter extends ChannelInboundHandlerAdapter {

  private static final int PREFACE_BYTES = 24;
  private static final int LENGTH_TYPE_FLAGS_BYTES = 5;

  /** Charged with the block, so that the budget also bounds the number of these connections. */
  private static final int CONNECTION_BYTES = 16 << 10;

  private final ReceiveBudget budget;

  /** The bytes until the next frame. */
  private int remaining = PREFACE_BYTES;

  // The next frame's length, type and flags, as far as they have been received.
  private long prefix;
  private int prefixBytes;

  private long blockBytes;
  private boolean endsBlock;
  private long chargedBytes;

  Http2HeaderMeter(ReceiveBudget budget) {
    this.budget = budget;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf in = ((ByteBuf) message).duplicate();
    while (in.isReadable()) {
      if (remaining == 0) {
        takePrefixByte(in.readUnsignedByte());
      } else {
        int skipped = Math.min(remaining, in.readableBytes());
        in.skipBytes(skipped);
        remaining -= skipped;
        blockBytes = remaining == 0 && endsBlock ? 0 : blockBytes;
      }
    }
    charge(context, blockBytes == 0 ? 0 : CONNECTION_BYTES + blockBytes);
    context.fireChannelRead(message);
  }

  private void takePrefixByte(int next) {
    prefix = prefix << 8 | next;
    if (++prefixBytes == LENGTH_TYPE_FLAGS_BYTES) {
      remaining = (int) (prefix >> 16) + Http2CodecUtil.FRAME_HEADER_LENGTH - prefixBytes;
      byte type = (byte) (prefix >> 8);
      boolean isBlock = type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.CONTINUATION;
      // The codec refuses a longer frame.
      blockBytes += isBlock ? Math.min(remaining, Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE) : 0;
      endsBlock = isBlock && (prefix & Http2Flags.END_HEADERS) != 0;
      prefix = 0;
      prefixBytes = 0;
    }
  }

  private void charge(ChannelHandlerContext context, long bytes) {
    if (bytes != chargedBytes) {
      chargedBytes = bytes;
      budget.charge(context.channel(), bytes);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    charge(context, 0);
  }
}

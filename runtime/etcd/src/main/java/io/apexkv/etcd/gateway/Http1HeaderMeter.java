package io.apexkv.etcd.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Charges an HTTP/1.1 connection for its headers and trailers. It passes the input to the decoder
 * line by line, and counts the lines that yield no message. The largest charge stays until the
 * connection closes, because the decoder never shrinks its line buffer.
 */
final class Http1HeaderMeter extends ChannelInboundHandlerAdapter {

  private final ReceiveBudget budget;
  private long heldBytes;
  private long peakBytes = ReceiveBudget.UNCOUNTED_BYTES;

  Http1HeaderMeter(ReceiveBudget budget) {
    this.budget = budget;
  }

  /** Reports that the decoder has produced a message. */
  void decoded() {
    heldBytes = 0;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf in = (ByteBuf) message;
    while (in.isReadable() && context.channel().isActive()) {
      int end = in.bytesBefore((byte) '\n');
      int bytes = end < 0 ? in.readableBytes() : end + 1;
      heldBytes += 2L * bytes + (end < 0 ? 0 : ReceiveBudget.FIELD_BYTES); // buffered, and parsed
      context.fireChannelRead(in.readRetainedSlice(bytes));
      if (heldBytes > peakBytes) {
        peakBytes = heldBytes;
        budget.charge(context.channel(), peakBytes);
      }
    }
    in.release();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    budget.charge(context.channel(), 0);
  }
}

package io.apexkv.etcd.port;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.nio.AbstractNioChannel.NioUnsafe;
import java.util.concurrent.TimeUnit;

/**
 * Writes to a full socket every second. Linux reports it as writable only once a third of its
 * megabytes are free, so a slow client would look stalled.
 */
final class FlushRetry extends ChannelInboundHandlerAdapter {

  private boolean isScheduled;

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    scheduleIfFull(context);
    context.fireChannelWritabilityChanged();
  }

  private void scheduleIfFull(ChannelHandlerContext context) {
    if (!isScheduled && context.channel().isActive() && !context.channel().isWritable()) {
      isScheduled = true;
      var _ = context.executor().schedule(() -> retry(context), 1, TimeUnit.SECONDS);
    }
  }

  private void retry(ChannelHandlerContext context) {
    isScheduled = false;
    ((NioUnsafe) context.channel().unsafe()).forceFlush();
    scheduleIfFull(context);
  }
}

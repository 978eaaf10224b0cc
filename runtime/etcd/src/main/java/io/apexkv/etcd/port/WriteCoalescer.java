package io.apexkv.etcd.port;

import io.apexkv.kernel.base.Nullable;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Copies small writes into one buffer until the next flush. Netty's HTTP/2 codec writes a unary
 * response as six buffers, and the socket's queue costs more per buffer than the copy.
 */
final class WriteCoalescer extends ChannelOutboundHandlerAdapter {
  private static final int MAX_COPIED_BYTES = 1 << 10;
  private static final int BUFFER_BYTES = 16 << 10;

  private @Nullable ByteBuf pending;
  private List<ChannelPromise> promises = new ArrayList<>();
  private long largeWriteNanos = Long.MIN_VALUE / 2; // the ticker starts at 0

  /** Whether the socket has lately taken a large frame, which shows that the client reads. */
  static boolean isDraining(Channel connection, int seconds) {
    WriteCoalescer writer = connection.pipeline().get(WriteCoalescer.class);
    return writer != null
        && connection.eventLoop().ticker().nanoTime() - writer.largeWriteNanos
            < TimeUnit.SECONDS.toNanos(seconds);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof ByteBuf small && small.readableBytes() <= MAX_COPIED_BYTES) {
      ByteBuf buffer = pending == null ? context.alloc().ioBuffer(MAX_COPIED_BYTES) : pending;
      pending = buffer.writeBytes(small);
      small.release();
      promises.add(promise);
      if (buffer.readableBytes() > BUFFER_BYTES - MAX_COPIED_BYTES) {
        writePending(context);
      }
    } else {
      writePending(context);
      context
          .write(message, promise.unvoid())
          .addListener(_ -> largeWriteNanos = context.executor().ticker().nanoTime());
    }
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    writePending(context);
    context.flush();
  }

  /** A closed channel releases the buffer, and fails the promises. */
  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    writePending(context);
  }

  private void writePending(ChannelHandlerContext context) {
    ByteBuf buffer = pending;
    if (buffer != null) {
      List<ChannelPromise> waiting = promises;
      pending = null;
      promises = new ArrayList<>();
      context
          .write(buffer)
          .addListener(
              written -> {
                for (ChannelPromise each : waiting) {
                  var _ =
                      written.isSuccess() ? each.trySuccess() : each.tryFailure(written.cause());
                }
              });
    }
  }
}

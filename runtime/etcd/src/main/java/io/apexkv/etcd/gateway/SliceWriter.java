package io.apexkv.etcd.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.DefaultByteBufHolder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Function;

/**
 * Writes large replies in slices, only as fast as the client reads. So a slow client does not look
 * stalled, and TLS makes no private copy of a whole shared reply. All writes keep their order.
 */
public final class SliceWriter extends ChannelOutboundHandlerAdapter {

  public static final int SLICE_BYTES = 32 << 10;

  /** Bytes to be written in slices. */
  public static final class Sliced extends DefaultByteBufHolder {

    private final Function<ByteBuf, Object> framing;
    private final Runnable onProgress;

    /**
     * @param framing wraps a slice in the channel's message type
     * @param onProgress runs after each slice
     */
    public Sliced(ByteBuf bytes, Function<ByteBuf, Object> framing, Runnable onProgress) {
      super(bytes);
      this.framing = framing;
      this.onProgress = onProgress;
    }
  }

  private record Write(Object message, ChannelPromise promise) {}

  private final Queue<Write> queue = new ArrayDeque<>(0);
  private int bytesInFlight;

  /**
   * Writes all slices but the last at once, for a reply that only needs to report its progress.
   * Returns the rest.
   */
  public static ByteBuf writeLeading(
      Channel channel, ByteBuf bytes, Function<ByteBuf, Object> framing, Runnable onProgress) {
    while (bytes.readableBytes() > SLICE_BYTES) {
      channel
          .write(framing.apply(bytes.readRetainedSlice(SLICE_BYTES)))
          .addListener(_ -> onProgress.run());
    }
    return bytes;
  }

  boolean isIdle() {
    return queue.isEmpty() && bytesInFlight == 0;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (queue.isEmpty() && !(message instanceof Sliced)) {
      var _ = context.write(message, promise);
    } else {
      queue.add(new Write(message, promise));
      writeQueued(context);
    }
  }

  private void writeQueued(ChannelHandlerContext context) {
    while (!queue.isEmpty()) {
      if (!(queue.element().message() instanceof Sliced sliced)) {
        Write next = queue.remove();
        var _ = context.write(next.message(), next.promise());
      } else if (bytesInFlight >= SLICE_BYTES) {
        return;
      } else if (sliced.content().readableBytes() > SLICE_BYTES) {
        ByteBuf slice = sliced.content().readRetainedSlice(SLICE_BYTES);
        writeSlice(context, sliced, slice, context.newPromise());
      } else {
        writeSlice(context, sliced, sliced.content(), queue.remove().promise().unvoid());
      }
    }
  }

  private void writeSlice(
      ChannelHandlerContext context, Sliced whole, ByteBuf slice, ChannelPromise promise) {
    int bytes = slice.readableBytes();
    bytesInFlight += bytes;
    // A task of its own, so that a fast client neither re-enters the codec nor starves others.
    Runnable next =
        () -> {
          bytesInFlight -= bytes;
          whole.onProgress.run();
          if (!queue.isEmpty()) {
            writeQueued(context);
            context.flush();
          }
        };
    context
        .write(whole.framing.apply(slice), promise)
        .addListener(_ -> context.executor().execute(next));
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    while (!queue.isEmpty()) {
      Write dropped = queue.remove();
      ReferenceCountUtil.release(dropped.message());
      dropped.promise().tryFailure(new ClosedChannelException());
    }
  }
}

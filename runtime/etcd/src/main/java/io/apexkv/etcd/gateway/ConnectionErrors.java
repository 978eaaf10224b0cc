package io.apexkv.etcd.gateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.timeout.ReadTimeoutException;
import java.io.IOException;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the exceptions of client connections. Only a bug gets a stack trace. */
public final class ConnectionErrors {

  private static final Logger LOG = LoggerFactory.getLogger(ConnectionErrors.class);

  private ConnectionErrors() {}

  public static void log(Throwable error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof SSLException || cause instanceof Http2Exception) {
        // The message of this exception is a dump of the client's plain text.
        LOG.info(
            "a client connection has failed: {}",
            cause instanceof NotSslRecordException ? "expected TLS" : cause.getMessage());
        return;
      }
      if (cause instanceof IOException || cause instanceof ReadTimeoutException) {
        return;
      }
    }
    LOG.error("a request has failed; this is a bug in ApexKV, please report it", error);
  }

  /**
   * Fails an HTTP/1.1 connection or an HTTP/2 stream, and frees what waits to be written. gRPC
   * clients retry after this error, unlike after a cancellation.
   */
  public static void abort(Channel channel) {
    Channel connection = channel instanceof Http2StreamChannel ? channel.parent() : channel;
    if (channel instanceof Http2StreamChannel && connection.isWritable()) {
      // The reset must not queue behind the replies.
      ChannelHandlerContext writer = channel.pipeline().context(SliceWriter.class);
      var _ =
          (writer == null ? channel : writer)
              .writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.INTERNAL_ERROR));
    } else {
      // The handlers would first wait for their own last bytes to be written.
      ChannelHandlerContext socket = connection.pipeline().firstContext();
      var _ = socket == null ? connection.close() : socket.close();
    }
  }
}

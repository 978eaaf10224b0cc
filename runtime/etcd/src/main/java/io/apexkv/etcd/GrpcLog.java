package io.apexkv.etcd;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;

/**
 * Redirects gRPC's logging to our log, which is non-blocking and suppresses repeats. gRPC itself
 * would print a stack trace for each early disconnect, on the event loop that serves all clients.
 */
final class GrpcLog extends Handler {

  /** A strong reference, because a garbage-collected logger loses its settings. */
  private static final Logger GRPC_LOGGER = Logger.getLogger("io.grpc");

  private GrpcLog() {
    setFormatter(new SimpleFormatter());
  }

  static synchronized void install() {
    if (GRPC_LOGGER.getUseParentHandlers()) {
      GRPC_LOGGER.setUseParentHandlers(false);
      GRPC_LOGGER.addHandler(new GrpcLog());
    }
  }

  @Override
  public void publish(LogRecord line) {
    var log = LoggerFactory.getLogger(GrpcLog.class);
    String message = getFormatter().formatMessage(line);
    Throwable cause = line.getThrown();
    if (line.getLevel().equals(Level.SEVERE)) {
      log.error("gRPC: {}", message, cause);
    } else {
      log.info("gRPC: {}{}", message, cause == null ? "" : ": " + cause.getMessage());
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}

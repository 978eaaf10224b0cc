package io.apexkv.etcd;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;

/**
 * Puts gRPC's messages into our log, which never waits and leaves out repetitions. gRPC itself
 * would print a stack trace for each caller that leaves early, on the thread that serves all
 * others.
 */
final class GrpcLog extends Handler {

  /** Java forgets the settings of a logger that nobody holds. */
  private static final Logger OF_GRPC = Logger.getLogger("io.grpc");

  private GrpcLog() {
    setFormatter(new SimpleFormatter());
  }

  static synchronized void install() {
    if (OF_GRPC.getUseParentHandlers()) {
      OF_GRPC.setUseParentHandlers(false);
      OF_GRPC.addHandler(new GrpcLog());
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

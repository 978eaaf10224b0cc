package io.apexkv.cli.log;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.rolling.RollingFileAppender;
import io.apexkv.http.ServedNode;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import net.logstash.logback.encoder.LogstashEncoder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a node's messages to standard output or to a file, one JSON object per line. A separate
 * thread writes them, because the event loop must not wait for a slow reader. If the reader is too
 * slow, messages are lost. Most repeated messages are left out ({@link Repetitions}).
 */
public final class Logs {

  private static final int QUEUED_LINES = 8192;
  private static final int FLUSH_MILLIS = 2_000;

  private static final RecentMessages RECENT = new RecentMessages();

  private Logs() {}

  /** The newest messages that were written, the oldest of them first. */
  public static List<ServedNode.Said> recent() {
    return RECENT.list();
  }

  /** Nothing is logged. Before a start, all messages of libraries go to standard output. */
  public static void turnOff() {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.OFF);
  }

  /**
   * Starts logging to standard output.
   *
   * @param level the least that is logged: error, warn, info, debug or trace
   */
  public static void start(String level) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    start(context, level, new ConsoleAppender<>());
  }

  /**
   * Starts logging.
   *
   * @param level the least that is logged: error, warn, info, debug or trace
   * @param file where to, or null for standard output
   * @param bytes the most that the file and its older parts take together
   * @throws IOException if the file can't be written
   */
  public static void start(String level, @Nullable Path file, long bytes) throws IOException {
    if (file == null) {
      start(level);
      return;
    }
    start((LoggerContext) LoggerFactory.getILoggerFactory(), level, file, bytes);
  }

  static void start(LoggerContext context, String level, Path file, long bytes) throws IOException {
    Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND).close();
    start(context, level, inParts(context, file, bytes));
  }

  private static RollingFileAppender<ILoggingEvent> inParts(
      LoggerContext context, Path file, long bytes) {
    RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
    appender.setFile(file.toString());
    OlderParts older = OlderParts.within(file, bytes);
    older.setContext(context);
    older.setParent(appender);
    older.start();
    appender.setRollingPolicy(older); // and it says when
    return appender;
  }

  private static void start(
      LoggerContext context, String level, OutputStreamAppender<ILoggingEvent> writer) {
    context.reset();
    LogstashEncoder encoder = new LogstashEncoder();
    encoder.setContext(context);
    encoder.start();
    writer.setContext(context);
    writer.setEncoder(encoder);
    writer.addFilter(new Repetitions(System::nanoTime));
    writer.addFilter(RECENT);
    writer.start();
    AsyncAppender queue = new AsyncAppender();
    queue.setContext(context);
    queue.setQueueSize(QUEUED_LINES);
    queue.setNeverBlock(true);
    queue.setMaxFlushTime(FLUSH_MILLIS);
    queue.addAppender(writer);
    queue.start();
    var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.toLevel(level, Level.INFO));
    root.addAppender(queue);
  }

  /** Writes what is queued, and ends. */
  public static void end() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.stop();
    }
  }
}

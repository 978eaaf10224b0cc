package io.apexkv.server.log;

import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.KeyValuePair;
import org.slf4j.event.Level;
import org.slf4j.event.LoggingEvent;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LoggingEventAware;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The logger of code that may run inside an application. Most applications print only a line's
 * message, and filter no repetitions. So there this logger also writes the key-value pairs into the
 * message, and applies a {@link RepetitionLimiter}. In ApexKV's own processes it changes nothing.
 */
public final class NodeLogger extends LegacyAbstractLogger implements LoggingEventAware {
  /** By thread, so that the nodes of one JVM do not hide each other's lines. */
  private static final Map<Thread, RepetitionLimiter> LIMITERS = new WeakHashMap<>();

  private static volatile boolean isEmbedded;

  private final transient Logger target;

  private NodeLogger(String name) {
    this.name = name;
    target = LoggerFactory.getLogger(name);
  }

  public static Logger of(Class<?> source) {
    return of(source.getName());
  }

  public static Logger of(String name) {
    return new NodeLogger(name);
  }

  /** Declares that an application owns the logging of this JVM. */
  public static void embed() {
    isEmbedded = true;
  }

  public static boolean isEmbedded() {
    return isEmbedded;
  }

  @Override
  public LoggingEventBuilder makeLoggingEventBuilder(Level level) {
    return isEmbedded
        ? super.makeLoggingEventBuilder(level)
        : target.makeLoggingEventBuilder(level);
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level,
      @Nullable Marker marker,
      String pattern,
      Object @Nullable [] arguments,
      @Nullable Throwable cause) {
    makeLoggingEventBuilder(level)
        .setCause(cause)
        .log(pattern, arguments == null ? new Object[0] : arguments);
  }

  @Override
  public void log(LoggingEvent event) {
    String message =
        MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray());
    List<KeyValuePair> pairs =
        new ArrayList<>(Objects.requireNonNullElse(event.getKeyValuePairs(), List.of()));
    long leftOut =
        event.getLevel().toInt() < Level.INFO.toInt()
            ? 0
            : limiter().admit(name, event.getMessage(), message, pairs, System.nanoTime());
    if (leftOut < 0) {
      return;
    }
    if (leftOut > 0) {
      pairs.add(new KeyValuePair(RepetitionLimiter.LEFT_OUT, leftOut));
    }
    LoggingEventBuilder line = target.atLevel(event.getLevel()).setCause(event.getThrowable());
    for (KeyValuePair pair : pairs) {
      line = line.addKeyValue(pair.key, pair.value);
    }
    List<String> fields = pairs.stream().map(pair -> pair.key + "=" + pair.value).toList();
    line.log(fields.isEmpty() ? message : message + " " + fields);
  }

  private static synchronized RepetitionLimiter limiter() {
    return LIMITERS.computeIfAbsent(Thread.currentThread(), _ -> new RepetitionLimiter());
  }

  @Override
  protected String getFullyQualifiedCallerName() {
    return NodeLogger.class.getName();
  }

  @Override
  public boolean isTraceEnabled() {
    return target.isTraceEnabled();
  }

  @Override
  public boolean isDebugEnabled() {
    return target.isDebugEnabled();
  }

  @Override
  public boolean isInfoEnabled() {
    return target.isInfoEnabled();
  }

  @Override
  public boolean isWarnEnabled() {
    return target.isWarnEnabled();
  }

  @Override
  public boolean isErrorEnabled() {
    return target.isErrorEnabled();
  }
}

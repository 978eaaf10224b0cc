package io.apexkv.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.apexkv.server.log.RepetitionLimiter;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.event.KeyValuePair;

/** Applies a {@link RepetitionLimiter} to all but debug lines. Used by one thread. */
final class Repetitions extends Filter<ILoggingEvent> {

  private final LongSupplier nanoClock;
  private final RepetitionLimiter limiter = new RepetitionLimiter();

  Repetitions(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  @Override
  public FilterReply decide(ILoggingEvent event) {
    if (event.getLevel().toInt() < Level.INFO_INT || !(event instanceof LoggingEvent line)) {
      return FilterReply.NEUTRAL;
    }
    long now = nanoClock.getAsLong();
    long leftOut =
        limiter.admit(
            line.getLoggerName(),
            line.getMessage(),
            line.getFormattedMessage(),
            pairsOf(line),
            now);
    if (leftOut < 0) {
      return FilterReply.DENY;
    }
    if (leftOut > 0) {
      line.addKeyValuePair(new KeyValuePair(RepetitionLimiter.LEFT_OUT, leftOut));
    }
    return FilterReply.NEUTRAL;
  }

  private static List<KeyValuePair> pairsOf(LoggingEvent line) {
    List<KeyValuePair> pairs = line.getKeyValuePairs();
    return pairs == null ? List.of() : pairs;
  }
}

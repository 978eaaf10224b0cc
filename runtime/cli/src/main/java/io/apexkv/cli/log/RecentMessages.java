package io.apexkv.cli.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.apexkv.http.ServedNode;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Keeps the newest messages for the dashboard. As the last filter, it sees those that are written.
 */
final class RecentMessages extends Filter<ILoggingEvent> {

  static final int MOST_MESSAGES = 50;
  static final int MOST_CHARACTERS = 300;

  private final ArrayDeque<ServedNode.Said> messages = new ArrayDeque<>();

  @Override
  public synchronized FilterReply decide(ILoggingEvent event) {
    StringBuilder text = new StringBuilder().append(event.getFormattedMessage());
    if (event.getKeyValuePairs() != null) {
      event.getKeyValuePairs().forEach(pair -> text.append("  " + pair.key + "=" + pair.value));
    }
    if (text.length() > MOST_CHARACTERS) {
      text.replace(MOST_CHARACTERS - 3, text.length(), "...");
    }
    if (messages.size() == MOST_MESSAGES) {
      messages.removeFirst();
    }
    messages.addLast(
        new ServedNode.Said(event.getTimeStamp(), event.getLevel().toString(), text.toString()));
    return FilterReply.NEUTRAL;
  }

  synchronized List<ServedNode.Said> list() {
    return List.copyOf(messages);
  }
}

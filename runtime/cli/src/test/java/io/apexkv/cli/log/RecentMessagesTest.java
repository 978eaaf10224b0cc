package io.apexkv.cli.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import org.junit.jupiter.api.Test;

class RecentMessagesTest {

  @Test
  void onlyTheBeginningsOfTheNewestMessagesAreKept() {
    RecentMessages recent = new RecentMessages();
    for (int i = 0; i <= RecentMessages.MOST_MESSAGES; i++) {
      LoggingEvent event = new LoggingEvent();
      event.setLevel(Level.INFO);
      event.setMessage(i + " long".repeat(1000));
      recent.decide(event);
    }
    assertTrue(recent.list().getFirst().text().startsWith("1 long"));
    assertEquals(RecentMessages.MOST_CHARACTERS, recent.list().getLast().text().length());
  }
}

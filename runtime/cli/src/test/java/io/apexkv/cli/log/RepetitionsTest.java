package io.apexkv.cli.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.apexkv.server.log.RepetitionLimiter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

class RepetitionsTest {

  private final Logger log = new LoggerContext().getLogger("io.apexkv.server.net.Peers");
  private final ListAppender<ILoggingEvent> written = new ListAppender<>();
  private long seconds;

  @BeforeEach
  void begin() {
    written.addFilter(new Repetitions(() -> TimeUnit.SECONDS.toNanos(seconds)));
    written.start();
    log.addAppender(written);
  }

  @Test
  void aPeerThatIsAwayForADayFillsALineAnHour() {
    List<Long> saidAt = new ArrayList<>();
    for (; seconds < 86_400; seconds++) {
      int before = written.list.size();
      noConnection(3, "Connection refused");
      if (written.list.size() > before) {
        saidAt.add(seconds);
      }
    }
    assertEquals(List.of(0L, 60L, 300L, 1_260L, 4_860L, 8_460L), saidAt.subList(0, 6));
    assertTrue(saidAt.size() < 30, saidAt::toString);
    assertEquals(0, leftOut(0));
    assertEquals(59, leftOut(1), "of each second in between");
    assertEquals(3_599, leftOut(4));
  }

  @Test
  void whoComesBackAndGoesAgainIsNews() {
    for (int time = 0; time < 3; time++) {
      log.atInfo().addKeyValue("peer", 3).log("peer connected");
      noConnection(3, "it closed the connection");
    }
    assertEquals(6, written.list.size());
  }

  @Test
  void everyPeerAndEveryReasonIsSaid() {
    for (int time = 0; time < 10; time++) {
      noConnection(2, "Connection refused");
      noConnection(3, "Connection refused");
      noConnection(3, "No route to host");
    }
    assertEquals(3, written.list.size());
  }

  @Test
  void oneHostWithManyConnectionsIsOneSubject() {
    for (int port = 1; port <= 10_000; port++) {
      log.atInfo().addKeyValue("remote", "10.0.0.9:" + port).log("closed a client's connection: x");
    }
    assertEquals(1, written.list.size());
  }

  @Test
  void linesThatAllDifferAreLimitedForEachMinute() {
    for (int host = 0; host < 1_000; host++) {
      log.atInfo().addKeyValue("remote", "10.0." + host + ":1").log("closed a connection");
    }
    assertEquals(RepetitionLimiter.LINES_A_MINUTE, written.list.size());
    seconds = 60;
    log.atInfo().addKeyValue("remote", "10.1.1.1:1").log("closed a connection");
    assertEquals(
        1_000 - RepetitionLimiter.LINES_A_MINUTE, leftOut(RepetitionLimiter.LINES_A_MINUTE));
  }

  @Test
  void aFrequentEventDoesNotSuppressOtherEventsOfItsGroup() {
    for (int bytes = 0; bytes < 1_000; bytes++) {
      log.atInfo().addKeyValue("group", 1).addKeyValue("bytes", bytes).log("SPILLED");
    }
    log.atWarn().addKeyValue("group", 1).log("DAMAGE_FOUND");
    log.atInfo().addKeyValue("group", 1).log("LEADER");
    assertEquals(RepetitionLimiter.LINES_A_MINUTE + 2, written.list.size());
  }

  @Test
  void messagesThatAllDifferAreStillLimited() {
    for (int reason = 0; reason < 1_000; reason++) {
      log.atWarn().addKeyValue("peer", 1).log("reason " + reason);
    }
    assertTrue(written.list.size() < 3 * RepetitionLimiter.LINES_A_MINUTE);
  }

  @Test
  void whatHadStoppedIsSaidAtOnce() {
    noConnection(3, "Connection refused");
    seconds = 59;
    noConnection(3, "Connection refused");
    assertEquals(1, written.list.size());
    seconds = 3_600;
    noConnection(3, "Connection refused");
    assertEquals(2, written.list.size());
  }

  @Test
  void eachChangeOfGossipsOpinionIsWritten() {
    for (String event : List.of("SERVER_ALIVE", "SERVER_DEAD", "SERVER_ALIVE")) {
      log.atInfo().addKeyValue("server", 5).log(event);
    }
    assertEquals(3, written.list.size());
  }

  private void noConnection(int peer, String reason) {
    log.atWarn().addKeyValue("peer", peer).log("no connection with peer: {}", reason);
  }

  private long leftOut(int line) {
    for (KeyValuePair pair : written.list.get(line).getKeyValuePairs()) {
      if (pair.key.equals(RepetitionLimiter.LEFT_OUT)) {
        return (long) pair.value;
      }
    }
    return 0;
  }
}

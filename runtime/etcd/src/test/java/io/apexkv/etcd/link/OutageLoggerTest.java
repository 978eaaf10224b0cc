package io.apexkv.etcd.link;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class OutageLoggerTest {
  private static final long SECOND = 1_000_000_000L;

  private long nowNanos;
  private final OutageLogger outage = new OutageLogger(() -> nowNanos);

  @Test
  void onlyAnOutageThatLastsIsLoggedAndEachErrorOnce() {
    assertFalse(outage.shouldLog("no leader"));
    nowNanos += 5 * SECOND;
    outage.clear();
    nowNanos += SECOND;
    assertFalse(outage.shouldLog("no leader"));
    nowNanos += SECOND;
    assertTrue(outage.shouldLog("no leader"));
    assertFalse(outage.shouldLog("no leader"));
    assertTrue(outage.shouldLog("refused"));
  }

  @Test
  void theFirstErrorOfALongAttemptIsLogged() {
    nowNanos += 60 * SECOND;
    assertTrue(outage.shouldLog("the import has failed"));
  }
}

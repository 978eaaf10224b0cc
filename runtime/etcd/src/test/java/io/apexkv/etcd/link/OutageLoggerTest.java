package io.apexkv.etcd.link;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class OutageLoggerTest {
  private static final long SECOND = 1_000_000_000L;

  @Test
  void onlyAnOutageThatLastsIsLoggedAndEachErrorOnce() {
    OutageLogger outage = new OutageLogger();
    assertFalse(outage.isNews(0, "no leader"));
    outage.clear();
    assertFalse(outage.isNews(5 * SECOND, "no leader"));
    assertFalse(outage.isNews(6 * SECOND, "no leader"));
    assertTrue(outage.isNews(7 * SECOND, "no leader"));
    assertFalse(outage.isNews(8 * SECOND, "no leader"));
    assertTrue(outage.isNews(8 * SECOND, "refused"));
  }
}

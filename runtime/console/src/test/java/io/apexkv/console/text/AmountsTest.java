package io.apexkv.console.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class AmountsTest {

  @Test
  void bytesHaveTheLargestUnitThatLeavesSomethingBeforeThePoint() {
    assertEquals("0 B", Amounts.bytes(0));
    assertEquals("1023 B", Amounts.bytes(1023));
    assertEquals("1 KiB", Amounts.bytes(1024));
    assertEquals("1.5 KiB", Amounts.bytes(1536));
    assertEquals("64 MiB", Amounts.bytes(64 << 20));
    assertEquals("8 GiB", Amounts.bytes(8L << 30));
  }

  @Test
  void spansHaveTheirTwoLargestUnits() {
    assertEquals("0s", Amounts.span(Duration.ofMillis(999)));
    assertEquals("59s", Amounts.span(Duration.ofSeconds(59)));
    assertEquals("3m7s", Amounts.span(Duration.ofSeconds(187)));
    assertEquals("1h0m", Amounts.span(Duration.ofHours(1)));
    assertEquals("2d4h", Amounts.span(Duration.ofHours(52)));
  }

  @Test
  void timesHaveThreeDigits() {
    assertEquals("0.21 ms", Amounts.took(210_000));
    assertEquals("38 ms", Amounts.took(38_100_000));
    assertEquals("1.24 s", Amounts.took(1_240_000_000));
  }

  @Test
  void nothingIsZeroPercentAndSomethingAtLeastOne() {
    assertEquals(0, Amounts.percent(0, 100));
    assertEquals(1, Amounts.percent(1, 1_000_000));
    assertEquals(100, Amounts.percent(7, 7));
  }
}

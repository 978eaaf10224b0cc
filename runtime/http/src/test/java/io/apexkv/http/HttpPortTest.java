package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Member;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpPortTest {

  @Test
  void aPortIsFixedOrAnOffset() {
    assertEquals("http://[::1]:9001", HttpPort.DEFAULT.url("[::1]:7001", false));
    assertEquals(7101, HttpPort.parse("+100").orElseThrow().of(7001));
    assertEquals(100, HttpPort.parse("100").orElseThrow().of(7001));
    assertTrue(HttpPort.parse("off").orElseThrow().obstacle(7001, List.of()).isPresent());
  }

  @Test
  void theDefaultTakesNoPortThatOthersMayCountOn() {
    assertFalse(HttpPort.DEFAULT.obstacle(7001, List.of(new Member(2, "a:19001"))).isPresent());
    assertTrue(HttpPort.DEFAULT.obstacle(7001, List.of(new Member(2, "a:9001"))).isPresent());
    assertTrue(HttpPort.DEFAULT.obstacle(40_000, List.of()).isPresent());
    HttpPort chosen = HttpPort.parse("+2000").orElseThrow();
    assertFalse(chosen.obstacle(63_535, List.of()).isPresent());
    assertTrue(chosen.obstacle(63_536, List.of()).isPresent());
  }
}

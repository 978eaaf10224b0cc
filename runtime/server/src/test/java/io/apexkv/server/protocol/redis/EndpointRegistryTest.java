package io.apexkv.server.protocol.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class EndpointRegistryTest {

  private final EndpointRegistry registry = new EndpointRegistry();

  @Test
  void anEndpointIsListedInItsScopeUntilItIsRemovedOrExpires() {
    registry.update("one", "a", true, 0);
    assertEquals("c 0", registry.update("two", "c", true, 0));
    assertEquals("a 5\nb 0", registry.update("one", "b", true, 5_000_000));
    assertEquals("a 5", registry.update("one", "b", false, 5_000_000));
    assertEquals(
        "b 0", registry.update("one", "b", true, EndpointRegistry.RETENTION.toNanos() + 1));
  }

  @Test
  void aReusedUrlLeavesItsOldScope() {
    registry.update("one", "a", true, 0);
    registry.update("two", "a", true, 0);
    assertEquals("b 0", registry.update("one", "b", true, 0));
  }

  @Test
  void theOldestReportIsEvicted() {
    registry.update("one", "old", true, 0);
    for (int i = 1; i < EndpointRegistry.MAX_ENDPOINTS; i++) {
      registry.update("two", "e" + i, true, 0);
    }
    assertEquals("new 0", registry.update("one", "new", true, 0));
  }
}

package io.apexkv.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.server.meter.EndpointCertificates;
import java.net.ProtocolException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class CertificateInventoryTest {

  private final CertificateInventory inventory = new CertificateInventory();

  private static Instant day(int number) {
    return Instant.EPOCH.plus(Duration.ofDays(number));
  }

  private static CertificateExpiry client(String subject, int lastDay) {
    return new CertificateExpiry(CertificateExpiry.Kind.CLIENT, day(lastDay), subject, "");
  }

  @Test
  void aCertificateCountsUntilItsSubjectPresentsANewerOne() {
    CertificateExpiry old = client("a", 100);
    CertificateExpiry renewed = client("a", 200);
    inventory.presented(old, day(0));
    assertEquals(List.of(old), inventory.inUse(day(90)), "its connection may still be open");
    inventory.presented(old, day(90));
    inventory.presented(renewed, day(90));
    assertEquals(List.of(renewed), inventory.inUse(day(90)));
    inventory.presented(old, day(91));
    inventory.presented(renewed, day(91));
    assertEquals(List.of(old, renewed), inventory.inUse(day(91)), "one client was not renewed");
    assertEquals(List.of(renewed), inventory.inUse(day(93)));
    assertEquals(List.of(), inventory.inUse(day(202)));
  }

  @Test
  void manyClientsDoNotDisplaceTheOneThatExpiresFirst() {
    for (int i = 0; i < 2 * CertificateInventory.MAX_CLIENT_CERTIFICATES; i++) {
      inventory.presented(client("c" + i, 10 + i), day(0));
    }
    assertEquals(client("c0", 10), inventory.inUse(day(0)).getFirst());
  }

  @Test
  void anySubjectSurvivesEncodingAndMalformedLinesAreRejected() throws ProtocolException {
    List<CertificateExpiry> odd = List.of(client("CN=é 100%\r\n+OK", 1), client("", 2));
    assertEquals(odd, CertificateExpiry.decode(CertificateExpiry.encode(odd)));
    for (String line :
        List.of("CLIENT", "X 1 a b", "CLIENT 1 % b", "CLIENT " + Long.MAX_VALUE + " a b")) {
      assertThrows(ProtocolException.class, () -> CertificateExpiry.decode(line));
    }
  }

  @Test
  void aStoppedEndpointIsForgotten() {
    EndpointCertificates endpoints = new EndpointCertificates();
    endpoints.report("host:2379", List.of(client("a", 9)), day(0));
    assertEquals("host:2379", endpoints.withOwn(ServerTls.NONE, day(0)).getFirst().endpoint());
    assertEquals(List.of(), endpoints.withOwn(ServerTls.NONE, day(1)));
  }
}

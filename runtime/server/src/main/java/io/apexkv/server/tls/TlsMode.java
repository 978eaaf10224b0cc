package io.apexkv.server.tls;

import java.util.Locale;

/** Whether the connections of servers, or those of clients, have TLS. */
public enum TlsMode {
  OFF,
  /** Plain text is accepted too, so that a running cluster can change over. */
  PREFER,
  REQUIRE;

  /** As in options. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}

package io.apexkv.server.tls;

import java.util.Locale;

/** Whether TLS is off, optional or required, for peer or client connections. */
public enum TlsMode {
  OFF,
  /** Plain text is accepted too, so that a running cluster can change over. */
  PREFER,
  REQUIRE;

  /** The mode's name in command-line options. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}

package io.apexkv.server.node;

import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsMode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Whether strangers on other machines could use a node. */
final class Exposure {

  private Exposure() {}

  /** A warning that names the next step; empty if they could not. */
  static Optional<String> of(NodeSettings settings, boolean isDefaultOff) {
    ServerTls tls = settings.tls();
    InetAddress address = new InetSocketAddress(settings.bind(), 0).getAddress();
    boolean needsLogin = isDefaultOff && tls.clients() == TlsMode.REQUIRE;
    if (tls.isClosed() || needsLogin || (address != null && address.isLoopbackAddress())) {
      return Optional.empty();
    }
    String lack =
        tls.clients() == TlsMode.REQUIRE
            ? "asks clients for no certificate (--tls-client-ca) and no login"
            : "does not require TLS (--tls-cert)";
    return Optional.of(
        "this node listens on "
            + settings.bind()
            + " and "
            + lack
            + ". Whoever reaches it can read and write everything; see docs/guides/tls.md");
  }
}

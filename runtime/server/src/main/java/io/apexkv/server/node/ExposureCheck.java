package io.apexkv.server.node;

import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsMode;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Checks whether a node is open to unauthenticated clients on other machines. */
final class ExposureCheck {

  private ExposureCheck() {}

  /** A warning with the remedy; empty if the node is not exposed. */
  static Optional<String> of(NodeSettings settings, boolean isDefaultOff) {
    ServerTls tls = settings.tls();
    boolean needsLogin = isDefaultOff && tls.clients() == TlsMode.REQUIRE;
    if (tls.requiresAuthentication()
        || needsLogin
        || (isLoopback(new InetSocketAddress(settings.bind(), 0))
            && settings.otherListeners().stream().allMatch(ExposureCheck::isLoopback))) {
      return Optional.empty();
    }
    String reason =
        tls.clients() == TlsMode.REQUIRE
            ? "asks clients for no certificate (--tls-client-ca) and no login"
            : "does not require TLS (--tls-cert)";
    return Optional.of(
        "this node listens on "
            + settings.bind()
            + " and "
            + reason
            + ". Whoever reaches it can read and write everything; see docs/guides/tls.md");
  }

  private static boolean isLoopback(InetSocketAddress address) {
    return !address.isUnresolved() && address.getAddress().isLoopbackAddress();
  }
}

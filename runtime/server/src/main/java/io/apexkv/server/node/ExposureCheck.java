package io.apexkv.server.node;

import io.apexkv.server.access.AuthState;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsMode;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Decides whether unauthenticated callers on other machines can use a node. */
public final class ExposureCheck {

  private ExposureCheck() {}

  /**
   * Refuses a node that would accept plain text beyond loopback without being asked to. Requiring a
   * login would not protect it, because a caller could pose as a server or read the traffic.
   *
   * @param remedy in the entry point's settings
   */
  public static void requireConsent(NodeSettings settings, String remedy) throws StartRefused {
    if (!settings.allowsPlainText() && !requiresTls(settings.tls()) && !isLocal(settings)) {
      throw new StartRefused(
          "this node would listen on '"
              + settings.bind()
              + "' and accept plain text, so other machines could read and write all keys.",
          remedy);
    }
  }

  /** Which anonymous callers the node admits from beyond loopback. */
  static AuthState.RemoteAnonymous remoteAnonymous(NodeSettings settings) {
    if (settings.allowsPlainText()) {
      return AuthState.RemoteAnonymous.ALL;
    }
    return settings.tls().authenticatesPeers()
        ? AuthState.RemoteAnonymous.NONE
        : AuthState.RemoteAnonymous.MEMBERS;
  }

  /** A warning with the remedy; empty if the node is not exposed. */
  static Optional<String> of(NodeSettings settings, boolean isDefaultOff) {
    ServerTls tls = settings.tls();
    boolean needsLogin =
        (isDefaultOff && tls.clients() == TlsMode.REQUIRE)
            || (requiresTls(tls) && !settings.allowsPlainText());
    if (tls.requiresAuthentication() || needsLogin || isLocal(settings)) {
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

  private static boolean requiresTls(ServerTls tls) {
    return tls.clients() == TlsMode.REQUIRE && tls.authenticatesPeers();
  }

  private static boolean isLocal(NodeSettings settings) {
    return isLoopback(new InetSocketAddress(settings.bind(), 0))
        && settings.otherListeners().stream().allMatch(ExposureCheck::isLoopback);
  }

  private static boolean isLoopback(InetSocketAddress address) {
    return !address.isUnresolved() && address.getAddress().isLoopbackAddress();
  }
}

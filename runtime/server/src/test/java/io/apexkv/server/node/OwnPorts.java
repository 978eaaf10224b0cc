package io.apexkv.server.node;

import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;

/**
 * Ports that stay free until a node of this Java's tests listens on them. One that the system has
 * chosen does not: it may give it to another test, or to any connection that goes out.
 *
 * <p>These lie below the system's, and above those of local clusters. A Java owns a block of them
 * for as long as it listens on the first one.
 */
final class OwnPorts {

  private static final int FIRST = 32_128;
  private static final int END = 32_768;
  private static final int BLOCK = 64;

  private static @Nullable ServerSocket claim;
  private static int given;

  private OwnPorts() {}

  static synchronized int next() throws IOException {
    claim = claim == null ? claimBlock() : claim;
    for (int tried = 1; tried < BLOCK; tried++) {
      int port = claim.getLocalPort() + 1 + given++ % (BLOCK - 1);
      try (var _ = listen(port);
          var _ = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
        return port;
      } catch (BindException stillInUse) {
        // The next one may be free.
      }
    }
    throw new BindException("all ports behind " + claim.getLocalPort() + " are in use");
  }

  private static ServerSocket claimBlock() throws IOException {
    for (int port = FIRST; port < END; port += BLOCK) {
      try {
        return listen(port);
      } catch (BindException ofAnotherJava) {
        // The next one may be free.
      }
    }
    throw new BindException("other tests own all ports from " + FIRST + " to " + END);
  }

  private static ServerSocket listen(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}

package io.apexkv.cli.node;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.apexkv.admin.health.NodeReadiness;
import io.apexkv.server.node.NodeSettings;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.LoggerFactory;

/**
 * Reports readiness to systemd, for units with {@code Type=notify}. Java has no Unix datagram
 * sockets, so it calls the C library.
 */
final class SystemdNotifier {
  private static final short AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final String READY = "READY=1";

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private SystemdNotifier() {}

  /** Waits in the background, if systemd expects a notification. */
  static void notifyWhenReady(NodeSettings node, BooleanSupplier endpointServes) {
    String path = System.getenv().getOrDefault("NOTIFY_SOCKET", "");
    if (!path.isEmpty()) {
      Thread.ofPlatform()
          .daemon()
          .name("systemd")
          .start(() -> run(path, new NodeReadiness(node), endpointServes));
    }
  }

  private static void run(String path, NodeReadiness readiness, BooleanSupplier endpointServes) {
    try {
      while (!endpointServes.getAsBoolean() || readiness.evaluate().notReadyReason() != null) {
        Thread.sleep(POLL_INTERVAL);
      }
      send(path.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8));
    } catch (Throwable failed) {
      LoggerFactory.getLogger("io.apexkv.cli.asetcd.SystemdNotifier")
          .warn("can't notify systemd at {}: {}", path, failed.toString());
    }
  }

  private static void send(byte[] path) throws Throwable {
    byte[] address =
        ByteBuffer.allocate(Short.BYTES + path.length)
            .order(ByteOrder.nativeOrder())
            .putShort(AF_UNIX)
            .put(path)
            .array();
    int socket =
        (int)
            function("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT)
                .invoke(AF_UNIX, SOCK_DGRAM, 0);
    try (Arena arena = Arena.ofConfined()) {
      MethodHandle sendTo =
          function("sendto", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT);
      if ((long)
              sendTo.invoke(
                  socket,
                  arena.allocateFrom(READY),
                  READY.length(),
                  0,
                  arena.allocateFrom(JAVA_BYTE, address),
                  address.length)
          < 0) {
        throw new IOException("sendto has failed");
      }
    } finally {
      function("close", JAVA_INT, JAVA_INT).invoke(socket);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle function(
      String name, MemoryLayout result, MemoryLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, parameters));
  }
}

package io.apexkv.admin.bootstrap;

import io.apexkv.admin.NodeDialer;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Hello;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.tls.ServerTls;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

/**
 * The port of a node that waits. Each connection gets the {@link Founder}'s line, and is closed.
 * The line has the form of a Redis error, so redis-cli and netcat show why nothing is served.
 *
 * <p>It also notices servers that connect: they expect a node that has run here before.
 */
final class FounderPort implements AutoCloseable {

  private static final int MOST_BYTES = 1024;

  /** How long a connection may stay silent before it gets the line. */
  private static final int SILENCE_MILLIS = 500;

  private static final int HANDSHAKE_MILLIS = 5_000;
  private static final Duration LISTEN_POLL = Duration.ofMillis(10);

  /** A server redials a peer that has refused it within half a second, and a silent one later. */
  private static final long LISTEN_NANOS = 3_000_000_000L;

  /** Loopback is never silent. */
  private static final long LOOPBACK_LISTEN_NANOS = 1_250_000_000L;

  private final List<ServerSocketChannel> listeners;
  private final ServerTls tls;
  private final List<Thread> threads = new ArrayList<>();
  private final long listensUntilNanos;

  /** The connections that have arrived in that time, and may still turn out to be a server's. */
  private final AtomicInteger undecided = new AtomicInteger();

  private volatile Founder told;
  private volatile boolean wasGreeted;

  FounderPort(NodeSettings settings, Founder first) throws StartRefused {
    tls = settings.tls();
    listeners = Node.listen(settings);
    listensUntilNanos =
        System.nanoTime() + (settings.listsOnlyLoopback() ? LOOPBACK_LISTEN_NANOS : LISTEN_NANOS);
    told = first;
    for (ServerSocketChannel each : listeners) {
      threads.add(Thread.ofPlatform().daemon().name("founder").start(() -> serve(each)));
    }
  }

  /** Tells this from now on. It must be durable. */
  void tell(Founder founder) {
    told = founder;
  }

  /** Whether the port has been open so long that a running server would have connected. */
  boolean hasListened() {
    return System.nanoTime() - listensUntilNanos >= 0 && undecided.get() == 0;
  }

  /** Waits until it {@link #hasListened}, at most for this time. */
  void listen(Duration timeout) throws InterruptedException {
    if (!Deadline.after(timeout).await(LISTEN_POLL, this::hasListened) && Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** Whether a server of any cluster has connected. */
  boolean wasGreeted() {
    return wasGreeted;
  }

  private void serve(ServerSocketChannel listener) {
    while (listener.isOpen()) {
      try {
        Socket asker = listener.accept().socket();
        int count = System.nanoTime() - listensUntilNanos < 0 ? 1 : 0;
        undecided.addAndGet(count);
        Thread.startVirtualThread(
            () -> {
              try {
                answer(asker);
              } finally {
                undecided.addAndGet(-count);
              }
            });
      } catch (IOException gone) {
        // The other side asks again, or the port was closed.
      }
    }
  }

  private void answer(Socket asker) {
    try (asker) {
      int first = firstByte(asker);
      if (first != ServerTls.FIRST_BYTE || !tls.isOn()) {
        answer(asker, first, null);
        return;
      }
      try (SSLSocket secured = tls.accepting(asker)) {
        secured.setSoTimeout(HANDSHAKE_MILLIS);
        secured.startHandshake();
        answer(secured, firstByte(secured), secured.getSession());
      }
    } catch (IOException gone) {
      // The other side asks again.
    }
  }

  private void answer(Socket asker, int first, @Nullable SSLSession session) throws IOException {
    if (first >= 0 && greets(asker, first) && tls.peerRejection(session).isEmpty()) {
      wasGreeted = true;
    }
    String line = "-LOADING " + told.line() + "\r\n";
    asker.getOutputStream().write(line.getBytes(StandardCharsets.US_ASCII));
  }

  /** Negative if the other side is silent. */
  private static int firstByte(Socket asker) throws IOException {
    asker.setSoTimeout(SILENCE_MILLIS);
    try {
      return asker.getInputStream().read();
    } catch (SocketTimeoutException silent) {
      return -1;
    }
  }

  /** Whether the first bytes are a server's HELLO, which is written at once. */
  private static boolean greets(Socket asker, int first) throws IOException {
    InputStream in = asker.getInputStream();
    byte[] rest = in.readNBytes(Math.min(in.available(), MOST_BYTES));
    ByteBuffer bytes = ByteBuffer.allocate(1 + rest.length).put((byte) first).put(rest);
    return Hello.isHello(bytes, 0, bytes.capacity(), new Crc());
  }

  /** Empty if no founder waits at the address. */
  static Optional<Founder> ask(NodeDialer dialer, String address, Duration timeout) {
    try (Socket socket = dialer.socket(address, timeout)) {
      socket.shutdownOutput();
      byte[] bytes = socket.getInputStream().readNBytes(MOST_BYTES);
      String line = new String(bytes, StandardCharsets.US_ASCII);
      return line.endsWith("\r\n") ? Founder.parse(line) : Optional.empty();
    } catch (IOException absent) {
      return Optional.empty();
    }
  }

  /** The port is free when this returns. */
  @Override
  public void close() throws IOException {
    for (ServerSocketChannel listener : listeners) {
      listener.close();
    }
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}

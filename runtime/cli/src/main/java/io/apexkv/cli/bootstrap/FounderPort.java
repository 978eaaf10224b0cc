package io.apexkv.cli.bootstrap;

import io.apexkv.client.core.Address;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * The port of a node that waits. Each connection gets the {@link Founder}'s line, and is closed.
 * The line has the form of a Redis error, so redis-cli and netcat show why nothing is served.
 */
final class FounderPort implements AutoCloseable {

  private static final int MOST_BYTES = 1024;

  private final ServerSocketChannel listener;
  private final Thread thread;
  private volatile Founder told;

  FounderPort(String bind, int port, Founder first) throws StartRefused {
    listener = Node.listen(bind, port);
    told = first;
    thread = Thread.ofPlatform().daemon().name("founder").start(this::serve);
  }

  /** Tells this from now on. It must be durable. */
  void tell(Founder founder) {
    told = founder;
  }

  private void serve() {
    while (listener.isOpen()) {
      try (SocketChannel asker = listener.accept()) {
        asker.write(StandardCharsets.US_ASCII.encode("-LOADING " + told.line() + "\r\n"));
      } catch (IOException gone) {
        // The other side asks again, or the port was closed.
      }
    }
  }

  /** Empty if no founder waits at the address. */
  static Optional<Founder> ask(String address, Duration patience) {
    try (Socket socket = new Socket()) {
      Address parsed = Address.parse(address);
      int millis = (int) patience.toMillis();
      socket.connect(new InetSocketAddress(parsed.host(), parsed.port()), millis);
      socket.setSoTimeout(millis);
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
    listener.close();
    try {
      thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}

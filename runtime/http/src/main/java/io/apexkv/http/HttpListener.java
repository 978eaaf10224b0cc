package io.apexkv.http;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.access.Audit;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.access.FairShareTracker;
import io.apexkv.server.tls.ServerTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Accepts HTTP connections, and gives each a virtual thread.
 *
 * <p>It never rejects a new connection, which may be a health check. At the connection limit, it
 * evicts the least recently used connection of the caller with the most connections. {@linkplain
 * #pin Pinned} connections are exempt, and the routes pin fewer than the limit.
 */
final class HttpListener implements AutoCloseable {

  /** Answers one request. */
  interface Handler {
    void handle(HttpCall call) throws IOException;
  }

  private static final int BACKLOG = 4096;
  private static final Duration WATCHDOG_INTERVAL = Duration.ofSeconds(1);
  private static final long PAUSE_MILLIS = 20;
  private static final long STOP_SECONDS = 1;

  private static final long BODY_BYTES = 256L << 20;

  final Handler handler;
  final Duration writeTimeout;
  final ServerTls tls;
  final Audit audit;
  final AuthState logins;
  final Quota largeHeads = new Quota(128, "requests with large headers");
  final BodyBuffer.Budget bodies = new BodyBuffer.Budget(BODY_BYTES);

  private final ServerSocket socket = new ServerSocket();
  private final int maxConnections;
  private final Semaphore slots;
  private final Set<HttpConnection> open = ConcurrentHashMap.newKeySet();

  /** The connections that may be evicted. Guarded by this. */
  private final FairShareTracker<HttpConnection> evictable = new FairShareTracker<>();

  private final Thread acceptor;
  private final Thread watchdog;

  /**
   * @param writeTimeout how long a client may take to read the next 16 KiB of a response
   * @throws IOException if the port is in use
   */
  HttpListener(
      InetSocketAddress address,
      ServerTls tls,
      Audit audit,
      AuthState logins,
      int maxConnections,
      Duration writeTimeout,
      Handler handler)
      throws IOException {
    this.maxConnections = maxConnections;
    this.writeTimeout = writeTimeout;
    this.tls = tls;
    this.audit = audit;
    this.logins = logins;
    this.handler = handler;
    slots = new Semaphore(maxConnections);
    try {
      socket.bind(address, BACKLOG);
    } catch (IOException taken) {
      socket.close();
      throw taken;
    }
    acceptor = Thread.ofVirtual().name("http-listener").start(this::acceptAll);
    watchdog = Thread.ofVirtual().name("http-patrol").start(this::watchdog);
  }

  int port() {
    return socket.getLocalPort();
  }

  boolean isStopping() {
    return socket.isClosed();
  }

  private void acceptAll() {
    try {
      while (!isStopping()) {
        try {
          admit(socket.accept());
        } catch (IOException noFile) {
          Thread.sleep(PAUSE_MILLIS);
        }
      }
    } catch (InterruptedException stopped) {
      // close() does the rest.
    }
  }

  private void admit(Socket accepted) throws IOException, InterruptedException {
    try {
      acquireSlot();
    } catch (InterruptedException stopped) {
      accepted.close();
      throw stopped;
    }
    HttpConnection connection = new HttpConnection(this, accepted);
    open.add(connection);
    touch(connection);
    connection.start();
  }

  private void acquireSlot() throws InterruptedException {
    boolean hasSlot = slots.tryAcquire();
    while (!hasSlot) {
      HttpConnection oldest = takeOldest();
      if (oldest != null) {
        oldest.abort();
      }
      hasSlot = slots.tryAcquire(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private synchronized @Nullable HttpConnection takeOldest() {
    HttpConnection oldest = evictable.oldestOfLargest();
    if (oldest != null) {
      evictable.remove(oldest);
    }
    return oldest;
  }

  /** Marks a connection as most recently used, at the start and the end of a request. */
  synchronized void touch(HttpConnection connection) {
    evictable.add(connection.caller(), connection, 1);
  }

  /** Like {@link #touch}, but a pinned connection stays pinned. */
  synchronized void touchUnlessPinned(HttpConnection connection) {
    if (evictable.has(connection)) {
      touch(connection);
    }
  }

  /**
   * Protects a connection from eviction until its response is buffered.
   *
   * @return false if it is being closed already
   */
  synchronized boolean pin(HttpConnection connection) {
    return evictable.remove(connection);
  }

  /** The last thing that a connection's thread does. */
  synchronized void closed(HttpConnection connection) {
    evictable.remove(connection);
    open.remove(connection);
    slots.release();
  }

  /** Enforces write timeouts, which sockets lack. */
  private void watchdog() {
    try {
      while (true) {
        Thread.sleep(WATCHDOG_INTERVAL);
        open.forEach(HttpConnection::abortIfLate);
      }
    } catch (InterruptedException stopped) {
      // close() does the rest.
    }
  }

  /** Gives pending requests a second to end, and closes all connections. */
  @Override
  public void close() {
    try {
      socket.close();
      acceptor.interrupt();
      acceptor.join();
      open.forEach(HttpConnection::abortIfIdle);
      if (slots.tryAcquire(maxConnections, STOP_SECONDS, TimeUnit.SECONDS)) {
        slots.release(maxConnections);
      }
    } catch (IOException failed) {
      // The connections are closed all the same.
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    open.forEach(HttpConnection::abort);
    watchdog.interrupt();
  }
}

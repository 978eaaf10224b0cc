package io.apexkv.http;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.access.Audit;
import io.apexkv.server.access.CallerShares;
import io.apexkv.server.access.Logins;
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
 * Accepts connections, and gives each a virtual thread.
 *
 * <p>It never turns a new connection away, because that may be a health check. If all places are
 * taken, the caller with most connections loses the one that has gone longest without a request.
 * Only a connection that is {@linkplain #keep kept} is safe from that, and the routes keep fewer
 * than there are places.
 */
final class HttpListener implements AutoCloseable {

  /** Answers one request. */
  interface Handler {
    void handle(HttpCall call) throws IOException;
  }

  private static final int BACKLOG = 4096;
  private static final Duration PATROL = Duration.ofSeconds(1);
  private static final long PAUSE_MILLIS = 20;
  private static final long STOP_SECONDS = 1;

  final Handler handler;
  final Duration forAnswer;
  final ServerTls tls;
  final Audit audit;
  final Logins logins;
  final Quota largeHeads = new Quota(128, "requests with large headers");

  private final ServerSocket socket = new ServerSocket();
  private final int mostConnections;
  private final Semaphore places;
  private final Set<HttpConnection> open = ConcurrentHashMap.newKeySet();

  /** Those that may be closed to make room. Guarded by this. */
  private final CallerShares<HttpConnection> spare = new CallerShares<>();

  private final Thread acceptor;
  private final Thread patrol;

  /**
   * @param forAnswer how long a client may take to read an answer, or one event of it
   * @throws IOException if the port is not free
   */
  HttpListener(
      InetSocketAddress address,
      ServerTls tls,
      Audit audit,
      Logins logins,
      int mostConnections,
      Duration forAnswer,
      Handler handler)
      throws IOException {
    this.mostConnections = mostConnections;
    this.forAnswer = forAnswer;
    this.tls = tls;
    this.audit = audit;
    this.logins = logins;
    this.handler = handler;
    places = new Semaphore(mostConnections);
    try {
      socket.bind(address, BACKLOG);
    } catch (IOException taken) {
      socket.close();
      throw taken;
    }
    acceptor = Thread.ofVirtual().name("http-listener").start(this::acceptAll);
    patrol = Thread.ofVirtual().name("http-patrol").start(this::patrol);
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
      takePlace();
    } catch (InterruptedException stopped) {
      accepted.close();
      throw stopped;
    }
    HttpConnection connection = new HttpConnection(this, accepted);
    open.add(connection);
    used(connection);
    connection.start();
  }

  private void takePlace() throws InterruptedException {
    boolean hasPlace = places.tryAcquire();
    while (!hasPlace) {
      HttpConnection oldest = takeOldest();
      if (oldest != null) {
        oldest.abort();
      }
      hasPlace = places.tryAcquire(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private synchronized @Nullable HttpConnection takeOldest() {
    HttpConnection oldest = spare.oldestOfLargest();
    if (oldest != null) {
      spare.remove(oldest);
    }
    return oldest;
  }

  /**
   * A request has begun or ended. So this connection is its caller's last one to be closed for
   * room.
   */
  synchronized void used(HttpConnection connection) {
    spare.add(connection.caller(), connection, 1);
  }

  /**
   * Protects a connection until its request has ended.
   *
   * @return false if it is being closed already
   */
  synchronized boolean keep(HttpConnection connection) {
    return spare.remove(connection);
  }

  /** The last thing that a connection's thread does. */
  synchronized void closed(HttpConnection connection) {
    spare.remove(connection);
    open.remove(connection);
    places.release();
  }

  /** A socket has no time limit for writes. */
  private void patrol() {
    try {
      while (true) {
        Thread.sleep(PATROL);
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
      if (places.tryAcquire(mostConnections, STOP_SECONDS, TimeUnit.SECONDS)) {
        places.release(mostConnections);
      }
    } catch (IOException failed) {
      // The connections are closed all the same.
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    open.forEach(HttpConnection::abort);
    patrol.interrupt();
  }
}

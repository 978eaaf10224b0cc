package io.apexkv.http;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.access.AuditEvent;
import io.apexkv.server.access.AuthContext;
import io.apexkv.server.access.RemoteCaller;
import io.apexkv.server.tls.ServerTls;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.PushbackInputStream;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

/** Serves the requests of one HTTP connection sequentially, on a virtual thread. */
final class HttpConnection {

  /** Longer than the pools of common clients and load balancers keep an idle connection. */
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(5);

  private static final long NO_DEADLINE = Long.MIN_VALUE;

  final BodyBuffer buffer;

  private final HttpListener listener;
  private final Socket accepted;

  /** The accepted socket, or the TLS socket that wraps it. */
  private volatile Socket socket;

  private final Thread thread = Thread.ofVirtual().name("http").unstarted(this::run);

  /** The client, which is anonymous until the TLS handshake completes. */
  private volatile RemoteCaller caller;

  /** Null until the first request to a protected endpoint. */
  private @Nullable AuthContext authContext;

  private volatile boolean isIdle = true;
  private volatile long writeDeadlineNanos = NO_DEADLINE;

  HttpConnection(HttpListener listener, Socket socket) {
    this.listener = listener;
    this.accepted = socket;
    this.socket = socket;
    caller = RemoteCaller.at(socket.getInetAddress());
    buffer = new BodyBuffer(this, listener.bodies);
  }

  RemoteCaller caller() {
    return caller;
  }

  void start() {
    thread.start();
  }

  private void run() {
    try (accepted) {
      accepted.setTcpNoDelay(true);
      InputStream input = listener.tls.isOn() ? plainOrTls() : accepted.getInputStream();
      RequestReader reader = new RequestReader(socket, input);
      Duration timeout = RequestReader.REQUEST_TIMEOUT;
      while (!listener.isStopping() && reader.awaitRequest(timeout)) {
        isIdle = false;
        listener.touch(this);
        boolean keepAlive = answer(reader);
        listener.touch(this);
        buffer.send();
        isIdle = true;
        if (!keepAlive || !reader.skipBody()) {
          socket.shutdownOutput();
          reader.skipAll();
          return;
        }
        timeout = IDLE_TIMEOUT;
      }
    } catch (IOException gone) {
      // The client has disconnected, timed out, or was evicted.
    } finally {
      buffer.clear();
      listener.closed(this);
    }
  }

  /** Detects TLS by the first byte, as on the node's main port. */
  private InputStream plainOrTls() throws IOException {
    accepted.setSoTimeout((int) RequestReader.REQUEST_TIMEOUT.toMillis());
    PushbackInputStream plain = new PushbackInputStream(accepted.getInputStream());
    int first = plain.read();
    if (first == ServerTls.FIRST_BYTE) {
      writeDeadlineNanos = System.nanoTime() + HANDSHAKE_TIMEOUT.toNanos();
      SSLSocket secured = listener.tls.accepting(accepted);
      try {
        secured.startHandshake();
      } catch (SSLException failed) {
        auditRefusal("its TLS handshake failed: " + failed.getMessage());
        throw failed;
      }
      caller = listener.tls.caller(caller.address(), secured.getSession());
      writeDeadlineNanos = NO_DEADLINE;
      socket = secured;
      return secured.getInputStream();
    }
    if (first >= 0) {
      plain.unread(first);
    }
    return plain;
  }

  /** Refuses a caller that lacks TLS or a certificate, and could not log in. */
  AuthContext requireAdmission() throws HttpRefusal {
    SSLSession session = socket instanceof SSLSocket secured ? secured.getSession() : null;
    if (authContext == null) {
      authContext =
          new AuthContext(
              listener.logins,
              listener.tls.connectionInfo(caller, AuditEvent.EntryPoint.HTTP, session));
    }
    Optional<String> rejection = listener.tls.clientRejection(session).or(authContext::refusal);
    if (rejection.isPresent()) {
      auditRefusal(rejection.get());
      throw new HttpRefusal(403, "REFUSED", "You are not let in: " + rejection.get() + ".");
    }
    listener.tls.admitted(session);
    return authContext;
  }

  /** Charges this connection to a user's quotas from now on. */
  void identify(RemoteCaller user) {
    caller = user;
  }

  void auditRefusal(String reason) {
    listener.audit.refusal(caller, AuditEvent.EntryPoint.HTTP, reason);
  }

  /** Returns whether another request may follow. */
  private boolean answer(RequestReader reader) throws IOException {
    try (Quota.Claim large = listener.largeHeads.claim(this)) {
      HttpCall call = new HttpCall(this, reader.read(large));
      call.inviteBody();
      listener.handler.handle(call);
      return call.leavesConnectionOpen();
    } catch (RequestReader.Invalid invalid) {
      invalid.refusal.answer(new HttpCall(this, HttpRequest.UNREADABLE));
      return false;
    }
  }

  /** Blocks until the socket has taken the bytes, or the write timeout has closed it. */
  void write(byte[] bytes) throws IOException {
    writeDeadlineNanos = System.nanoTime() + listener.writeTimeout.toNanos();
    socket.getOutputStream().write(bytes);
    writeDeadlineNanos = NO_DEADLINE;
  }

  /** Lets idle connections be evicted before this one. */
  void madeProgress() {
    listener.touchUnlessPinned(this);
  }

  boolean isLastRequest() {
    return listener.isStopping();
  }

  /** Protects this connection from eviction until its response is buffered. */
  void pin() throws IOException {
    if (!listener.pin(this)) {
      throw new SocketException("closed to make room");
    }
  }

  /** Runs an action when the client has closed its side. No further request can be read. */
  void onClientClose(Runnable action) {
    Thread.ofVirtual()
        .name("http-end")
        .start(
            () -> {
              try {
                socket.setSoTimeout(0);
                while (socket.getInputStream().read() >= 0) {
                  // Discard pipelined requests.
                }
              } catch (IOException gone) {
                // An error counts as a close too.
              }
              action.run();
            });
  }

  /** Closes the connection, and briefly waits for its request to release its resources. */
  void abortAndWait() throws InterruptedIOException {
    abort();
    try {
      var _ = thread.join(Duration.ofSeconds(1));
    } catch (InterruptedException stopped) {
      throw new InterruptedIOException("closed while it waited for another connection");
    }
  }

  void abortIfLate() {
    long deadlineNanos = writeDeadlineNanos;
    if (deadlineNanos != NO_DEADLINE && System.nanoTime() - deadlineNanos > 0) {
      abort();
    } else if (deadlineNanos != NO_DEADLINE) {
      // Retries the write. Linux would wake it only when a third of the socket's buffer is free.
      LockSupport.unpark(thread);
    }
  }

  void abortIfIdle() {
    if (isIdle) {
      abort();
    }
  }

  /** Closes the connection, from any thread. */
  void abort() {
    try {
      accepted.close(); // TLS would wait for a write that is stuck
    } catch (IOException failed) {
      // The interrupt closes it too.
    }
    thread.interrupt();
  }
}

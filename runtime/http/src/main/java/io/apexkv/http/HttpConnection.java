package io.apexkv.http;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.access.AuditEvent;
import io.apexkv.server.access.Badge;
import io.apexkv.server.access.RemoteCaller;
import io.apexkv.server.tls.ServerTls;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

/** One client's connection: its requests, one after the other. */
final class HttpConnection {

  /** Longer than the pools of common clients and load balancers keep an idle connection. */
  private static final Duration IDLE = Duration.ofMinutes(2);

  private static final Duration FOR_HANDSHAKE = Duration.ofSeconds(5);

  private static final long NO_DEADLINE = Long.MIN_VALUE;

  private final HttpListener listener;
  private final Socket accepted;

  /** The accepted one, or TLS on top of it. */
  private volatile Socket socket;

  private final Thread thread = Thread.ofVirtual().name("http").unstarted(this::run);

  /** It has no name until its handshake has ended. */
  private volatile RemoteCaller caller;

  /** Null until its first request that is not for everybody. */
  private @Nullable Badge badge;

  private volatile boolean isIdle = true;
  private volatile long answerDeadlineNanos = NO_DEADLINE;

  HttpConnection(HttpListener listener, Socket socket) {
    this.listener = listener;
    this.accepted = socket;
    this.socket = socket;
    caller = RemoteCaller.at(socket.getInetAddress());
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
      Duration patience = RequestReader.FOR_REQUEST;
      while (!listener.isStopping() && reader.awaitRequest(patience)) {
        isIdle = false;
        listener.used(this);
        boolean goesOn = answer(reader);
        isIdle = true;
        answerDeadlineNanos = NO_DEADLINE;
        listener.used(this);
        if (!goesOn || !reader.skipBody()) {
          socket.shutdownOutput();
          reader.skipAll();
          return;
        }
        patience = IDLE;
      }
    } catch (IOException gone) {
      // The client has left or was too slow, or another one needed the place.
    } finally {
      listener.closed(this);
    }
  }

  /** The first byte tells, as on the node's own port. */
  private InputStream plainOrTls() throws IOException {
    accepted.setSoTimeout((int) RequestReader.FOR_REQUEST.toMillis());
    PushbackInputStream plain = new PushbackInputStream(accepted.getInputStream());
    int first = plain.read();
    if (first == ServerTls.FIRST_BYTE) {
      answerDeadlineNanos = System.nanoTime() + FOR_HANDSHAKE.toNanos();
      SSLSocket secured = listener.tls.accepting(accepted);
      try {
        secured.startHandshake();
      } catch (SSLException failed) {
        auditRefusal("its TLS handshake failed: " + failed.getMessage());
        throw failed;
      }
      caller = listener.tls.caller(caller.address(), secured.getSession());
      answerDeadlineNanos = NO_DEADLINE;
      socket = secured;
      return secured.getInputStream();
    }
    if (first >= 0) {
      plain.unread(first);
    }
    return plain;
  }

  /** Refuses a caller that lacks TLS or a certificate, and could not log in. */
  Badge requireAdmission() throws HttpRefusal {
    SSLSession session = socket instanceof SSLSocket secured ? secured.getSession() : null;
    if (badge == null) {
      badge =
          new Badge(listener.logins, listener.tls.arrival(caller, AuditEvent.Door.HTTP, session));
    }
    Optional<String> lack = listener.tls.refusalOfClient(session).or(badge::refusal);
    if (lack.isPresent()) {
      auditRefusal(lack.get());
      throw new HttpRefusal(403, "REFUSED", "You are not let in: " + lack.get() + ".");
    }
    listener.tls.admitted(session);
    return badge;
  }

  /** Its places count for this user from now on. */
  void identify(RemoteCaller user) {
    caller = user;
  }

  void auditRefusal(String reason) {
    listener.audit.refusal(caller, AuditEvent.Door.HTTP, reason);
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

  OutputStream output() throws IOException {
    return socket.getOutputStream();
  }

  boolean isLastRequest() {
    return listener.isStopping();
  }

  /** Until its request has ended, this connection is not closed to make room for another. */
  void keep() throws IOException {
    if (!listener.keep(this)) {
      throw new SocketException("closed to make room");
    }
  }

  /** Runs an action when the client has closed its side. No further request can be read. */
  void whenClientEnds(Runnable action) {
    Thread.ofVirtual()
        .name("http-end")
        .start(
            () -> {
              try {
                socket.setSoTimeout(0);
                while (socket.getInputStream().read() >= 0) {
                  // Requests behind the last one get no answer.
                }
              } catch (IOException gone) {
                // That is an end too.
              }
              action.run();
            });
  }

  /** Closes the connection, and waits a moment until its request has given back what it holds. */
  void abortAndWait() throws InterruptedIOException {
    abort();
    try {
      var _ = thread.join(Duration.ofSeconds(1));
    } catch (InterruptedException stopped) {
      throw new InterruptedIOException("closed while it waited for another connection");
    }
  }

  /** Begins the time that the client has to take an answer, or one event of it. */
  void sending() {
    answerDeadlineNanos = System.nanoTime() + listener.forAnswer.toNanos();
  }

  void abortIfLate() {
    long deadlineNanos = answerDeadlineNanos;
    if (deadlineNanos != NO_DEADLINE && System.nanoTime() - deadlineNanos > 0) {
      abort();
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

package io.apexkv.client;

import io.apexkv.client.core.ClientCore;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.ClientSettings;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Era;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.WatchCore;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Placement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/**
 * The client's only thread. No other thread calls the core or uses the sockets. Other threads put
 * requests into a queue, and wake this one only if it sleeps.
 */
final class ClientLoop implements SocketTransport.Events {

  /** How long closing may take to send what is left. */
  private static final long FAREWELL_NANOS = 500_000_000L;

  /**
   * How often the client asks for the servers. Otherwise all that it knows might leave unnoticed,
   * while it is idle or talks only to leaders.
   */
  private static final long REFRESH_NANOS = 5_000_000_000L;

  private static final long MILLI = 1_000_000L;
  private static final int ACTIONS_A_TURN = 1024;

  private final ClientSettings settings;
  private final Supplier<byte[]> login;
  private final Selector selector;
  private final SocketTransport transport;
  private final ClientCore core;
  private final WatchCore watches;
  private final Thread thread;
  private final long originNanos = System.nanoTime();

  private final ConcurrentLinkedQueue<Runnable> actions = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean sleeping = new AtomicBoolean();

  /** Requests handed over and not completed: the bound holds before they reach the queue. */
  private final AtomicInteger pendingRequests = new AtomicInteger();

  private final AtomicLong pendingBytes = new AtomicLong();

  /** No action is run by the loop any more; who adds one then has to run it. */
  private volatile boolean ended;

  private boolean closing;
  private long nowNanos;
  private long refreshAtNanos = REFRESH_NANOS;

  /**
   * @param login what each connection begins with; may be empty
   */
  ClientLoop(
      ClientSettings settings,
      @Nullable ClientTls tls,
      Supplier<byte[]> login,
      AddressTranslator translator) {
    this.login = login;
    this.settings = settings;
    try {
      selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException("no selector can be opened", e);
    }
    transport = new SocketTransport(selector, this, translator, InetAddress::getAllByName, tls);
    core = new ClientCore(settings, transport);
    watches = new WatchCore(settings, core);
    thread = new Thread(this::run, "apexkv-client");
    thread.setDaemon(true);
  }

  /** See {@link ClientCore#lockout}. Null on other threads than the loop's. */
  @Nullable
  String lockout() {
    return isCurrentThread() ? core.lockout() : null;
  }

  void start() {
    thread.start();
  }

  Era era() {
    return core.era();
  }

  @Nullable
  Placement placement() {
    return core.placement();
  }

  boolean isCurrentThread() {
    return Thread.currentThread().equals(thread);
  }

  /**
   * Hands a request over; {@link #wake} has to follow. The completion is called on the loop's
   * thread, or here if refused.
   */
  void add(ClientRequest request, long timeoutNanos, Completion completion) {
    int bytes = request.bytes();
    boolean tooMany = pendingRequests.incrementAndGet() > settings.pendingRequests();
    boolean tooLarge = pendingBytes.addAndGet(bytes) > settings.pendingBytes();
    if (tooMany || tooLarge) {
      release(bytes);
      completion.completed(
          new Outcome.Failed(
              "BUSY: too many requests of this client are pending (at most "
                  + settings.pendingRequests()
                  + " of "
                  + settings.pendingBytes()
                  + " bytes together)"));
      return;
    }
    actions.add(
        () ->
            core.submit(
                nowNanos,
                request,
                timeoutNanos,
                outcome -> {
                  release(bytes);
                  completion.completed(outcome);
                }));
  }

  /** Hands an input of the watches over. */
  void withWatches(ObjLongConsumer<WatchCore> input) {
    later(() -> input.accept(watches, nowNanos));
  }

  private void release(int bytes) {
    pendingRequests.decrementAndGet();
    pendingBytes.addAndGet(-bytes);
  }

  @Override
  public void later(Runnable action) {
    actions.add(action);
    wake();
  }

  void wake() {
    if (ended) {
      runLastActions();
    } else if (!isCurrentThread() && sleeping.compareAndSet(true, false)) {
      selector.wakeup();
    }
  }

  /** Ends everything that is pending and the loop; returns when that is done. */
  void close() {
    later(() -> closing = true);
    if (isCurrentThread()) {
      return;
    }
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try {
      while (!closing) {
        if (nowNanos >= refreshAtNanos) {
          refreshAtNanos = nowNanos + REFRESH_NANOS;
          core.refresh(nowNanos);
          transport.flush();
        }
        turn(refreshAtNanos);
      }
      watches.close(nowNanos);
      core.close(nowNanos);
      transport.flush();
      long untilNanos = nowNanos + FAREWELL_NANOS;
      while (transport.hasBacklog() && nowNanos < untilNanos) {
        turn(untilNanos);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the client's selector failed", e);
    } finally {
      end();
    }
  }

  /** Waits until there is something to do, at most until then, and does it. */
  private void turn(long untilNanos) throws IOException {
    select(Math.min(untilNanos, Math.min(core.nextDeadlineNanos(), watches.nextDeadlineNanos())));
    nowNanos = clockNanos();
    runActions();
    if (core.nextDeadlineNanos() <= nowNanos) {
      core.onTime(nowNanos);
    }
    watches.onTime(nowNanos);
    transport.flush();
  }

  private void select(long deadlineNanos) throws IOException {
    sleeping.set(true);
    long waitNanos = deadlineNanos - clockNanos();
    if (!actions.isEmpty() || waitNanos <= 0) {
      sleeping.set(false);
      selector.selectNow(this::ready);
    } else {
      selector.select(this::ready, waitNanos / MILLI + 1);
    }
    sleeping.set(false);
  }

  private void ready(SelectionKey key) {
    sleeping.set(false); // actions run next, so callers need not wake the selector
    nowNanos = clockNanos();
    transport.ready(key);
  }

  private long clockNanos() {
    return System.nanoTime() - originNanos;
  }

  /** Not all at once: sockets must not starve while other threads add more and more. */
  private void runActions() {
    for (int i = 0; i < ACTIONS_A_TURN; i++) {
      Runnable action = actions.poll();
      if (action == null) {
        return;
      }
      action.run();
    }
  }

  private void end() {
    try {
      watches.close(nowNanos);
      core.close(nowNanos); // again, if it was an exception that led here
      core.disconnect();
      selector.close();
    } catch (IOException e) {
      throw new UncheckedIOException("the client's selector could not be closed", e);
    } finally {
      ended = true;
      runLastActions();
    }
  }

  /** The core is closed, so every request ends at once; whichever thread added it. */
  private synchronized void runLastActions() {
    for (Runnable action = actions.poll(); action != null; action = actions.poll()) {
      action.run();
    }
  }

  @Override
  public void connected(long connection) {
    byte[] frame;
    try {
      frame = login.get();
    } catch (RuntimeException failed) {
      transport.close(connection);
      disconnected(connection, "the secret for the login is unavailable: " + failed);
      return;
    }
    transport.send(connection, ByteBuffer.wrap(frame), 0, frame.length);
    core.onConnected(nowNanos, connection);
  }

  @Override
  public void disconnected(long connection, String reason) {
    ClientLog.LOG.log(Level.DEBUG, "connection {0} was closed: {1}", connection, reason);
    core.onDisconnected(nowNanos, connection, reason);
  }

  @Override
  public void frame(SocketConnection connection, ByteBuffer buffer, int offset, int length) {
    core.onFrame(nowNanos, connection.number, buffer, offset, length);
  }
}

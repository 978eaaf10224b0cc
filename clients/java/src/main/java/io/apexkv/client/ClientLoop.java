package io.apexkv.client;

import io.apexkv.client.core.ClientCore;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.ClientSettings;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Era;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.WatchCore;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.Placement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/**
 * The client's event loop. No other thread calls the core or uses the sockets. Other threads put
 * requests into a queue, and wake this one only if it sleeps.
 *
 * <p>After an error, as when the application has filled the heap, the core may be half updated. The
 * loop then replaces it: requests in flight end, and watches, locks and leases continue.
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
  private static final long RECOVERY_PAUSE_NANOS = 100 * MILLI;
  private static final int ACTIONS_A_TURN = 1024;
  private static final AtomicReferenceFieldUpdater<PendingRequest, Outcome> FIRST_OUTCOME =
      AtomicReferenceFieldUpdater.newUpdater(PendingRequest.class, Outcome.class, "first");

  private final ClientSettings settings;
  private final Supplier<byte[]> login;
  private final Selector selector;
  private final Supplier<SocketTransport> transports;
  private SocketTransport transport;
  private volatile ClientCore core;
  private WatchCore watches;
  private final Thread thread;
  private final long originNanos = System.nanoTime();

  private final ConcurrentLinkedQueue<Runnable> actions = new ConcurrentLinkedQueue<>();
  private final Watchdog watchdog = new Watchdog(actions);
  private final AtomicBoolean sleeping = new AtomicBoolean();

  /** Requests handed over and not completed: the bound holds before they reach the queue. */
  private final AtomicInteger pendingRequests = new AtomicInteger();

  private final AtomicLong pendingBytes = new AtomicLong();

  /** No action is run by the loop any more; who adds one then has to run it. */
  private volatile boolean ended;

  /** The input that the watches have not finished. It is repeated after an error. */
  private @Nullable ObjLongConsumer<WatchCore> watchInput;

  private volatile boolean closing;
  private long nowNanos;
  private long refreshAtNanos = REFRESH_NANOS;

  /**
   * @param login what each connection begins with; may be empty
   */
  ClientLoop(
      ClientSettings settings,
      @Nullable ClientTls tls,
      boolean isLoopbackOnly,
      Supplier<byte[]> login,
      AddressTranslator translator) {
    this.login = login;
    this.settings = settings;
    try {
      selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException("no selector can be opened", e);
    }
    transports =
        () ->
            new SocketTransport(
                selector, this, translator, InetAddress::getAllByName, tls, isLoopbackOnly);
    transport = transports.get();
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
    // Error paths need these classes, and an initializer that runs out of heap fails permanently.
    Object[] _ = {ErrorCause.CLOSED, ErrorWord.BUSY, Level.WARNING};
    thread.start();
    watchdog.start();
  }

  Watchdog watchdog() {
    return watchdog;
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
    if ((tooMany || tooLarge) && !request.isRenewal()) {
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
    try {
      actions.add(new PendingRequest(request, timeoutNanos, completion));
    } catch (VirtualMachineError exhausted) {
      release(bytes);
      throw exhausted;
    }
  }

  /** A request until its completion has returned. The first of its outcomes counts. */
  private final class PendingRequest extends Watchdog.Step implements Completion {
    private final ClientRequest request;
    private final int bytes;
    private final long timeoutNanos;
    private final Completion completion;
    private final boolean isRepeatable;
    private final long startNanos;
    volatile @Nullable Outcome first;

    /** Published by the step's claim. */
    private boolean wasReported;

    PendingRequest(ClientRequest request, long timeoutNanos, Completion completion) {
      watchdog.super();
      this.request = request;
      this.timeoutNanos = timeoutNanos;
      this.completion = completion;
      bytes = request.bytes();
      isRepeatable = completion instanceof RepeatableCompletion;
      startNanos = isRepeatable ? clockNanos() : 0;
    }

    void submit() {
      if (watchdog.add(this)) {
        core.submit(nowNanos, request, timeoutNanos, this);
      }
    }

    @Override
    public void completed(Outcome outcome) {
      if (FIRST_OUTCOME.compareAndSet(this, null, outcome)) {
        run();
      } else {
        request.completeLate(outcome);
      }
    }

    @Override
    boolean isDue() {
      return wasReported
          || (isRepeatable && clockNanos() - startNanos - Watchdog.GRACE_NANOS >= timeoutNanos);
    }

    @Override
    void perform() {
      if (first == null) {
        actions.remove(this);
        String why = "no answer came in time; the client is overloaded, or a callback blocks it";
        FIRST_OUTCOME.compareAndSet(
            this, null, request.unanswered(ErrorCause.TIMEOUT.message(why)));
      }
      if (!wasReported) {
        wasReported = true;
        release(bytes);
      } else if (!isRepeatable) {
        return;
      }
      completion.completed(Objects.requireNonNull(first));
    }
  }

  /** Hands an input of the watches over. */
  void withWatches(ObjLongConsumer<WatchCore> input) {
    later(
        () -> {
          watchInput = input;
          input.accept(watches, nowNanos);
          watchInput = null;
        });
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

  /**
   * Ends everything that is pending and the loop; returns when that is done, or after the timeout
   * if a callback blocks the loop.
   *
   * @param drained is awaited first, within the same timeout
   */
  void close(CompletableFuture<Void> drained) {
    Runnable stop =
        () -> {
          closing = true;
          selector.wakeup();
        };
    long startNanos = clockNanos();
    long timeoutNanos = settings.operationTimeoutNanos();
    watchdog.ensure(
        () -> clockNanos() - startNanos >= timeoutNanos,
        stop,
        step -> {
          var unusedStage = drained.thenRun(() -> later(step));
        });
    if (isCurrentThread()) {
      return;
    }
    boolean interrupted = false;
    while (thread.isAlive() && clockNanos() - startNanos - 2 * FAREWELL_NANOS < timeoutNanos) {
      try {
        TimeUnit.NANOSECONDS.timedJoin(thread, FAREWELL_NANOS);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void serve() {
    Throwable failure = null;
    while (!closing) {
      try {
        Thread.interrupted(); // a callback may have set it, and the selector would not wait
        if (failure != null) {
          LockSupport.parkNanos(RECOVERY_PAUSE_NANOS);
          recover(failure);
          failure = null;
        }
        if (nowNanos >= refreshAtNanos) {
          refreshAtNanos = nowNanos + REFRESH_NANOS;
          core.refresh(nowNanos);
          transport.flush();
        }
        turn(refreshAtNanos);
      } catch (Throwable failed) {
        failure = failed;
      }
    }
    if (failure != null) {
      recover(failure);
    }
  }

  /** Replaces the core and its connections. It can start again after a failure at any point. */
  private void recover(Throwable failure) {
    transport.closeAll();
    nowNanos = clockNanos();
    transport = transports.get();
    core = core.successor(transport);
    watches = watches.successor(nowNanos, core);
    if (watchInput != null && failure instanceof VirtualMachineError) {
      watchInput.accept(watches, nowNanos);
    }
    watchInput = null;
    for (Watchdog.Step step : watchdog.unfinished()) {
      if (step instanceof PendingRequest pending) {
        pending.completed(
            pending.request.unanswered("DISCONNECTED: the client reconnects after " + failure));
      }
    }
    ClientLog.warn("the client reconnects after an error on its thread", failure);
  }

  private void run() {
    try {
      serve();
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
      runAction(action);
    }
  }

  private static void runAction(Runnable action) {
    if (action instanceof PendingRequest request) {
      request.submit();
    } else {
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
      watchdog.stop();
      runLastActions();
    }
  }

  /** The core is closed, so every request ends at once; whichever thread added it. */
  private synchronized void runLastActions() {
    for (Runnable action = actions.poll(); action != null; action = actions.poll()) {
      runAction(action);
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
    ClientLog.debug("connection " + connection + " was closed: " + reason);
    core.onDisconnected(nowNanos, connection, reason);
  }

  @Override
  public void frame(SocketConnection connection, ByteBuffer buffer, int offset, int length) {
    core.onFrame(nowNanos, connection.number, buffer, offset, length);
  }

  @Override
  public void partOfFrame(SocketConnection connection) {
    core.onProgress(nowNanos, connection.number);
  }
}

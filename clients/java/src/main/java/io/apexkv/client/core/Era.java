package io.apexkv.client.core;

import io.apexkv.kernel.wire.ErrorCause;
import java.util.ArrayList;
import java.util.List;

/**
 * The period during which a client is bound to one cluster. Another cluster may issue the same
 * tokens and lease ids, so a request that carries either is sent only within its era. Thread-safe.
 */
public final class Era {

  /** The outcome of a request whose era is over. */
  static final String OVER =
      ErrorCause.FENCED.message("the lock or lease is of a cluster that has been replaced");

  private final List<Runnable> listeners = new ArrayList<>();
  private boolean isOver;

  /** An era that has just begun. */
  public Era() {}

  /** Runs an action when the era ends, on the client's own thread; or here if it has ended. */
  public void whenOver(Runnable listener) {
    synchronized (this) {
      if (!isOver) {
        listeners.add(listener);
        return;
      }
    }
    listener.run();
  }

  /** Removes a listener that was registered with {@link #whenOver}. */
  public synchronized void forget(Runnable listener) {
    listeners.remove(listener);
  }

  synchronized boolean isOver() {
    return isOver;
  }

  void end() {
    List<Runnable> toNotify;
    synchronized (this) {
      isOver = true;
      toNotify = new ArrayList<>(listeners);
      listeners.clear();
    }
    toNotify.forEach(Runnable::run);
  }
}

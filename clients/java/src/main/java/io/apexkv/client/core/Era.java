package io.apexkv.client.core;

import io.apexkv.kernel.wire.ErrorCause;
import java.util.ArrayList;
import java.util.List;

/**
 * The time that a client spends with one cluster. Another cluster may give out the same tokens and
 * lease ids, so a request that carries one is sent only within its era. Any thread may use it.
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

  /** Takes {@link #whenOver} back. */
  public synchronized void forget(Runnable listener) {
    listeners.remove(listener);
  }

  synchronized boolean isOver() {
    return isOver;
  }

  void end() {
    List<Runnable> told;
    synchronized (this) {
      isOver = true;
      told = new ArrayList<>(listeners);
      listeners.clear();
    }
    told.forEach(Runnable::run);
  }
}

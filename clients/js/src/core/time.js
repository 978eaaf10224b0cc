'use strict';

// Clocks, timers and signals. All times are in milliseconds.

const SHORTEST_BACKOFF_MILLIS = 5;
const LONGEST_BACKOFF_MILLIS = 320;
const LONGEST_TIMER_MILLIS = 2 ** 31 - 1; // setTimeout fires at once for more

/** A clock that never goes back. */
function now() {
  return performance.now();
}

/** How long to rest after so many failures. The mean doubles up to a bound. */
function backoffMillis(failures) {
  return Math.min(SHORTEST_BACKOFF_MILLIS * 2 ** (failures - 1), LONGEST_BACKOFF_MILLIS) * (0.5 + Math.random());
}

/** Runs one action at a time of `now`. Unlike setTimeout, it is never early. */
class Timer {
  #timeout = null;
  #keepsAlive;

  /** @param keepsAlive whether the process waits for it */
  constructor({ keepsAlive = true } = {}) {
    this.#keepsAlive = keepsAlive;
  }

  get isSet() {
    return this.#timeout !== null;
  }

  /** Replaces the action that was set before. */
  set(due, action) {
    this.cancel();
    const millis = Math.min(Math.max(Math.ceil(due - now()), 0), LONGEST_TIMER_MILLIS);
    this.#timeout = setTimeout(() => {
      this.#timeout = null;
      if (now() < due) this.set(due, action);
      else action();
    }, millis);
    if (!this.#keepsAlive) this.#timeout.unref();
  }

  cancel() {
    clearTimeout(this.#timeout);
    this.#timeout = null;
  }
}

const actionsBySignal = new WeakMap();

/**
 * Runs an action when a signal is aborted from now on, and returns a function that takes this back. All actions share
 * one listener, because Node.js warns of more than ten.
 */
function onAbort(signal, action) {
  if (signal === undefined) return () => {};
  if (!actionsBySignal.has(signal)) {
    actionsBySignal.set(signal, new Set());
    signal.addEventListener('abort', () => actionsBySignal.get(signal).forEach((each) => each()), { once: true });
  }
  const actions = actionsBySignal.get(signal).add(action);
  return () => actions.delete(action);
}

/** Resolves after a time, or as soon as the signal is aborted. */
function sleep(millis, signal) {
  return new Promise((resolve) => {
    const timer = new Timer();
    const wake = () => {
      timer.cancel();
      forget();
      resolve();
    };
    const forget = onAbort(signal, wake);
    if (signal.aborted) wake();
    else timer.set(now() + millis, wake);
  });
}

module.exports = { LONGEST_BACKOFF_MILLIS, now, backoffMillis, Timer, onAbort, sleep };

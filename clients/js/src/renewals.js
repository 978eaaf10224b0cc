'use strict';

const check = require('./checks');
const { now, Timer, onAbort, sleep } = require('./core/time');
const { closeOnDispose } = require('./dispose');
const { FencedError } = require('./errors');
const { HEDGE, asRenewal, within } = require('./transaction');

const LEAST_MILLIS = 100; // a shorter time to live would not outlast an election
const MOST_MILLIS = 86_400_000;
const RELEASE_PAUSE_MILLIS = 1000;

/** Names the method that gives a client without its fencing tokens. Users do not have it. */
const UNFENCED = Symbol('unfenced');

/** Likewise: a client's present era (see Core.replaced), and `fenced` with the era of the token. */
const ERA = Symbol('era');
const FENCED = Symbol('fenced');

/**
 * Keeps a lease, or the ticket of a lock, alive: it renews it after each third of its time to live.
 *
 * The server lets it live for at least 10/11 of that time after a renewal was sent. So it counts as lost 9/10 of that
 * time after the sending of the last renewal that was confirmed.
 */
class Renewals {
  /** That of the cluster which has answered the first request. */
  era;

  #client;
  #closed;
  #timeToLiveMillis;
  #sentAt = now(); // of the last request that was confirmed; before that, of the first
  #losing = new AbortController();
  #lost = new Promise((resolve) => onAbort(this.#losing.signal, resolve));
  #stopping = new AbortController();
  #expiry = new Timer();
  #released = null;

  /**
   * Make it just before the first request is sent.
   *
   * @param closed the signal that the client is closed
   */
  constructor(client, closed, timeToLiveMillis) {
    this.#client = client;
    this.#closed = closed;
    this.#timeToLiveMillis = check.number(
      timeToLiveMillis,
      'the time to live of a lease or lock',
      '100 ms to a day',
      (n) => n >= LEAST_MILLIS && n <= MOST_MILLIS,
    );
  }

  /** A signal that is aborted when the thing has ended without `release`, or may have. */
  get signal() {
    if (now() >= this.#mayEndAt) this.#lose('no renewal was confirmed in time'); // a busy process runs no timers
    return this.#losing.signal;
  }

  /** A promise of the same. */
  get lost() {
    return this.#lost;
  }

  get #mayEndAt() {
    return this.#sentAt + 0.9 * this.#timeToLiveMillis;
  }

  /**
   * The first request was answered.
   *
   * @param renewal a transaction whose first result tells whether the thing was found
   * @param listener hears that result of each renewal that succeeds
   */
  async begin(renewal, listener = () => {}) {
    const stopped = this.#stopping.signal;
    const clientClosed = () => this.#lose('its client was closed');
    const forgetClient = onAbort(this.#closed, clientClosed);
    this.era = this.#client[ERA];
    within(this.era, asRenewal(renewal));
    const forgetEra = onAbort(this.era, () => this.#lose('its cluster has been replaced'));
    this.#confirmed(this.#sentAt);
    if (this.#closed.aborted) clientClosed();
    let due = this.#sentAt + this.#timeToLiveMillis / 3;
    while (true) {
      await sleep(due - now(), stopped);
      if (stopped.aborted) break;
      const sentAt = now();
      const result = await this.#renew(renewal);
      if (result === null || stopped.aborted) {
        due = now() + this.#timeToLiveMillis / 20;
      } else {
        due = sentAt + this.#timeToLiveMillis / 3;
        this.#confirmed(sentAt);
        listener(result);
      }
    }
    forgetClient();
    forgetEra();
  }

  /**
   * Stops, and sends the transaction that ends the thing. While the cluster does not answer, it is sent again, once for
   * each second of the time to live. Resolves when the first sending has ended.
   */
  release(ending) {
    this.#stop();
    within(this.era, ending);
    this.#released ??= this.#send(ending, Math.floor(this.#timeToLiveMillis / RELEASE_PAUSE_MILLIS));
    return this.#released;
  }

  async #send(ending, retries) {
    try {
      await this.#client[UNFENCED]().transact(ending); // it must also end if an outer lock has ended before it
    } catch (error) {
      if (error instanceof FencedError || this.#closed.aborted || retries === 0) return;
      sleep(RELEASE_PAUSE_MILLIS, this.#closed).then(() => this.#send(ending, retries - 1));
    }
  }

  /** The result of a renewal, or null if it failed. */
  async #renew(renewal) {
    try {
      const [result] = (await this.#hedged(renewal)).results;
      if (result.found) return result;
      this.#lose('the cluster says that it has ended');
    } catch (error) {
      if (error instanceof FencedError) this.#lose('the cluster says that it has ended');
    }
    return null;
  }

  /** A connection may hang for longer than the thing lives. So a late renewal is also sent on a new one. */
  #hedged(renewal) {
    const late = new Timer();
    return new Promise((resolve, reject) => {
      this.#client.transact(renewal).then(resolve, reject);
      late.set(now() + this.#timeToLiveMillis / 6, () => this.#client.transact(renewal[HEDGE]()).then(resolve, reject));
    }).finally(() => late.cancel());
  }

  #confirmed(sentAt) {
    this.#sentAt = sentAt;
    this.#expiry.set(this.#mayEndAt, () => this.#lose('no renewal was confirmed in time'));
  }

  #lose(why) {
    if (this.#stopping.signal.aborted) return;
    this.#stop();
    this.#losing.abort(new FencedError(`LOST: the lease or lock is not renewed any more, because ${why}`));
  }

  #stop() {
    this.#expiry.cancel();
    this.#stopping.abort();
  }
}

/** What a lease and a lock have in common. index.d.ts describes it. */
class Renewed {
  #renewals;
  #ending;

  constructor(name, renewals, ending) {
    this.name = name;
    this.#renewals = renewals;
    this.#ending = ending;
  }

  get signal() {
    return this.#renewals.signal;
  }

  lost() {
    return this.#renewals.lost;
  }

  close() {
    return this.#renewals.release(this.#ending);
  }
}

closeOnDispose(Renewed);

module.exports = { Renewals, Renewed, ERA, FENCED, UNFENCED };

'use strict';

const { now, Timer, onAbort } = require('./core/time');
const { FailedError, HistoryGoneError, ABORTED } = require('./errors');
const { Renewals, Renewed, ERA, FENCED } = require('./renewals');
const { Transaction, within } = require('./transaction');

// The value of a lock is "lock", and then for each ticket: token u64, timeToLiveMillis u64, expiresAtMillis u64.
const MAGIC = 'lock';
const TICKET_BYTES = 24;

const WATCH_TICKET = Symbol('watch ticket');

/** index.d.ts describes each public method. Before it is given to the user, it is a ticket that may still wait. */
class Lock extends Renewed {
  #client;
  #era;

  constructor(client, name, token, renewals) {
    super(name, renewals, new Transaction().dropTicket(name, token));
    this.#client = client;
    this.#era = client[ERA];
    this.token = token;
  }

  fenced() {
    return this.#client[FENCED](this.name, this.token, this.#era);
  }
}

/**
 * One ticket's wait for its turn. A watch of the lock shows when the holder gives it up. If the holder expires instead,
 * nothing changes by itself. So the waiter asks again at that time.
 */
class LockWait {
  #client;
  #name;
  #timeToLiveMillis;
  #lock;
  #era;
  #holds = false;
  #deciding = new AbortController();
  #askAgain = new Timer();

  constructor(client, name, timeToLiveMillis) {
    this.#client = client;
    this.#name = name;
    this.#timeToLiveMillis = timeToLiveMillis;
  }

  /** False if there is no ticket. One who does not wait takes it only for a free lock: others would be in the way. */
  async takeTicket(closed, waits) {
    const name = this.#name;
    const renewals = new Renewals(this.#client, closed, this.#timeToLiveMillis);
    const request = (waits ? new Transaction() : new Transaction().ifAbsent(name))
      .takeTicket(name, this.#timeToLiveMillis)
      .otherwise()
      .renewTicket(name, Number.MAX_SAFE_INTEGER); // finds nothing, but fails if the key is no lock
    const {
      succeeded,
      results: [ticket],
    } = await this.#client.transact(request);
    if (!succeeded) return false;
    this.#era = this.#client[ERA];
    this.#lock = new Lock(this.#client, name, ticket.version, renewals);
    renewals.begin(this.#renewal(), (renewed) => this.#told(renewed));
    this.#told(ticket);
    return true;
  }

  /** The lock; or null if the ticket is lost, the deadline has come or the signal is aborted. It is then given up. */
  async awaitTurn(deadline, signal) {
    const stop = () => this.#decide(false);
    const signals = [this.#lock.signal, signal];
    const forgetSignals = signals.map((each) => onAbort(each, stop));
    const patience = new Timer();
    patience.set(deadline, stop);
    if (signals.some((each) => each?.aborted)) stop();
    let holds = false;
    try {
      while (!this.#deciding.signal.aborted) await this.#follow();
      holds = this.#holds && !this.#lock.signal.aborted && !signal?.aborted;
      return holds ? this.#lock : null;
    } finally {
      stop();
      patience.cancel();
      for (const forget of forgetSignals) forget();
      if (!holds) await this.#lock.close();
    }
  }

  /** Returns when the turn is decided, or when the watch has lost its history. */
  async #follow() {
    const decided = this.#deciding.signal;
    try {
      const watch = await this.#client[WATCH_TICKET](this.#name, this.#lock.token, decided);
      this.#ask(); // the holder may have left before the watch began
      let askedEndMillis = null;
      for await (const { value } of watch) {
        const endMillis = othersEnd(value, this.#lock.token) ?? askedEndMillis;
        if (endMillis === 0) this.#decide(true);
        else if (endMillis !== askedEndMillis) this.#ask(); // asking is a write
        askedEndMillis = endMillis;
      }
    } catch (error) {
      if (!decided.aborted && !(error instanceof HistoryGoneError)) throw error;
    }
  }

  #renewal() {
    return within(this.#era, new Transaction().renewTicket(this.#name, this.#lock.token));
  }

  /** If this fails, the next renewal tells the same. */
  #ask() {
    if (this.#deciding.signal.aborted) return;
    this.#client.transact(this.#renewal()).then(
      ({ results }) => this.#told(results[0]),
      () => {},
    );
  }

  #told({ found, number: othersLeftMillis }) {
    if (this.#deciding.signal.aborted) return;
    const nextRenewalMillis = this.#timeToLiveMillis / 3;
    if (!found || othersLeftMillis === 0) this.#decide(found);
    else if (othersLeftMillis < nextRenewalMillis) this.#askAgain.set(now() + othersLeftMillis, () => this.#ask());
  }

  #decide(holds) {
    if (this.#deciding.signal.aborted) return;
    this.#holds = holds;
    this.#askAgain.cancel();
    this.#deciding.abort();
  }
}

/**
 * The log time at which the earlier tickets expire; null if that is after this ticket's next renewal. It is 0 for the
 * first ticket, and -1 if the ticket is gone.
 */
function othersEnd(value, token) {
  if (value.length % TICKET_BYTES !== MAGIC.length || value.toString('latin1', 0, MAGIC.length) !== MAGIC) return -1;
  let end = 0;
  for (let at = MAGIC.length; at < value.length; at += TICKET_BYTES) {
    const [each, timeToLive, expiry] = [0, 8, 16].map((field) => Number(value.readBigUInt64BE(at + field)));
    if (each === token) return expiry - end > (timeToLive * 2) / 3 ? end : null;
    end = Math.max(end, expiry);
  }
  return -1;
}

/** The lock, or null if patience ends first. A ticket that is lost is replaced by one at the end of the queue. */
async function acquireLock(client, closed, name, { timeToLiveMillis, patienceMillis, signal }) {
  const deadline = now() + patienceMillis;
  while (!signal?.aborted) {
    const wait = new LockWait(client, name, timeToLiveMillis);
    const lock = (await wait.takeTicket(closed, patienceMillis > 0)) ? await wait.awaitTurn(deadline, signal) : null;
    if (lock !== null || (now() >= deadline && !signal?.aborted)) return lock;
  }
  throw new FailedError(ABORTED, { cause: signal.reason });
}

module.exports = { WATCH_TICKET, acquireLock };

'use strict';

const { FailedError } = require('../errors');
const requests = require('./requests');
const { now, Timer } = require('./time');

const WINDOW = 1024; // writes of one group that may be unanswered at a time
const MIN_LIMIT = 64;
const SHORT_RESULTS_BYTES = 2048; // the quota of cached results has space for this much in every session
const PINNING_MILLIS = 1000; // a session that pins longer results is closed if no write follows

/** Numbers the writes of one group. A write keeps its number however often it is sent, so it is applied once. */
class Session {
  /** No answer below this number is waited for. */
  lowestUnanswered = 1;

  /** At least the bytes of the received results that the group still caches. */
  cachedBytes = 0;

  #next = 1;
  #limit; // the congestion window: how much of the window it uses now
  #unanswered = new Set();

  constructor({ id, window, timeToLiveMillis }, openedAt) {
    this.id = id;
    this.window = this.#limit = Math.min(window, WINDOW);
    this.timeToLiveMillis = timeToLiveMillis;
    this.usedAt = openedAt; // no later than the last use that the group noticed
  }

  get hasRoom() {
    return this.#next - this.lowestUnanswered < this.#limit;
  }

  /** Whether it was unused for so long that the group may soon end it. */
  get isStale() {
    return this.#unanswered.size === 0 && now() - this.usedAt >= this.timeToLiveMillis / 2;
  }

  /** Whether the group caches long results that no pending write will confirm. */
  get pinsResults() {
    return this.#unanswered.size === 0 && this.cachedBytes > SHORT_RESULTS_BYTES;
  }

  add(call) {
    if (this.#unanswered.size === 0) this.cachedBytes = 0; // it confirms all earlier results
    call.session = this;
    call.number = this.#next++;
    this.#unanswered.add(call.number);
  }

  remove(call) {
    call.session = null;
    this.#unanswered.delete(call.number);
    while (this.lowestUnanswered < this.#next && !this.#unanswered.has(this.lowestUnanswered)) this.lowestUnanswered++;
  }

  /** Slow writes are not replaced. So a backlog waits in the client, and not in the socket ahead of renewals. */
  adaptLimit(wasSlow) {
    const wanted = wasSlow ? Math.min(this.#limit, this.#next - this.lowestUnanswered) : this.#limit + 1;
    this.#limit = Math.min(this.window, Math.max(MIN_LIMIT, wanted));
  }
}

/** The writes of one group. They wait here until a session is open and its window has room. */
class Writes {
  /** @type {Session | null} */
  session = null;

  #core;
  #group;
  #queued = new Set(); // in order
  #isOpening = false;
  #pinning = new Timer({ keepsAlive: false });
  #era;

  constructor(core, group) {
    this.#era = core.replaced;
    this.#core = core;
    this.#group = group;
  }

  add(call) {
    this.#queued.add(call);
    this.#pump();
  }

  /** A write has its outcome, or was certainly not applied and goes elsewhere. */
  remove(call) {
    this.#queued.delete(call);
    const { session } = call;
    if (session !== null) {
      const tookMillis = now() - (call.firstSentAt ?? Infinity);
      session.remove(call);
      session.adaptLimit(call.mayBeApplied || tookMillis > this.#core.settings.attemptTimeoutMillis / 2);
      this.#pump();
      if (session.pinsResults) this.#pinning.set(now() + PINNING_MILLIS, () => this.#closeIfPinning());
    }
  }

  #closeIfPinning() {
    if (!this.session?.pinsResults) return;
    const closing = requests.closeSession(this.#group, this.session.id, this.#era);
    this.session = null;
    this.#core.submit(closing).catch(() => {}); // then it expires by itself
  }

  /** The group does not know a session any more. Each other write under it will hear the same. */
  expired(session) {
    if (this.session === session) this.session = null;
  }

  #pump() {
    if (this.#core.closed.aborted) return;
    for (const call of this.#queued) {
      if (this.session?.isStale) this.session = null;
      if (this.session === null) this.#open();
      if (!this.session?.hasRoom) return;
      this.#queued.delete(call);
      if (call.isOverdue) {
        this.#core.expire(call); // to send it now would only make it UNKNOWN
      } else {
        this.session.add(call);
        this.#core.dispatch(call);
      }
    }
  }

  #open() {
    if (this.#isOpening) return;
    this.#isOpening = true;
    const done = (error, granted) => {
      this.#isOpening = false;
      if (error) {
        this.#refused(error);
      } else {
        this.session = new Session(granted, opening.firstSentAt);
        this.#pump();
      }
    };
    const opening = this.#core.begin(requests.openSession(this.#group, WINDOW), done, () => this.#queued.size > 0);
  }

  /** There is no session. The writes that wait for one were not applied. */
  #refused({ code, message }) {
    for (const call of this.#queued) {
      if (code === 'WRONG_GROUP') this.#core.reroute(call, message);
      else this.#core.end(call, new FailedError(message));
    }
  }
}

module.exports = { Writes };

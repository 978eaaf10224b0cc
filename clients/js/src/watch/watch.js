'use strict';

// A watch has a Stream for each of its groups, and a stream has a Visit on the node that serves it now.

const check = require('../checks');
const requests = require('../core/requests');
const { now, Timer, onAbort } = require('../core/time');
const { closeOnDispose } = require('../dispose');
const { FailedError, HistoryGoneError, CLOSED, ABORTED } = require('../errors');
const { clusterDigest, formatPosition } = require('./position');
const { Stream } = require('./stream');

const IDENTITY_PAUSE_MILLIS = 50;

const CUT_OFF =
  'NO_LEADER: the leader of a watched group does not answer, so changes may be missing; the watch goes on';

/** index.d.ts describes each public method. If one of its streams fails, all end. */
class Watch {
  #streams = [];
  #digest;
  #clientTimeoutMillis;
  #trouble = null; // why a stream has last left a node

  // The events that wait are in two stacks, because shift() is slow on a long array.
  #newer = [];
  #older = []; // the oldest is the last

  #ending = new AbortController(); // its reason is the error that the reader gets after the last event
  #cleanUps = [];
  #sleepers = new Set();

  /** Resolves when all groups have taken the watch. */
  static async open(core, lagChecks, request, signal) {
    const watch = new Watch();
    const abort = () => watch.#stop(new FailedError(ABORTED, { cause: signal.reason }));
    const timer = new Timer();
    timer.set(now() + core.settings.timeoutMillis, () => {
      watch.#end(new FailedError(`TIMEOUT: the watch could not begin in time (${watch.#trouble ?? core.trouble})`));
    });
    const clientClosed = () => watch.#end(new FailedError(CLOSED));
    watch.#cleanUps.push(onAbort(signal, abort), onAbort(core.closed, clientClosed));
    if (signal?.aborted) abort();
    if (core.closed.aborted) clientClosed();
    try {
      await watch.#begin(core, lagChecks, request);
      return watch;
    } catch (error) {
      watch.#end(error);
      throw watch.#ending.signal.reason;
    } finally {
      timer.cancel();
    }
  }

  async #begin(core, lagChecks, request) {
    const ended = this.#ending.signal;
    this.#clientTimeoutMillis = core.settings.timeoutMillis;
    const groups = request.groups(core.topology.placement ?? (await core.submit(requests.describe(), ended)).placement);
    ended.throwIfAborted();
    const identity = await identityFor(request, core, ended);
    this.#digest = clusterDigest(identity.cluster, identity.incarnation);
    const replaced = () => this.#end(new HistoryGoneError('the cluster was created anew', groups[0], 0));
    this.#cleanUps.push(onAbort(core.replaced, replaced));
    const places = await Promise.all(
      groups.map(
        async (group) =>
          request.start(group, identity) ?? {
            version: await core.submit(requests.readIndex(group), ended),
            seen: 0,
          },
      ),
    );
    ended.throwIfAborted();
    const owner = {
      add: (event, onTaken) => this.#add(event, onTaken),
      began: () => this.#wake(),
      troubled: (why) => (this.#trouble = why),
      end: (error) => this.#end(error),
    };
    this.#streams = groups.map((group, i) => new Stream(core, request, owner, group, places[i]));
    for (const stream of this.#streams) {
      lagChecks.add(stream);
      this.#cleanUps.push(
        () => lagChecks.delete(stream),
        () => stream.end(),
      );
    }
    while (!this.#streams.every((stream) => stream.hasBegun)) {
      ended.throwIfAborted();
      await this.#news(Infinity);
    }
  }

  get position() {
    return formatPosition(
      this.#streams.map((stream) => [stream.group, stream.readerPlace]),
      this.#digest,
    );
  }

  get isCutOff() {
    return this.#streams.some((stream) => stream.isCutOff);
  }

  async next(options) {
    const { timeoutMillis = Infinity } = check.options(options, 'timeoutMillis');
    const deadline = now() + check.number(timeoutMillis, 'a timeout', '0 ms or more', (n) => n >= 0);
    while (true) {
      if (this.#older.length === 0) [this.#older, this.#newer] = [this.#newer.reverse(), this.#older];
      if (this.#older.length > 0) {
        const { event, onTaken } = this.#older.pop();
        onTaken();
        return event;
      }
      this.#ending.signal.throwIfAborted();
      if (now() >= deadline) {
        if (this.isCutOff && timeoutMillis >= 2 * this.#clientTimeoutMillis) throw new FailedError(CUT_OFF);
        return null;
      }
      await this.#news(deadline);
    }
  }

  async *[Symbol.asyncIterator]() {
    try {
      while (true) yield await this.next();
    } catch (error) {
      if (error.code !== 'CLOSED') throw error;
    } finally {
      this.close();
    }
  }

  close() {
    this.#stop(new FailedError('CLOSED: this watch was closed'));
  }

  #add(event, onTaken) {
    this.#newer.push({ event, onTaken });
    this.#wake();
  }

  /** Ends the watch, and drops the events that wait. They stay after its position. */
  #stop(error) {
    this.#newer = [];
    this.#older = [];
    this.#end(error);
  }

  /** No more events come. The reader gets the error after those that wait. */
  #end(error) {
    this.#ending.abort(error);
    for (const cleanUp of this.#cleanUps.splice(0)) cleanUp();
    this.#wake();
  }

  /** Resolves when the watch has begun, has an event or has ended, or at the deadline. */
  #news(deadline) {
    return new Promise((resolve) => {
      const timer = new Timer();
      const wake = () => {
        timer.cancel();
        this.#sleepers.delete(wake);
        resolve();
      };
      this.#sleepers.add(wake);
      if (deadline < Infinity) timer.set(deadline, wake);
    });
  }

  #wake() {
    for (const wake of this.#sleepers) wake();
  }
}

closeOnDispose(Watch);

/** Waits until it is known whether a request's position is of this cluster. A node that starts does not know that. */
async function identityFor(request, core, signal) {
  const deadline = performance.now() + core.settings.timeoutMillis;
  if (core.rollCall.known.incarnation === '' && !request.fits(core.rollCall.known)) {
    await core.submit(requests.describe(), signal); // the cluster may have got its first incarnation since
  }
  while (!core.rollCall.known.isSure && !request.fits(core.rollCall.known)) {
    if (performance.now() > deadline) throw new FailedError('TIMEOUT: no node knows yet which cluster it belongs to');
    await new Promise((resolve) => setTimeout(resolve, IDENTITY_PAUSE_MILLIS));
    await core.submit(requests.describe(), signal);
  }
  return core.rollCall.known;
}

module.exports = { Watch };

'use strict';

// The core sends each request to the leader of its group. It tries again after redirects, lost connections, silence and
// refusals, until the request's time is over. Writes go under a session, so one that is sent again is applied once.
//
//     requests.js   what can be asked               call.js       a request until its outcome
//     topology.js   which node gets it              link.js       the connection to one node
//     writes.js     sessions                        answers.js    what follows from an answer
//     roll-call.js  which cluster is the right one  names.js      the addresses of a host

const { FailedError, FencedError, UnknownOutcomeError, CLOSED, UNANSWERED, ABORTED } = require('../errors');
const { Answers } = require('./answers');
const { Call } = require('./call');
const { groupOf } = require('./placement');
const requests = require('./requests');
const { BEYOND_LOOPBACK } = require('./loopback');
const { RollCall } = require('./roll-call');
const { now, backoffMillis, Timer, onAbort } = require('./time');
const { Topology } = require('./topology');
const { Command, u64 } = require('./wire');
const { Writes } = require('./writes');

const REPLACED = 'FENCED: the lock or lease is of a cluster that has been replaced';

const MOST_PENDING = 16_384;
const MOST_PENDING_BYTES = 64 << 20;

/** How often a client in use asks for the servers. It talks only to leaders, so all others might leave unnoticed. */
const REFRESH_MILLIS = 5000;

class Core {
  /** The reason for the last pause of any call. */
  trouble = 'no node has answered';

  #closing = new AbortController();
  #replacing = new AbortController();
  #calls = new Set(); // until they end
  #pendingBytes = 0;
  #unrouted = new Set(); // calls that wait for a placement
  #writes = new Map(); // by group
  #describing = null;
  #refreshTimer = new Timer({ keepsAlive: false });

  constructor(seeds, settings) {
    this.settings = settings;
    this.topology = new Topology(seeds, settings, this);
    this.rollCall = new RollCall(this);
    this.answers = new Answers(this);
  }

  /** A signal that is aborted when the client is closed. */
  get closed() {
    return this.#closing.signal;
  }

  /** A signal that is aborted when another cluster has taken the place of the present one: its *era*. */
  get replaced() {
    return this.#replacing.signal;
  }

  /** A promise of a request's result. */
  submit(request, signal) {
    return new Promise((resolve, reject) => {
      this.#admit(request, signal);
      const timer = new Timer();
      const done = (error, result) => {
        timer.cancel();
        forgetSignal();
        if (error) reject(error);
        else resolve(result);
      };
      const call = new Call(this, request, done, { deadline: now() + this.settings.timeoutMillis, signal });
      const forgetSignal = onAbort(signal, () => this.expire(call));
      timer.set(call.deadline, () => this.expire(call));
      if (this.topology.cluster === null) this.topology.connectAll();
      this.#start(call);
    });
  }

  #admit(request, signal) {
    if (this.closed.aborted) throw new FailedError(CLOSED);
    if (request.era?.aborted) throw new FencedError(REPLACED);
    if (signal?.aborted) throw new FailedError(ABORTED, { cause: signal.reason });
    if (!request.isRenewal) this.requireCapacity(request.payload.length);
  }

  /** Throws BUSY if a request of this size would exceed the limits of pending requests. */
  requireCapacity(bytes) {
    if (this.#calls.size >= MOST_PENDING || this.#pendingBytes + bytes > MOST_PENDING_BYTES) {
      throw new FailedError(`BUSY: ${this.#calls.size} requests of this client are pending; wait for some of them`);
    }
  }

  /** Begins a call of the core's own. It has no deadline, and goes on for as long as it is wanted. */
  begin(request, done, isWanted) {
    return this.#start(new Call(this, request, done, { isWanted }));
  }

  #start(call) {
    this.#calls.add(call);
    this.#pendingBytes += call.request.payload.length;
    this.route(call);
    return call;
  }

  /** Ends every pending request, closes the sessions without waiting, and then the connections. */
  close() {
    if (this.closed.aborted) return;
    this.#closing.abort();
    this.#refreshTimer.cancel();
    this.rollCall.close();
    for (const call of this.#calls) this.giveUp(call, CLOSED);
    for (const [group, { session }] of this.#writes) {
      if (session !== null) this.topology.leaders.get(group)?.tell(Command.CLOSE_SESSION, u64(group), u64(session.id));
    }
    for (const link of this.topology.links) link.close();
  }

  // Where a call goes.

  /** Sends a call on its way. A write with a number stays in its group: only that one knows if it was applied. */
  route(call) {
    const { key, isWrite, address, quorumKey } = call.request;
    const isForGroup = key !== undefined && call.session === null;
    if (quorumKey !== undefined && this.topology.placement === null) {
      this.topology.connectAll();
      this.#unrouted.add(call); // its node is chosen among the members
      this.refresh();
    } else if (isForGroup ? this.topology.placement === null : !this.topology.canJudge(address)) {
      this.#unrouted.add(call);
      this.refresh();
    } else if (!isForGroup) {
      this.dispatch(call);
    } else {
      call.group = groupOf(this.topology.placement, key);
      if (isWrite) this.writesOf(call.group).add(call);
      else this.dispatch(call);
    }
  }

  dispatch(call) {
    const { link, forwards } = this.topology.choose(call);
    call.link = link;
    call.isForwarded = forwards;
    if (link === null) this.pause(call, this.trouble);
    else link.send(call);
  }

  writesOf(group) {
    if (!this.#writes.has(group)) this.#writes.set(group, new Writes(this, group));
    return this.#writes.get(group);
  }

  // What the client knows of the cluster.

  /** Asks a node for the groups and servers that the cluster has now. */
  refresh() {
    if (this.#describing !== null) return;
    const done = (error, description) => {
      this.#describing = null;
      if (!error) this.#learn(description);
      else for (const call of this.#unrouted) this.reroute(call, error.message);
    };
    this.#describing = this.begin(requests.describe(), done, () => this.#unrouted.size > 0);
  }

  #refreshLater() {
    this.#refreshTimer.set(now() + REFRESH_MILLIS, () => {
      this.#refreshLater();
      this.refresh();
    });
  }

  #learn(description) {
    this.topology.learn(description);
    this.#refreshLater();
    const unrouted = [...this.#unrouted];
    this.#unrouted.clear();
    for (const call of unrouted) this.route(call);
  }

  greeted(link, description) {
    this.rollCall.greeted(link, description);
  }

  admits(description) {
    return this.rollCall.admits(description);
  }

  /** A node of the right cluster has answered on a new connection. */
  welcome(description) {
    if (this.#describing?.isInFlight === false) this.end(this.#describing, null, description);
    else this.#learn(description);
  }

  /** Fails all requests of the user. None has been sent. */
  refuseAll(message) {
    for (const call of this.#calls) if (call !== this.#describing) this.giveUp(call, message);
  }

  gone(link) {
    this.rollCall.down(link);
    if (this.topology.isBeyondLoopback) this.refuseAll(`REFUSED: ${BEYOND_LOOPBACK}`);
  }

  down(link) {
    this.topology.down(link);
  }

  /** A seed answers for another cluster. There the ids of the old sessions belong to other clients. */
  beginAnew(seed) {
    const message = `SESSION_EXPIRED: ${seed.address} is of another cluster now`;
    const before = this.#replacing;
    this.#replacing = new AbortController();
    for (const link of this.topology.links) if (link !== seed) link.fail(message);
    this.topology.forget();
    const oldWrites = [...this.#writes.values()];
    this.#writes.clear();
    for (const call of this.#calls) {
      call.session = null;
      for (const writes of oldWrites) writes.remove(call);
    }
    for (const call of this.#calls) {
      if (call.request.command === Command.OPEN_SESSION) this.giveUp(call, message);
      else if (call.request.era !== undefined && !call.mayBeApplied) this.end(call, new FencedError(REPLACED));
      else this.reroute(call, message);
    }
    before.abort();
  }

  // Tries, and how they end.

  /** Tries again after a while, longer each time; or ends a write that must not be repeated. */
  pause(call, why) {
    if (!call.mayBeRepeated) {
      this.giveUp(call, why);
      return;
    }
    this.trouble = why;
    call.trouble = why;
    call.redirects = 0;
    call.pauseTimer.set(now() + backoffMillis(++call.pauses), () => {
      if (call.isOverdue) this.expire(call);
      else if (call.isWanted()) this.route(call);
      else this.giveUp(call, 'CLOSED: nobody waits for it');
    });
  }

  /** Looks for the call's group anew after a pause, unless the old group may have applied it. */
  reroute(call, why) {
    if (call.mayBeApplied) {
      this.giveUp(call, why);
    } else {
      this.#withdraw(call);
      this.pause(call, why);
    }
  }

  /** Ends a call that is overdue. */
  expire(call) {
    const trouble = `it could not be done in time (${call.trouble ?? this.trouble})`;
    if (call.signal?.aborted) this.giveUp(call, ABORTED, { cause: call.signal.reason });
    else this.giveUp(call, call.isInFlight ? UNANSWERED : `TIMEOUT: ${trouble}`);
  }

  /** Ends a call without a definite answer. */
  giveUp(call, message, options) {
    this.end(call, call.mayBeApplied ? new UnknownOutcomeError(message, options) : new FailedError(message, options));
  }

  end(call, error, result) {
    if (call.isEnded) return;
    call.isEnded = true;
    this.#calls.delete(call);
    this.#pendingBytes -= call.request.payload.length;
    this.#withdraw(call);
    call.done(error, result);
  }

  /** Takes a call out of all places where it may wait. */
  #withdraw(call) {
    call.pauseTimer.cancel();
    call.link?.withdraw(call);
    this.#unrouted.delete(call);
    this.#writes.get(call.group)?.remove(call);
  }
}

module.exports = { Core };

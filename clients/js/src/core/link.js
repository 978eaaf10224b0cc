'use strict';

const net = require('node:net');
const tls = require('node:tls');
const { readDescription } = require('./description');
const { BEYOND_LOOPBACK, connectToLoopback } = require('./loopback');
const { lookupThatRemembers } = require('./names');
const { now, backoffMillis, Timer } = require('./time');
const { Command, Answer, Flag, MalformedFrame, ByteQueue, frame, takeFrame } = require('./wire');

const PROBE_MILLIS = 1000; // how often to look whether an address answers that never did
const REFUSED_BACKOFF_FACTOR = 8; // after a refused login; the result stays below the default timeout
const REFUSALS_OF_LOCKOUT = 6; // fewer may come from a node that has not applied a new secret yet
const BUSY_SENDINGS = 8; // a link is busy with this many in flight
const BUSY_MILLIS = 100; // or with an older sending than this
const MIN_BYTES_PER_SECOND = 64 << 10; // slower watch frames do not keep an unanswered sending's connection open
const FAREWELL_MILLIS = 1000; // how long a closed client waits for the node to close its side

/**
 * One node's address, and the connection to it if there is one. A connection begins with DESCRIBE, and carries nothing
 * else until the owner has accepted the answer.
 *
 * It carries *sendings*. Each ends with an answer or with the connection, which is closed if a node is silent for too
 * long. A sending has:
 *
 *     patienceMillis       how long the answer may take
 *     isEnded              true if nobody waits for the answer any more
 *     isRenewal            true if it must not wait behind other sendings
 *     isHedge              true if it needs a new connection
 *     frame(sequence)      its bytes; called when it leaves
 *     answered(answer)     may throw MalformedFrame, which closes the connection
 *     lost(why, wasSent)   no answer will come
 *
 * While the link is busy, a renewal takes the link's *bypass*: a second link to the same address. It connects
 * at its first use and closes with the main connection. If it can't be opened, the main connection takes its renewals.
 * A hedge takes the *spare*, because both other connections may hang. It is a bypass that closes whenever it is idle.
 */
class Link {
  /** Whether a node of the right cluster answers on the present connection. */
  isOpen = false;

  /** Whether a node has answered on it, and was neither admitted nor turned away yet. */
  isHeld = false;

  /** Whether one of the right cluster has ever answered here. */
  hasAnswered = false;

  /** Whether the last connection was not opened, because it would have exposed the secret. */
  isBeyondLoopback = false;

  /** Connections that were lost since one was open. */
  failures = 0;

  restsUntil = -Infinity;

  /**
   * The node's message, if it has admitted this client before and now keeps refusing its login.
   * @type {string | null}
   */
  lockout = null;

  /** Who gets further answers, by sequence: { further(answer), lost(why) }. */
  followers = new Map();

  #settings;
  #owner;
  #lookup = lookupThatRemembers();
  #socket = null;
  /** @type {Map<boolean, Link>} By whether it is the spare. */
  #bypasses = new Map();
  /** @type {Link | null} Set if this link is a bypass. */
  #main = null;
  #waiting = new Set(); // until it is open
  #inFlight = new Map(); // by sequence, the oldest first: { sending, sentAt, due }
  #sequence = 0;
  #silence = new Timer({ keepsAlive: false });
  #probedAt = -Infinity;
  #refusals = 0; // consecutive connections that the node closed with REFUSED

  /**
   * @param owner has `greeted(link, description)`; `down(link)` and `gone(link)`, before and after `lost`; and
   *     `admits(description)`, which checks the node behind a bypass
   */
  constructor(address, settings, owner) {
    this.address = address;
    this.#settings = settings;
    this.#owner = owner;
  }

  get isUsable() {
    return this.#socket !== null || this.restsUntil <= now();
  }

  /** Nodes may call each other by addresses that a client can't reach: in containers, or behind a forwarded port. */
  get isOutOfReach() {
    return !this.hasAnswered && this.failures > 0;
  }

  send(sending) {
    if (!this.isOpen) {
      this.#waiting.add(sending);
      this.connect();
      return;
    }
    const mustBypass = sending.isRenewal && this.#main === null && (sending.isHedge || this.#isBusy());
    const bypass = mustBypass ? this.#bypasses.getOrInsertComputed(sending.isHedge, () => this.#newBypass()) : null;
    if (bypass?.isUsable) bypass.send(sending);
    else this.#transmit(sending);
  }

  /** Whether a renewal could queue here: behind many sendings, a slow sending, or a watch backlog. */
  #isBusy() {
    const [oldest] = this.#inFlight.values();
    const isSlow = oldest !== undefined && now() - oldest.sentAt > BUSY_MILLIS;
    return this.#inFlight.size >= BUSY_SENDINGS || isSlow || this.followers.size > 0;
  }

  /** A bypass takes no part in roll calls, and its failure says nothing about the node. */
  #newBypass() {
    const bypass = new Link(this.address, this.#settings, {
      greeted: (link, description) =>
        this.#owner.admits(description) ? link.admit() : link.fail('it is not known to be of this cluster'),
      down() {},
      gone() {},
    });
    bypass.#main = this;
    bypass.#lookup = this.#lookup;
    return bypass;
  }

  /** Takes a sending back, unless it has left. */
  withdraw(sending) {
    this.#waiting.delete(sending);
    for (const bypass of this.#bypasses.values()) bypass.withdraw(sending);
  }

  /** Sends a request whose answer nobody needs, if the link is open. */
  tell(command, ...fields) {
    if (this.isOpen) this.#write(frame(command, Flag.DIRECT, this.#nextSequence(), ...fields));
  }

  /** Connects in the background, unless it rests. */
  open() {
    if (this.isUsable) this.connect();
  }

  /** Connects in the background, but not too often. */
  probe() {
    if (this.#socket === null && this.isUsable && now() >= this.#probedAt + PROBE_MILLIS) {
      this.#probedAt = now();
      this.connect();
    }
  }

  /** Closes the connection, and tells all who used it. */
  fail(reason) {
    if (this.#socket === null) return;
    const sent = [...this.#inFlight.values()].map(({ sending }) => sending).concat([...this.followers.values()]);
    const unsent = [...this.#waiting];
    const mustRest = this.#main === null || !this.isOpen; // the retry of a renewal needs the bypass again
    this.#socket.destroy();
    this.#reset();
    this.failures++;
    this.isBeyondLoopback = reason === BEYOND_LOOPBACK;
    this.#refusals = /^REFUSED:/.test(reason) ? this.#refusals + 1 : 0;
    this.lockout = this.hasAnswered && this.#refusals >= REFUSALS_OF_LOCKOUT ? reason : null;
    const pause = this.#refusals ? REFUSED_BACKOFF_FACTOR * backoffMillis(this.#refusals) : backoffMillis(this.failures);
    if (mustRest) this.restsUntil = now() + pause;
    this.#owner.down(this);
    for (const bypass of this.#bypasses.values()) bypass.fail(reason);
    this.#bypasses.clear();
    for (const sending of sent) sending.lost(`${this.address}: ${reason}`, true);
    for (const sending of unsent) {
      if (this.#main?.isOpen) this.#main.#transmit(sending);
      else sending.lost(`${this.address}: ${reason}`, false);
    }
    this.#owner.gone(this);
  }

  /** Closes the connection after what was written, and tells nobody. */
  close() {
    const socket = this.#socket;
    if (this.isOpen) socket.end().setTimeout(FAREWELL_MILLIS, () => socket.destroy());
    else socket?.destroy();
    for (const bypass of this.#bypasses.values()) bypass.close();
    this.#reset();
  }

  #reset() {
    this.#socket = null;
    this.isOpen = this.isHeld = false;
    this.#silence.cancel();
    this.#waiting.clear();
    this.#inFlight.clear();
    this.followers.clear();
  }

  /** Begins to connect, also if it rests. */
  connect() {
    if (this.#socket !== null) return;
    const colon = this.address.lastIndexOf(':');
    const host = this.address.slice(0, colon).replace(/^\[|\]$/g, '');
    const port = Number(this.address.slice(colon + 1));
    const target = { host, port, noDelay: true, lookup: this.#lookup };
    const socket = this.#settings.tls
      ? tls.connect({ servername: net.isIP(host) ? undefined : host, ...this.#settings.tls(), ...target }).setNoDelay()
      : (this.#settings.isLoopbackOnly ? connectToLoopback : net.connect)(target);
    socket.unref(); // requests, watches, leases and locks keep the process alive by their timers
    socket.once('connect', () => socket.unref()); // each further address of a name gets a new handle
    const received = new ByteQueue();
    socket.on('data', (piece) => this.#read(socket, received, piece));
    socket.on('error', (error) => this.#socket === socket && this.fail(error.message || error.code));
    socket.on('close', () => this.#socket === socket && this.fail('it closed the connection'));
    this.#socket = socket;
    if (this.#settings.login) this.#write(this.#settings.login);
    this.#transmit({
      patienceMillis: this.#settings.connectTimeoutMillis,
      frame: (sequence) => frame(Command.DESCRIBE, Flag.DIRECT, sequence),
      answered: (answer) => this.#greeted(answer),
      lost() {},
    });
  }

  #greeted({ code, payload }) {
    if (code !== Answer.DESCRIPTION) throw new MalformedFrame('it did not say of which cluster it is');
    this.#inFlight.clear();
    this.#silence.cancel();
    const description = readDescription(payload);
    this.isHeld = true;
    this.#owner.greeted(this, description);
  }

  /** The node is of the right cluster: what waited for that is sent. */
  admit() {
    this.isHeld = false;
    this.isOpen = this.hasAnswered = true;
    this.failures = this.#refusals = 0;
    this.lockout = null;
    this.#waiting.forEach((sending) => this.send(sending));
    this.#waiting.clear();
  }

  /** It is not, or may not be. */
  turnAway(reason, restMillis) {
    this.hasAnswered = false;
    this.fail(reason);
    this.restsUntil = now() + restMillis;
  }

  #nextSequence() {
    do {
      this.#sequence = (this.#sequence + 1) >>> 0;
    } while (this.#sequence === 0 || this.followers.has(this.#sequence)); // a watch can outlive 2^32 requests
    return this.#sequence;
  }

  #transmit(sending) {
    const sequence = this.#nextSequence();
    const sentAt = now();
    this.#inFlight.set(sequence, { sending, sentAt, due: sentAt + sending.patienceMillis });
    if (!this.#silence.isSet) this.#checkSilence();
    this.#write(sending.frame(sequence));
  }

  /** All frames of one tick leave in one system call. */
  #write(bytes) {
    const socket = this.#socket;
    if (socket.writableCorked === 0) {
      socket.cork();
      process.nextTick(() => socket.uncork());
    }
    socket.write(bytes);
  }

  #checkSilence() {
    const [oldest] = this.#inFlight;
    if (oldest === undefined) return;
    const [sequence, { due }] = oldest;
    // If the process was busy, the answer may have come meanwhile. Sockets are read before setImmediate runs.
    this.#silence.set(due, () =>
      setImmediate(() => {
        if (!this.#inFlight.has(sequence) || this.#inFlight.get(sequence).due > now()) this.#checkSilence();
        else this.fail(this.isOpen ? 'it left a request unanswered for too long' : 'it could not be connected in time');
      }),
    );
  }

  #read(socket, received, piece) {
    if (this.#socket !== socket) return;
    received.add(piece);
    try {
      for (let answer; this.#socket === socket && (answer = takeFrame(received)) !== null;) this.#deliver(answer);
    } catch (error) {
      if (!(error instanceof MalformedFrame)) throw error;
      this.fail(error.message);
    }
    if (this.#socket !== socket) return;
    if (!received.isEmpty) this.#restartOldest(); // a frame is on its way, and the oldest sending may wait for it
    const isSpare = this.#main !== null && this.#main.#bypasses.get(true) === this;
    if (isSpare && this.isOpen && this.#inFlight.size === 0) this.fail('no hedge needs it');
  }

  #deliver(answer) {
    if (answer.code === Answer.ERROR && answer.sequence === 0) {
      this.fail(answer.payload.text()); // why the node closes the connection
    } else if (answer.code === Answer.PROGRESS) {
      this.#restartOldest();
    } else if (answer.isFurther) {
      this.#extendOldest(answer.payloadBytes);
      this.followers.get(answer.sequence)?.further(answer);
    } else {
      this.#inFlight.get(answer.sequence)?.sending.answered(answer);
      this.#settle(answer.sequence); // not before: after a malformed answer, the sending is lost
    }
  }

  /** The oldest sending's answer may be queued behind a watch frame, so it gets more time, even if it has ended. */
  #extendOldest(payloadBytes) {
    const [oldest] = this.#inFlight.values();
    if (oldest === undefined) return;
    const transferMillis = (1000 * payloadBytes) / MIN_BYTES_PER_SECOND;
    oldest.due = Math.min(oldest.due + transferMillis, now() + oldest.sending.patienceMillis);
  }

  /** The next sending may only have waited behind the oldest, so its patience begins now. */
  #settle(sequence) {
    const wasOldest = this.#inFlight.keys().next().value === sequence;
    this.#inFlight.delete(sequence);
    if (wasOldest) this.#restartOldest();
  }

  /** One that has ended gets no more time: a queue of those would grow for ever. */
  #restartOldest() {
    const oldest = this.#inFlight.values().next().value;
    if (oldest !== undefined && !oldest.sending.isEnded) oldest.due = now() + oldest.sending.patienceMillis;
  }
}

module.exports = { Link };

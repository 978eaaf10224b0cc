'use strict';

const { now, Timer } = require('./time');
const { Command, Flag, frame, u8, u64 } = require('./wire');

const LONG_REQUEST_BYTES = 4096; // a longer request asks its node to report progress

/** A request that has no outcome yet. It has at most one sending at a time: see Link. */
class Call {
  /** Its group; 0 while that is not known, and if any node can answer. */
  group;

  /** Of a write: the session that has numbered it. */
  session = null;
  number = 0;

  /** The link that has its sending, and whether that node is asked to forward it. */
  link = null;
  isForwarded = false;

  /** Whether its sending has left, and when the first one did. */
  isInFlight = false;
  firstSentAt = null;

  /** Whether a sending ended without saying if it was applied. A later refusal does not change that. */
  isInDoubt = false;

  /** Where it begins to take nodes in turn. */
  turn = Math.floor(Math.random() * 2 ** 16);
  pauses = 0;
  redirects = 0; // since the last pause
  trouble = null; // the reason for the last pause
  pauseTimer = new Timer();
  isEnded = false;

  #core;

  /**
   * @param request see requests.js
   * @param done is told (error, result) once
   * @param deadline Infinity for the core's own calls
   * @param signal the user's, if any
   * @param isWanted asked after each pause; the call is dropped if nobody needs it any more
   */
  constructor(core, request, done, { deadline = Infinity, signal, isWanted = () => true }) {
    this.#core = core;
    this.request = request;
    this.group = request.group ?? 0;
    this.done = done;
    this.deadline = deadline;
    this.signal = signal;
    this.isWanted = isWanted;
  }

  /** Whether its user does not wait any longer. */
  get isOverdue() {
    return now() >= this.deadline || this.signal?.aborted === true;
  }

  get isRenewal() {
    return this.request.isRenewal === true;
  }

  get isHedge() {
    return this.request.isHedge === true;
  }

  get mayBeApplied() {
    return this.request.isWrite === true && (this.isInDoubt || this.isInFlight);
  }

  /** A write in a quorum keyspace has no session. Sent again, it would get a new stamp. */
  get mayBeRepeated() {
    return this.request.quorumKey === undefined || !this.mayBeApplied;
  }

  /** A node that forwards may have to wait for a leader, and one that coordinates for copies. */
  get patienceMillis() {
    const waitsForOthers = this.isForwarded || this.request.quorumKey !== undefined;
    return this.#core.settings.attemptTimeoutMillis * (waitsForOthers ? 2 : 1);
  }

  frame(sequence) {
    this.isInFlight = true;
    this.firstSentAt ??= now();
    const { command, payload, replicaFlag = 0 } = this.request;
    const progressFlag = payload.length > LONG_REQUEST_BYTES ? Flag.PROGRESS : 0;
    const flags = (this.isForwarded ? 0 : Flag.DIRECT) | replicaFlag | progressFlag;
    if (this.session === null) return frame(command, flags, sequence, payload);
    const head = [this.group, this.session.id, this.number, this.session.lowestUnanswered].map(u64);
    return frame(Command.COMMAND, flags, sequence, ...head, u8(command), payload);
  }

  answered(answer) {
    this.isInFlight = false;
    if (!this.isEnded) this.#core.answers.handle(this, answer);
  }

  lost(why, wasSent) {
    this.isInFlight = false;
    this.isInDoubt ||= wasSent;
    if (!this.isEnded) this.#core.pause(this, this.mayBeRepeated ? why : `UNKNOWN: no answer came (${why})`);
  }
}

module.exports = { Call };

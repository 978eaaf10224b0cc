'use strict';

// index.d.ts describes each public method, and docs/reference/wire-protocol.md the bytes.

const check = require('./checks');
const { onKey } = require('./core/requests');
const { EMPTY, Command, Answer, MalformedFrame, u8, u64, string } = require('./core/wire');
const { FailedError, FencedError } = require('./errors');

const MOST_CLAUSES = 64;
const Section = { IF: 0, THEN: 1, ELSE: 2 };

/** The kinds below GET are comparisons. */
const Kind = {
  ABSENT: 0x00,
  VALUE: 0x01,
  VERSION: 0x02,
  PRESENT: 0x03,
  FENCE: 0x04,
  LEASE: 0x05,
  GET: 0x10,
  PUT: 0x11,
  DEL: 0x12,
  INCR: 0x13,
  APPEND: 0x14,
  EXPIRE: 0x15,
  PERSIST: 0x16,
  TTL: 0x17,
  GRANT: 0x18,
  PUT_LEASED: 0x19,
  RENEW: 0x1a,
  REVOKE: 0x1b,
  LOCK: 0x1c,
  RENEW_LOCK: 0x1d,
  UNLOCK: 0x1e,
};

/** By the status of RESULTS: why nothing was changed. */
const ABORTS = {
  2: [FailedError, 'NOT_A_NUMBER: INCR needs a decimal number of 64 bits, such as -12'],
  3: [FailedError, 'OVERFLOW: the sum of INCR does not fit into 64 bits'],
  4: [FencedError, 'FENCED: the token does not hold the lock'],
  5: [FencedError, 'LEASE_ENDED: the lease has expired, was revoked, or never began'],
  6: [FailedError, 'LEASE_FULL: a lease has at most 1,024 keys; begin another one'],
  7: [FailedError, 'NOT_A_LOCK: a key with this name has another value; choose a free name'],
  8: [FailedError, 'LOCK_FULL: 256 clients hold or want this lock; try again later'],
  9: [FailedError, 'NAME_TAKEN: a key with this name has another value; choose a free name'],
};

/** Only this file reads the clauses of a transaction. */
let clausesOf;

/** By transaction of a lock or lease: the signal after which its token means nothing. See Core.replaced. */
const eras = new WeakMap();

/** Lets a transaction fail as fenced instead of being sent after an era, and returns it. */
function within(era, transaction) {
  if (era !== undefined && !eras.get(transaction)?.aborted) eras.set(transaction, era);
  return transaction;
}

const renewals = new WeakSet();
const hedges = new WeakSet();

/** Names the method that copies a late renewal, to be sent on a new connection. Users do not have it. */
const HEDGE = Symbol('hedge');

/** Marks the renewal of a lease or lock, and returns it. It may be applied twice, so it is sent without a session. */
function asRenewal(transaction) {
  renewals.add(transaction);
  return transaction;
}

class Transaction {
  #clauses = [];
  #section = Section.IF;

  static {
    clausesOf = (transaction) => transaction.#clauses;
  }

  ifAbsent(key) {
    return this.#add(Kind.ABSENT, key);
  }

  ifPresent(key) {
    return this.#add(Kind.PRESENT, key);
  }

  ifValue(key, value) {
    return this.#add(Kind.VALUE, key, 0, check.value(value));
  }

  ifVersion(key, version) {
    return this.#add(Kind.VERSION, key, check.whole(version, 'a version'));
  }

  whileHolding(lock, token) {
    return this.#add(Kind.FENCE, lock, check.whole(token, 'a token'));
  }

  inLease(name, id) {
    return this.#add(Kind.LEASE, name, check.whole(id, 'the id of a lease', 0));
  }

  get(key) {
    return this.#add(Kind.GET, key);
  }

  put(key, value, options) {
    const { timeToLiveMillis } = check.options(options, 'timeToLiveMillis');
    const millis = timeToLiveMillis === undefined ? 0 : check.timeToLive(timeToLiveMillis);
    return this.#add(Kind.PUT, key, millis, check.value(value));
  }

  delete(key) {
    return this.#add(Kind.DEL, key);
  }

  increment(key, delta = 1) {
    return this.#add(Kind.INCR, key, check.delta(delta));
  }

  append(key, value) {
    return this.#add(Kind.APPEND, key, 0, check.value(value));
  }

  expire(key, timeToLiveMillis) {
    return this.#add(Kind.EXPIRE, key, check.timeToLive(timeToLiveMillis));
  }

  persist(key) {
    return this.#add(Kind.PERSIST, key);
  }

  timeToLive(key) {
    return this.#add(Kind.TTL, key);
  }

  putLeased(key, value) {
    return this.#add(Kind.PUT_LEASED, key, 0, check.value(value));
  }

  grant(name, timeToLiveMillis) {
    return this.#add(Kind.GRANT, name, check.timeToLive(timeToLiveMillis));
  }

  renew(name, timeToLiveMillis) {
    return this.#add(Kind.RENEW, name, check.timeToLive(timeToLiveMillis));
  }

  revoke(name) {
    return this.#add(Kind.REVOKE, name);
  }

  takeTicket(name, timeToLiveMillis) {
    return this.#add(Kind.LOCK, name, check.timeToLive(timeToLiveMillis));
  }

  renewTicket(name, token) {
    return this.#add(Kind.RENEW_LOCK, name, check.whole(token, 'a token'));
  }

  dropTicket(name, token) {
    return this.#add(Kind.UNLOCK, name, check.whole(token, 'a token'));
  }

  otherwise() {
    if (this.#section === Section.ELSE) throw new TypeError('a transaction has one else-part, and this is the second');
    this.#section = Section.ELSE;
    return this;
  }

  fenced(lock, token) {
    return this.#copyInto(new Transaction().whileHolding(lock, token));
  }

  [HEDGE]() {
    const hedge = this.#copyInto(new Transaction());
    hedges.add(hedge);
    return hedge;
  }

  #copyInto(copy) {
    if (hedges.has(this)) hedges.add(copy);
    for (const clause of this.#clauses) copy.#push(clause);
    copy.#section = this.#section;
    return within(eras.get(this), renewals.has(this) ? asRenewal(copy) : copy);
  }

  #add(kind, key, number = 0, value = EMPTY) {
    const compares = kind < Kind.GET;
    if (compares && this.#section !== Section.IF) {
      throw new TypeError('comparisons come before all operations, but this one comes after');
    }
    const section = compares ? Section.IF : Math.max(this.#section, Section.THEN);
    this.#push({ key: check.key(key), section, kind, number, value });
    this.#section = section;
    return this;
  }

  #push(clause) {
    if (this.#clauses.length === MOST_CLAUSES) {
      throw new RangeError(`a transaction has at most ${MOST_CLAUSES} comparisons and operations; split it`);
    }
    this.#clauses.push(clause);
  }
}

class OperationResult {
  constructor({ found = true, version = 0, created = 0, bigint = 0n, value = null }) {
    Object.assign(this, { found, version, created, number: Number(bigint), value });
    Object.defineProperty(this, 'bigint', { value: bigint }); // not enumerable, because JSON.stringify refuses it
  }

  get text() {
    return this.value?.toString() ?? null;
  }
}

/** The request for a transaction. One that only reads needs no session, and is never UNKNOWN. */
function transactionRequest(transaction) {
  const clauses = clausesOf(transaction);
  if (clauses.length === 0) throw new RangeError('a transaction has at least one comparison or operation');
  const fields = clauses.flatMap(({ key, section, kind, number, value }) => [
    string(key),
    u8(section),
    u8(kind),
    u64(number),
    string(value),
  ]);
  const isRenewal = renewals.has(transaction);
  const isWrite = !isRenewal && clauses.some(({ kind }) => kind > Kind.GET && kind !== Kind.TTL);
  const sections = clauses.map(({ section }) => section);
  const answers = { [Answer.RESULTS]: (payload) => readResults(payload, sections) };
  const traits = { isWrite, isRenewal, isHedge: hedges.has(transaction), era: eras.get(transaction) };
  return onKey(Command.TXN, clauses[0].key, fields, answers, traits);
}

function readResults(payload, sections) {
  const status = payload.u8();
  if (status in ABORTS) {
    const [Type, message] = ABORTS[status];
    return new Type(`${message} (clause ${payload.u8()}); nothing was changed`);
  }
  if (status > 1) throw new MalformedFrame(`it gave a transaction the unknown status ${status}`);
  const succeeded = status === 1;
  const ran = sections.filter((section) => section === (succeeded ? Section.THEN : Section.ELSE));
  return { succeeded, results: ran.map(() => new OperationResult(readResult(payload))) };
}

function readResult(payload) {
  const kind = payload.u8();
  if (kind === 0) return { found: false };
  if (kind === 1) return {};
  if (kind === 2) return { version: payload.u64(), bigint: payload.i64() };
  if (kind === 3) return { version: payload.u64(), created: payload.u64(), value: payload.string() };
  throw new MalformedFrame(`it gave an operation a result of the unknown kind ${kind}`);
}

module.exports = { HEDGE, Transaction, transactionRequest, asRenewal, within };

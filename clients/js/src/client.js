'use strict';

const { createSecureContext } = require('node:tls');
const { loginOf } = require('./login');
const check = require('./checks');
const { Core } = require('./core/core');
const { groupsOfPrefix } = require('./core/placement');
const requests = require('./core/requests');
const { Flag } = require('./core/wire');
const { closeOnDispose } = require('./dispose');
const { UnknownOutcomeError } = require('./errors');
const { QuorumKeyspace } = require('./keyspace');
const { beginLease } = require('./lease');
const { WATCH_TICKET, acquireLock } = require('./lock');
const { deleteAll, scanAtomic } = require('./ranges');
const { ERA, FENCED, UNFENCED } = require('./renewals');
const { scanOf, pageRequest, mergedScan } = require('./scan');
const { Transaction, transactionRequest, within } = require('./transaction');
const { LagChecks } = require('./watch/lag-checks');
const { WatchRequest } = require('./watch/request');
const { Watch } = require('./watch/watch');

const DEFAULT_SETTINGS = { timeoutMillis: 5000, attemptTimeoutMillis: 1500, connectTimeoutMillis: 1000 };
const DEFAULT_LOCK_MILLIS = 10_000;
const REPLICA_FLAGS = new Map([
  ['leader', 0],
  ['any-replica', Flag.REPLICA],
  ['stale', Flag.STALE],
]);

/** In the place of the addresses: the client is a view of another one, and shares its core. */
const VIEW = Symbol('view');

/** A client of an ApexKV cluster. index.d.ts describes each public method. */
class ApexClient {
  #core;
  #lagChecks;
  #replicaFlag = 0;
  #fences = []; // { lock, token, era }

  constructor(addresses = '127.0.0.1:7001', ...rest) {
    if (addresses === VIEW) return;
    const [port, options] = typeof rest[0] === 'object' ? [undefined, rest[0]] : rest;
    this.#core = new Core(seedsOf(addresses, port), settingsOf(options));
    this.#lagChecks = new LagChecks(this.#core);
  }

  // Views.

  reading(from) {
    if (!REPLICA_FLAGS.has(from)) throw new TypeError(`expected 'leader', 'any-replica' or 'stale', not '${from}'`);
    return this.#view(REPLICA_FLAGS.get(from), this.#fences);
  }

  fenced(lock, token) {
    return this[FENCED](lock, token, this[ERA]);
  }

  get [ERA]() {
    return this.#core.replaced;
  }

  [FENCED](lock, token, era) {
    const fence = { lock: check.key(lock), token: check.whole(token, 'a token'), era };
    return this.#view(this.#replicaFlag, [...this.#fences, fence]);
  }

  keyspace(name) {
    if (this.#isFenced) {
      throw new TypeError("a quorum keyspace can't check a fencing token; use the client that is not fenced");
    }
    return new QuorumKeyspace(this.#core, name);
  }

  [UNFENCED]() {
    return this.#view(this.#replicaFlag, []);
  }

  #view(replicaFlag, fences) {
    const view = new ApexClient(VIEW);
    view.#core = this.#core;
    view.#lagChecks = this.#lagChecks;
    view.#replicaFlag = replicaFlag;
    view.#fences = fences;
    return view;
  }

  get #isFenced() {
    return this.#fences.length > 0;
  }

  // Single keys. Only a transaction can carry a fencing token or a time to live.

  async get(key, options) {
    return (await this.getBuffer(key, options))?.toString() ?? null;
  }

  async getBuffer(key, options) {
    return this.#submit(requests.get(check.key(key), this.#replicaFlag), options);
  }

  async getItem(key, options) {
    return this.#submit(requests.getItem(check.key(key), this.#replicaFlag), options);
  }

  async put(key, value, options) {
    const { timeToLiveMillis, signal } = check.options(options, 'timeToLiveMillis', 'signal');
    this.#requireCapacity(value);
    if (this.#isFenced || timeToLiveMillis !== undefined) {
      await this.transact(new Transaction().put(key, value, { timeToLiveMillis }), { signal });
    } else {
      await this.#submit(requests.put(check.key(key), check.value(value)), { signal });
    }
  }

  async delete(key, options) {
    if (this.#isFenced) return (await this.#first(new Transaction().delete(key), options)).found;
    return this.#submit(requests.del(check.key(key)), options);
  }

  async deletePrefix(prefix, options) {
    return deleteAll(this, { prefix: check.key(prefix) }, options);
  }

  async deleteRange(from, to, options) {
    return deleteAll(this, { from: check.key(from), to: check.key(to) }, options);
  }

  async compareAndSet(key, expected, value, options) {
    this.#requireCapacity(value);
    if (this.#isFenced) {
      const comparison = expected === null ? new Transaction().ifAbsent(key) : expecting(key, expected);
      return (await this.transact(comparison.put(key, value), options)).succeeded;
    }
    let checked = null;
    if (typeof expected === 'number') checked = check.whole(expected, 'a version');
    else if (expected !== null) checked = check.value(expected);
    return this.#submit(requests.compareAndSet(check.key(key), checked, check.value(value)), options);
  }

  // Transactions, and their short forms.

  async transact(transaction, options) {
    if (!(transaction instanceof Transaction)) {
      throw new TypeError('expected a Transaction: begin with new Transaction()');
    }
    const guard = (each, { lock, token, era }) => within(era, each.fenced(lock, token));
    const guarded = this.#fences.reduce(guard, transaction);
    return this.#submit(transactionRequest(guarded), options);
  }

  async increment(key, delta = 1, options = undefined) {
    const sum = await this.#first(new Transaction().increment(key, delta), options);
    if (typeof delta === 'bigint') return sum.bigint;
    if (Number.isSafeInteger(sum.number)) return sum.number;
    throw new UnknownOutcomeError(`INEXACT: applied, but the sum ${sum.bigint} is no exact number; add a bigint`);
  }

  async append(key, value, options) {
    this.#requireCapacity(value);
    return (await this.#first(new Transaction().append(key, value), options)).number;
  }

  async getAndSet(key, value, options) {
    this.#requireCapacity(value);
    const old = await this.#first(new Transaction().get(key).put(key, value), options);
    return typeof value === 'string' ? old.text : old.value;
  }

  async compareAndDelete(key, expected, options) {
    return (await this.transact(expecting(key, expected).delete(key), options)).succeeded;
  }

  async expire(key, timeToLiveMillis, options) {
    return (await this.#first(new Transaction().expire(key, timeToLiveMillis), options)).found;
  }

  async persist(key, options) {
    return (await this.#first(new Transaction().persist(key), options)).found;
  }

  async timeToLive(key, options) {
    const { found, number } = await this.#first(new Transaction().timeToLive(key), options);
    if (!found) return null;
    return number < 0 ? Infinity : number;
  }

  // Leases and locks.

  async lease(name, timeToLiveMillis, options) {
    return beginLease(this, this.#core.closed, name, timeToLiveMillis, options);
  }

  async lock(name, options) {
    return this.tryLock(name, { ...check.options(options, 'timeToLiveMillis', 'signal'), patienceMillis: Infinity });
  }

  async tryLock(name, options) {
    const {
      timeToLiveMillis = DEFAULT_LOCK_MILLIS,
      patienceMillis = 0,
      signal,
    } = check.options(options, 'timeToLiveMillis', 'patienceMillis', 'signal');
    check.number(patienceMillis, 'patience', '0 ms or more', (n) => n >= 0);
    return acquireLock(this, this.#core.closed, name, { timeToLiveMillis, patienceMillis, signal });
  }

  // Scans and watches.

  async *scan(given, options) {
    const scan = scanOf(given);
    yield* mergedScan(scan, await this.groups(scan, options), (group, part) => this.scanPage(group, part, options));
  }

  async *keys(given, options) {
    for await (const { keyText } of this.scan({ ...scanOf(given), keysOnly: true }, options)) yield keyText;
  }

  async scanAtomic(given, options) {
    const scan = scanOf(given);
    const [firstGroup] = await this.groups(scan, options);
    return scanAtomic(scan, firstGroup, (request) => this.#submit(request, options));
  }

  async groups(scan, options) {
    const { prefix } = scanOf(scan);
    return groupsOfPrefix((await this.#submit(requests.describe(), options)).placement, prefix);
  }

  async scanPage(group, scan, options) {
    return this.#submit(pageRequest(check.whole(group, 'a group'), scanOf(scan)), options);
  }

  async watch(request, options) {
    return Watch.open(this.#core, this.#lagChecks, new WatchRequest(request), check.options(options, 'signal').signal);
  }

  async [WATCH_TICKET](lock, token, signal) {
    return Watch.open(this.#core, this.#lagChecks, Object.assign(new WatchRequest(lock), { token }), signal);
  }

  // Nodes.

  async describe(options) {
    return this.#askNode(requests.describe, options);
  }

  async metrics(options) {
    return this.#askNode(requests.metrics, options);
  }

  async ping(options) {
    return this.#askNode(requests.ping, options);
  }

  close() {
    if (!this.#isFenced) this.#core.close();
  }

  #submit(request, options) {
    return this.#core.submit(request, check.options(options, 'signal').signal);
  }

  /** Fails before a value is copied. The copies of many rejected writes would block the event loop, and so renewals. */
  #requireCapacity(value) {
    this.#core.requireCapacity(check.valueBytes(value));
  }

  async #first(transaction, options) {
    return (await this.transact(transaction, options)).results[0];
  }

  #askNode(requestTo, options) {
    const { address, signal } = check.options(options, 'address', 'signal');
    return this.#core.submit(requestTo(address === undefined ? undefined : check.address(address)), signal);
  }
}

closeOnDispose(ApexClient);

/** A transaction that begins by comparing a key with a version or a value. */
function expecting(key, expected) {
  return typeof expected === 'number'
    ? new Transaction().ifVersion(key, expected)
    : new Transaction().ifValue(key, expected);
}

function seedsOf(addresses, port) {
  return String(addresses)
    .split(',')
    .map((each) => check.address(each.trim() + (port === undefined ? '' : `:${port}`)));
}

function settingsOf(options) {
  const security = ['tls', 'token', 'user', 'password', 'allowPlainText'];
  const given = check.options(options, ...Object.keys(DEFAULT_SETTINGS), ...security);
  const times = Object.fromEntries(
    Object.entries(DEFAULT_SETTINGS).map(([name, millis]) => [
      name,
      check.number(given[name] ?? millis, name, 'more than 0 and finite', (n) => n > 0 && n < Infinity),
    ]),
  );
  const [tls, login] = [tlsSourceOf(given.tls), loginOf(given)];
  return { ...times, tls, login, isLoopbackOnly: login !== null && tls === null && given.allowPlainText !== true };
}

/**
 * Supplies the TLS options of each new connection; null for plain text.
 * @param {unknown} given
 * @return {(() => import('node:tls').ConnectionOptions) | null}
 */
function tlsSourceOf(given) {
  if (given === undefined || given === false) return null;
  let current = tlsOf(typeof given === 'function' ? given() : given);
  return () => {
    try {
      if (typeof given === 'function') current = tlsOf(given());
    } catch {
      // In the middle of a rotation, a key may not match its certificate. The last valid options stay in use.
    }
    return current;
  };
}

/** The options of tls.connect. */
function tlsOf(given) {
  if (given !== true && (typeof given !== 'object' || given === null)) {
    throw new TypeError(`tls is true or an object like { ca, cert, key }, not ${typeof given}`);
  }
  const options = { rejectUnauthorized: true, ...(given === true ? {} : given), minVersion: 'TLSv1.3' };
  return { ...options, secureContext: options.secureContext ?? createSecureContext(options) };
}

module.exports = { ApexClient };

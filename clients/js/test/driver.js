'use strict';

// The conformance suite's driver for this client: reads calls, prints what came of them (clients/conformance).

const readline = require('node:readline');
const { setTimeout: delay } = require('node:timers/promises');
const { ApexClient, Transaction, FailedError, FencedError, HistoryGoneError, UnknownOutcomeError } = require('../src');

const base = new ApexClient(process.argv[2], { timeoutMillis: 1000 * Number(process.argv[3]) });
let client = base;
let watch; // the last one
let held; // the last lease or lock

const decode = (word) => Buffer.from(unescape(word), 'latin1');
const encode = (bytes) => [...bytes].map(encodeByte).join('');
const value = (bytes) => (bytes === null ? 'NOT_FOUND' : `VALUE ${encode(bytes)}`);
const found = (yes) => (yes ? 'OK' : 'NOT_FOUND');
const compared = (yes) => (yes ? 'OK' : 'CAS_FAILED');

function encodeByte(byte) {
  const character = String.fromCharCode(byte);
  return /[\w.~-]/.test(character) ? character : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`;
}

/** Of words such as `limit=3` and `backwards`. */
function optionsOf(words) {
  return Object.fromEntries(words.map((word) => (word.includes('=') ? word.split('=') : [word, true])));
}

const CLAUSES = {
  absent: (t, key) => t.ifAbsent(decode(key)),
  present: (t, key) => t.ifPresent(decode(key)),
  value: (t, key, text) => t.ifValue(decode(key), decode(text)),
  version: (t, key, version) => t.ifVersion(decode(key), Number(version)),
  get: (t, key) => t.get(decode(key)),
  put: (t, key, text) => t.put(decode(key), decode(text)),
  del: (t, key) => t.delete(decode(key)),
  incr: (t, key, delta) => t.increment(decode(key), BigInt(delta)),
  append: (t, key, text) => t.append(decode(key), decode(text)),
  else: (t) => t.otherwise(),
};

async function scanned(source, words) {
  const { prefix = '', from = '', to = '', limit = Infinity, backwards, keys, atomic } = optionsOf(words);
  const scan = {
    prefix: decode(prefix),
    from: decode(from),
    to: decode(to),
    limit: Number(limit),
    backwards,
    keysOnly: keys,
  };
  let line = 'KEYS';
  const items = atomic ? await source.scanAtomic(scan) : source.scan(scan);
  for await (const item of items) line += ` ${encode(item.key)}${keys ? '' : `=${encode(item.value)}`}`;
  return line;
}

/** Each returns its outcome, or nothing for OK. */
const CALLS = {
  GET: async (key) => value(await client.getBuffer(decode(key))),
  PUT: (key, text) => client.put(decode(key), decode(text)),
  DEL: async (key) => found(await client.delete(decode(key))),
  CAS: async (key, old, text) =>
    compared(await client.compareAndSet(decode(key), old === '-' ? null : decode(old), decode(text))),
  CAS_VERSION: async (key, version, text) =>
    compared(await client.compareAndSet(decode(key), Number(version), decode(text))),
  CAD: async (key, old) => compared(await client.compareAndDelete(decode(key), decode(old))),
  CAD_VERSION: async (key, version) => compared(await client.compareAndDelete(decode(key), Number(version))),
  DEL_PREFIX: async (prefix) => `NUMBER ${await client.deletePrefix(decode(prefix))}`,
  DEL_RANGE: async (from, to) => `NUMBER ${await client.deleteRange(decode(from), decode(to))}`,
  INCR: async (key, delta) => `NUMBER ${await client.increment(decode(key), BigInt(delta))}`,
  APPEND: async (key, text) => `NUMBER ${await client.append(decode(key), decode(text))}`,
  GETSET: async (key, text) => value(await client.getAndSet(decode(key), decode(text))),
  PUT_TTL: (key, text, millis) => client.put(decode(key), decode(text), { timeToLiveMillis: Number(millis) }),
  EXPIRE: async (key, millis) => found(await client.expire(decode(key), Number(millis))),
  PERSIST: async (key) => found(await client.persist(decode(key))),
  PING: (address) => client.ping({ address }),
  UNWATCH: () => watch.close(),
  LEASE_PUT: (key, text) => held.put(decode(key), decode(text)),
  LOST: (millis) => Promise.race([held.lost().then(() => 'LOST'), delay(Number(millis), 'HELD', { ref: false })]),
  RELEASE: () => held.close(),

  async ITEM(key) {
    const item = await client.getItem(decode(key));
    return item === null ? 'NOT_FOUND' : `ITEM ${encode(item.value)} ${item.version} ${item.created}`;
  },

  async IN(name, operation, ...words) {
    const method = { GET: 'getStamped', PUT: 'put', DEL: 'delete' }[operation];
    const { stamp, sloppy, value: bytes } = await client.keyspace(name)[method](...words.map(decode));
    const kind = sloppy ? 'SLOPPY' : 'QUORUM';
    return `STAMPED ${stamp.time} ${stamp.origin} ${kind} ${bytes === null ? '-' : encode(bytes)}`;
  },

  async TTL(key) {
    const millis = await client.timeToLive(decode(key));
    return { null: 'NOT_FOUND', Infinity: 'FOREVER' }[millis] ?? `NUMBER ${millis}`;
  },

  async TXN(...clauses) {
    const transaction = new Transaction();
    for (const [kind, ...parts] of clauses.map((clause) => clause.split(','))) CLAUSES[kind](transaction, ...parts);
    const { succeeded, results } = await client.transact(transaction);
    const words = results.map((r) =>
      r.found ? `${r.version},${r.created},${r.bigint},${encode(r.value ?? [])}` : '-',
    );
    return [succeeded ? 'THEN' : 'ELSE', ...words].join(' ');
  },

  SCAN: (...words) => scanned(client, words),
  SCAN_IN: (name, ...words) => scanned(client.keyspace(name), words),

  async METRICS() {
    const { gets, puts, p99GetMicros, p99PutMicros } = await client.metrics();
    return `METRICS ${gets} ${puts} ${p99GetMicros} ${p99PutMicros}`;
  },

  READING(from) {
    client = client.reading(from.toLowerCase().replace('_', '-'));
  },

  FENCED(lock, token) {
    client = client.fenced(decode(lock), Number(token));
  },

  async WATCH(key, ...words) {
    const { prefix, previous, after, window, position, resume } = optionsOf(words);
    if (resume) watch.close();
    watch = await client.watch({
      [prefix ? 'prefix' : 'key']: decode(key),
      withPrevious: previous,
      after: resume ? watch.position : (position ?? (after && Number(after))),
      windowBytes: window && Number(window),
    });
  },

  async NEXT(millis) {
    const event = await watch.next({ timeoutMillis: Number(millis) });
    if (event === null) return 'NONE';
    const [text, previous] = [event.kind === 'put' ? event.value : null, event.previous].map((b) =>
      b ? encode(b) : '-',
    );
    return `${event.kind.toUpperCase()} ${encode(event.key)} ${text} ${event.version} ${previous}`;
  },

  async LEASE(name, millis) {
    held = await client.lease(decode(name), Number(millis));
    return `OK ${held.id}`;
  },

  async LOCK(name, millis, patience) {
    const lock = await client.tryLock(decode(name), {
      timeToLiveMillis: Number(millis),
      patienceMillis: Number(patience),
    });
    held = lock ?? held;
    return lock === null ? 'TAKEN' : `OK ${lock.token}`;
  },
};

async function outcome(line) {
  const [call, ...words] = line.split(' ');
  try {
    return (await CALLS[call](...words)) ?? 'OK';
  } catch (error) {
    if (error instanceof FencedError) return `FENCED ${error.code}`;
    if (error instanceof FailedError) return `FAILED ${error.code}`;
    if (error instanceof UnknownOutcomeError) return `UNKNOWN ${error.code}`;
    if (error instanceof HistoryGoneError) return `HISTORY_GONE ${error.floor}`;
    throw error;
  }
}

async function main() {
  const together = [];
  for await (const line of readline.createInterface({ input: process.stdin })) {
    if (line.startsWith('+')) together.push(outcome(line.slice(1)));
    else if (line === 'WAIT') for (const each of together.splice(0)) console.log(await each);
    else console.log(await outcome(line));
  }
  base.close(); // the process ends only if this leaves no timer or socket, also with open watches and locks
}

main();

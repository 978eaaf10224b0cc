'use strict';

const check = require('./checks');
const { Command, Answer, u8, string } = require('./core/wire');
const { KeyValue, scanOf, pageRequest, mergedScan } = require('./scan');

// Flags of STAMPED.
const FOUND = 1;
const SLOPPY = 2;

const ANSWERS = { [Answer.STAMPED]: (payload) => new Stamped(payload) };

/** An answer of a quorum keyspace. */
class Stamped {
  constructor(payload) {
    this.stamp = { time: payload.i64(), origin: payload.u32() };
    const [flags, value] = [payload.u8(), payload.string()];
    this.sloppy = (flags & SLOPPY) !== 0;
    this.value = flags & FOUND ? value : null;
  }

  get text() {
    return this.value?.toString() ?? null;
  }
}

/** Reads what follows a key in a page with values. */
function stampedItem(key, payload) {
  const stamp = { time: payload.i64(), origin: payload.u64() };
  return Object.assign(new KeyValue(key, 0, 0, payload.string()), { stamp });
}

/** A quorum keyspace. keyspace.d.ts describes each public method. */
class QuorumKeyspace {
  #core;
  #name;

  constructor(core, name) {
    this.#core = core;
    this.#name = string(check.keyspace(name));
  }

  async get(key, options) {
    return (await this.getStamped(key, options)).text;
  }

  async getStamped(key, options) {
    return this.#submit(Command.GET, key, [], options);
  }

  async put(key, value, options) {
    return this.#submit(Command.PUT, key, [string(check.value(value))], options);
  }

  async delete(key, options) {
    return this.#submit(Command.DEL, key, [], options);
  }

  async *scan(given, options) {
    yield* mergedScan(scanOf(given), [0], (_, part) => this.scanPage(part, options));
  }

  async *keys(given, options) {
    for await (const { keyText } of this.scan({ ...scanOf(given), keysOnly: true }, options)) yield keyText;
  }

  async scanPage(scan, options) {
    const { payload: parts, answers } = pageRequest(0, scanOf(scan), stampedItem);
    const payload = Buffer.concat([this.#name, u8(Command.SCAN), parts]);
    // All pages go to one node.
    const request = { command: Command.IN_KEYSPACE, payload, answers, isWrite: false, quorumKey: this.#name };
    return this.#core.submit(request, check.options(options, 'signal').signal);
  }

  #submit(operation, key, rest, options) {
    const quorumKey = check.quorumKey(key);
    const payload = Buffer.concat([this.#name, u8(operation), string(quorumKey), ...rest]);
    const isWrite = operation !== Command.GET;
    const request = { command: Command.IN_KEYSPACE, payload, answers: ANSWERS, isWrite, quorumKey };
    return this.#core.submit(request, check.options(options, 'signal').signal);
  }
}

module.exports = { QuorumKeyspace };

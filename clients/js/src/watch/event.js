'use strict';

const { MAX_KEY_BYTES, MAX_VALUE_BYTES } = require('../checks');
const { MalformedFrame, Reader } = require('../core/wire');

const KINDS = { 1: 'put', 2: 'deleted', 3: 'expired' };

/** The strings of a change: the bytes of numbers before each, and its greatest length. */
const STRINGS = [
  [9, MAX_KEY_BYTES],
  [0, MAX_VALUE_BYTES],
];
const STRINGS_WITH_PREVIOUS = [...STRINGS, [8, MAX_VALUE_BYTES]];

/** One change of a watched key. index.d.ts describes its fields. */
class WatchEvent {
  constructor(group, change, withPrevious) {
    this.group = group;
    this.version = change.u64();
    this.kind = KINDS[change.u8()];
    this.key = change.string();
    this.value = change.string();
    this.previousVersion = withPrevious ? change.u64() : 0;
    this.previous = this.previousVersion === 0 ? null : change.string();
    if (this.kind === undefined) throw new MalformedFrame('it sent a change of an unknown kind');
  }

  get keyText() {
    return this.key.toString();
  }

  get text() {
    return this.value.toString();
  }

  get previousText() {
    return this.previous?.toString() ?? null;
  }
}

/** Takes the next change from a ByteQueue: { event, bytes }, or null if not all of it has come. */
function takeEvent(queue, group, withPrevious) {
  let bytes = 0;
  for (const [numberBytes, mostBytes] of withPrevious ? STRINGS_WITH_PREVIOUS : STRINGS) {
    bytes += numberBytes + 4;
    const length = queue.peek(bytes)?.readUInt32BE(bytes - 4);
    if (length === undefined) return null;
    if (length > mostBytes) throw new MalformedFrame('it sent a change with a key or value that is too long');
    bytes += length;
  }
  const change = queue.take(bytes);
  return change && { event: new WatchEvent(group, new Reader(change), withPrevious), bytes };
}

module.exports = { takeEvent };

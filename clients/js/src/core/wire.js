'use strict';

// Frames of the client protocol: docs/reference/wire-protocol.md describes each field.

const MAGIC = 0xa9ecbd10;
const HEADER_BYTES = 16; // magic u32, command u8, flags u8, sender u16, payload bytes u32, sequence u32
const MAX_PAYLOAD_BYTES = 2 << 20;
const EMPTY = Buffer.alloc(0);

const Command = {
  GET: 0x01,
  PUT: 0x02,
  DEL: 0x03,
  PING: 0x04,
  METRICS: 0x05,
  DESCRIBE: 0x20,
  OPEN_SESSION: 0x21,
  COMMAND: 0x22,
  CLOSE_SESSION: 0x23,
  CAS: 0x24,
  GET_ITEM: 0x25,
  READ_INDEX: 0x26,
  TXN: 0x40,
  SCAN: 0x41,
  WATCH: 0x42,
  WATCH_MORE: 0x43,
  UNWATCH: 0x44,
  IN_KEYSPACE: 0x45,
  AUTH: 0x49,
};

const Answer = {
  OK: 0x10,
  VALUE: 0x11,
  NOT_FOUND: 0x12,
  ERROR: 0x13,
  REDIRECT: 0x14,
  PONG: 0x15,
  METRICS_RESPONSE: 0x16,
  CAS_FAILED: 0x17,
  ITEM: 0x18,
  RESULTS: 0x19,
  PAGE: 0x1a,
  CHANGES: 0x1b,
  HISTORY_GONE: 0x1c,
  STAMPED: 0x1d,
  DESCRIPTION: 0x30,
  SESSION: 0x31,
  INDEX: 0x32,
  PROGRESS: 0x3e,
};

const Flag = {
  FURTHER: 1, // of an answer: its request has had one already
  PROGRESS: 1, // of a request: send PROGRESS while it arrives
  DIRECT: 2, // redirect me rather than forward my request, and answer in any order
  REPLICA: 4,
  STALE: 8,
};

/** Bytes that are not what the protocol says. */
class MalformedFrame extends Error {}

function misfit(code) {
  return new MalformedFrame(`it gave an answer that does not fit: 0x${code.toString(16)}`);
}

// Writing. A payload is a concatenation of these fields.

function u8(number) {
  return Buffer.of(number);
}

function u32(number) {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeUInt32BE(number);
  return bytes;
}

/** A negative number is written as an i64. */
function u64(number) {
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeBigUInt64BE(BigInt.asUintN(64, BigInt(number)));
  return bytes;
}

function string(bytes) {
  return Buffer.concat([u32(bytes.length), bytes]);
}

function frame(command, flags, sequence, ...fields) {
  const bytes = Buffer.concat([Buffer.alloc(HEADER_BYTES), ...fields]);
  bytes.writeUInt32BE(MAGIC, 0);
  bytes.writeUInt8(command, 4);
  bytes.writeUInt8(flags, 5);
  bytes.writeUInt32BE(bytes.length - HEADER_BYTES, 8);
  bytes.writeUInt32BE(sequence, 12);
  return bytes;
}

// Reading.

/** Reads fields one after the other. It throws MalformedFrame if one is cut short. */
class Reader {
  #bytes;
  #at = 0;

  constructor(bytes) {
    this.#bytes = bytes;
  }

  get remaining() {
    return this.#bytes.length - this.#at;
  }

  take(length) {
    if (length > this.remaining) throw new MalformedFrame('it sent an answer that is cut short');
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  u8() {
    return this.take(1)[0];
  }

  u32() {
    return this.take(4).readUInt32BE();
  }

  /** Exact up to 2^53. A log with a million entries a second needs 285 years for that. */
  u64() {
    return Number(this.take(8).readBigUInt64BE());
  }

  i64() {
    return this.take(8).readBigInt64BE();
  }

  /** A copy, so that a short value does not keep all bytes alive that came with it. */
  string() {
    return Buffer.from(this.take(this.u32()));
  }

  text() {
    return this.take(this.u32()).toString();
  }
}

/** Bytes that came in pieces. It joins pieces only when all bytes that are wanted have come. */
class ByteQueue {
  #pieces = [];
  #length = 0;

  get isEmpty() {
    return this.#length === 0;
  }

  add(piece) {
    if (piece.length > 0) this.#pieces.push(piece);
    this.#length += piece.length;
  }

  /** A buffer that begins with the first `length` bytes, or null if fewer have come. */
  peek(length) {
    if (this.#length < length) return null;
    if (this.#pieces[0].length < length) this.#pieces = [Buffer.concat(this.#pieces)];
    return this.#pieces[0];
  }

  /** Removes the first `length` bytes and returns them, or null if fewer have come. */
  take(length) {
    const first = this.peek(length);
    if (first === null) return null;
    if (first.length === length) this.#pieces.shift();
    else this.#pieces[0] = first.subarray(length);
    this.#length -= length;
    return first.subarray(0, length);
  }
}

/** Takes the next whole frame from a ByteQueue, or returns null. Its payload is a Reader. */
function takeFrame(queue) {
  const header = queue.peek(HEADER_BYTES);
  if (header === null) return null;
  if (header.readUInt32BE(0) !== MAGIC || header.readUInt32BE(8) > MAX_PAYLOAD_BYTES) {
    throw new MalformedFrame('it sent bytes that are not a frame of this protocol');
  }
  const bytes = queue.take(HEADER_BYTES + header.readUInt32BE(8));
  return (
    bytes && {
      code: bytes[4],
      isFurther: (bytes[5] & Flag.FURTHER) !== 0,
      sender: bytes.readUInt16BE(6),
      sequence: bytes.readUInt32BE(12),
      payloadBytes: bytes.length - HEADER_BYTES,
      payload: new Reader(bytes.subarray(HEADER_BYTES)),
    }
  );
}

module.exports = {
  MAX_PAYLOAD_BYTES,
  EMPTY,
  Command,
  Answer,
  Flag,
  MalformedFrame,
  misfit,
  u8,
  u32,
  u64,
  string,
  frame,
  Reader,
  ByteQueue,
  takeFrame,
};

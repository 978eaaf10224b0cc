'use strict';

// Checks of arguments. Each returns the argument in the form that the client uses, or throws with the reason.

const MAX_KEY_BYTES = 4096;
const MAX_QUORUM_KEY_BYTES = 4090;
const MAX_NAME_BYTES = 32;
const MAX_VALUE_BYTES = 1 << 20;
const MAX_TIME_TO_LIVE_MILLIS = 36_525 * 86_400_000;

function typeOf(given) {
  return given === null ? 'null' : typeof given;
}

function isBytes(given) {
  return typeof given === 'string' || given instanceof Uint8Array;
}

function byteLength(given, what, least, most) {
  if (!isBytes(given)) throw new TypeError(`${what} is a string or a Uint8Array, not ${typeOf(given)}`);
  const length = Buffer.byteLength(given);
  if (length < least || length > most) {
    throw new RangeError(`${what} has ${least === 0 ? 'at most' : `${least} to`} ${most} bytes, not ${length}`);
  }
  return length;
}

/** A copy, because the caller may change an array while its request is pending. */
function bytes(given, what, least, most) {
  byteLength(given, what, least, most);
  return Buffer.from(given);
}

function number(given, what, expected, isValid) {
  if (typeof given !== 'number') throw new TypeError(`${what} is a number, not ${typeOf(given)}`);
  if (!isValid(given)) throw new RangeError(`${what} is ${expected}, not ${given}`);
  return given;
}

function whole(given, what, least = 1) {
  return number(given, what, `a whole number from ${least}`, (n) => Number.isSafeInteger(n) && n >= least);
}

/** Rounded up, so that no key expires sooner than it was asked to. */
function timeToLive(millis) {
  return Math.ceil(number(millis, 'a time to live', '1 ms to 100 years', (n) => n > 0 && n <= MAX_TIME_TO_LIVE_MILLIS));
}

function delta(given) {
  if (typeof given !== 'bigint') return number(given, 'a delta', 'a safe integer or a bigint', Number.isSafeInteger);
  if (BigInt.asIntN(64, given) !== given) throw new RangeError(`a delta fits into 64 bits, but ${given} does not`);
  return given;
}

function isAddress(text) {
  const port = Number(/^[^\s,]+:(\d+)$/.exec(text)?.[1]);
  return port >= 1 && port <= 65535;
}

function address(given) {
  if (!isAddress(given)) {
    throw new TypeError(`'${given}' is not an address: expected host:port, for example 127.0.0.1:7001`);
  }
  return given;
}

/** A misspelled option must not be ignored: a scan without its prefix has all keys. */
function options(given = {}, ...names) {
  const expected = `{ ${names.join(', ')} }`;
  if (typeOf(given) !== 'object') throw new TypeError(`expected the options ${expected}, not a ${typeOf(given)}`);
  if (given instanceof AbortSignal) throw new TypeError(`expected the options ${expected}, not a bare signal`);
  const unknown = Object.keys(given).find((name) => !names.includes(name));
  if (unknown !== undefined) throw new TypeError(`'${unknown}' is not an option: expected ${expected}`);
  if (given.signal !== undefined && !(given.signal instanceof AbortSignal)) {
    throw new TypeError(`a signal is an AbortSignal, not ${typeOf(given.signal)}`);
  }
  return given;
}

module.exports = {
  MAX_KEY_BYTES,
  MAX_VALUE_BYTES,
  number,
  whole,
  timeToLive,
  delta,
  isBytes,
  isAddress,
  address,
  options,
  key: (given) => bytes(given, 'a key', 1, MAX_KEY_BYTES),
  quorumKey: (given) => bytes(given, 'a key', 1, MAX_QUORUM_KEY_BYTES),
  keyspace: (given) => bytes(given, "a keyspace's name", 1, MAX_NAME_BYTES),
  value: (given) => bytes(given, 'a value', 0, MAX_VALUE_BYTES),
  valueBytes: (given) => byteLength(given, 'a value', 0, MAX_VALUE_BYTES),
  bound: (given) => bytes(given, 'a prefix or bound', 0, MAX_KEY_BYTES),
};

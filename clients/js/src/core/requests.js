'use strict';

// A request is an object with:
//
//     command, payload   as they go over the wire without a session
//     answers            by the code of each definite answer: makes the result of its payload, or an ApexError
//     isWrite            if it may change something, and must not be applied twice
//     isRenewal          if it renews a lease or lock: the limits of pending requests do not apply
//     key                if the group of this key has to get it; or
//     group              if this group has to get it; or
//     address            if this node has to get it. Without all three, any node can answer
//     quorumKey          in a quorum keyspace: the key, which decides the node
//     replicaFlag        if a node that does not lead may answer it

const { readDescription, readMetrics } = require('./description');
const { MAX_PAYLOAD_BYTES, EMPTY, Command, Answer, MalformedFrame, u8, u32, u64, string } = require('./wire');

const SESSION_HEAD_BYTES = 33;

/** A value with its key's history. */
class Item {
  constructor(version, created, value) {
    this.value = value;
    this.version = version;
    this.created = created;
  }

  get text() {
    return this.value.toString();
  }
}

/** A request for the group of a key. */
function onKey(command, key, fields, answers, more) {
  const payload = Buffer.concat(fields);
  if (SESSION_HEAD_BYTES + payload.length > MAX_PAYLOAD_BYTES) {
    throw new RangeError(`a request has at most 2 MiB, not ${SESSION_HEAD_BYTES + payload.length} bytes`);
  }
  return { command, key, payload, answers, ...more };
}

const ABSENT = { [Answer.NOT_FOUND]: () => null };
const APPLIED = { [Answer.OK]: () => true };
const WRITE = { isWrite: true };

function get(key, replicaFlag) {
  const answers = { ...ABSENT, [Answer.VALUE]: (payload) => payload.string() };
  return onKey(Command.GET, key, [string(key)], answers, { replicaFlag });
}

function getItem(key, replicaFlag) {
  const answers = { ...ABSENT, [Answer.ITEM]: (payload) => new Item(payload.u64(), payload.u64(), payload.string()) };
  return onKey(Command.GET_ITEM, key, [string(key)], answers, { replicaFlag });
}

function put(key, value) {
  return onKey(Command.PUT, key, [string(key), string(value)], APPLIED, WRITE);
}

function del(key) {
  return onKey(Command.DEL, key, [string(key)], { ...APPLIED, [Answer.NOT_FOUND]: () => false }, WRITE);
}

/** @param expected a value, a version, or null if the key must be absent */
function compareAndSet(key, expected, value) {
  let condition = [u8(0)];
  if (typeof expected === 'number') condition = [u8(2), u64(expected)];
  else if (expected !== null) condition = [u8(1), string(expected)];
  const answers = { ...APPLIED, [Answer.CAS_FAILED]: () => false };
  return onKey(Command.CAS, key, [string(key), ...condition, string(value)], answers, WRITE);
}

function readIndex(group) {
  const answers = { [Answer.INDEX]: (payload) => payload.u64() };
  return { command: Command.READ_INDEX, group, payload: u64(group), answers };
}

function openSession(group, window) {
  const payload = Buffer.concat([u64(group), u32(window), u32(0)]);
  return { command: Command.OPEN_SESSION, group, payload, answers: { [Answer.SESSION]: readSession } };
}

function closeSession(group, id, era) {
  const payload = Buffer.concat([u64(group), u64(id)]);
  return { command: Command.CLOSE_SESSION, group, payload, era, answers: { [Answer.OK]: () => undefined } };
}

function readSession(payload) {
  const [id, window, , timeToLiveMillis] = [payload.i64(), payload.u32(), payload.u32(), payload.u64()];
  if (id < 1 || window < 1 || timeToLiveMillis < 1) throw new MalformedFrame('it gave a session that is of no use');
  return { id, window, timeToLiveMillis };
}

function toNode(command, answer, read) {
  return (address) => ({ command, address, payload: EMPTY, answers: { [answer]: read } });
}

module.exports = {
  Item,
  onKey,
  get,
  getItem,
  put,
  del,
  compareAndSet,
  readIndex,
  openSession,
  closeSession,
  ping: toNode(Command.PING, Answer.PONG, () => undefined),
  metrics: toNode(Command.METRICS, Answer.METRICS_RESPONSE, readMetrics),
  describe: toNode(Command.DESCRIBE, Answer.DESCRIPTION, readDescription),
};

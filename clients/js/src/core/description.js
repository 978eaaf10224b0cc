'use strict';

// Reads what a node says of itself. A later server may add fields to each row, and tables to the payload.

const check = require('../checks');
const { MalformedFrame, Reader } = require('./wire');

const STATES = ['recovering', 'serving', 'stopping'];
const DURABILITIES = ['durable', 'strict', 'unsafe'];
const ROLES = ['follower', 'pre-candidate', 'candidate', 'leader', 'learner', 'no-replica'];

function readMetrics(from) {
  return { gets: from.u64(), puts: from.u64(), p99GetMicros: from.u64(), p99PutMicros: from.u64() };
}

function readDescription(payload) {
  const version = payload.u32() >>> 16;
  if (version !== 2) throw new MalformedFrame(`it sent a description of version ${version}, but this client knows 2`);
  const row = () => new Reader(payload.take(payload.u32()));
  const table = (readRow) => {
    const rows = [];
    for (let left = payload.u32(); left > 0; left--) rows.push(readRow(row()));
    return rows;
  };
  const description = {
    ...readNode(row()),
    placement: table((partition) => partition.u64()),
    members: table((member) => ({ node: member.u32(), address: readAddress(member) })),
    groups: table(readGroup),
  };
  payload.take(payload.remaining);
  if (description.placement.length === 0 || description.placement.includes(0) || description.members.length === 0) {
    throw new MalformedFrame('it sent a description without partitions, groups or members');
  }
  return description;
}

function readNode(row) {
  const cluster = row.take(16).toString('hex');
  const node = row.u32();
  const [state, durability] = row.take(4);
  return {
    cluster,
    node,
    state: STATES[state] ?? 'other',
    durability: DURABILITIES[durability] ?? 'other',
    bootCounter: row.u64(),
    upNanos: row.u64(),
    logBytes: row.u64(),
    logBudgetBytes: row.u64(),
    metrics: readMetrics(row),
    diskMode: row.text(),
    snapshotBytes: row.u64(),
    incarnation: readIncarnation(row),
  };
}

function readIncarnation(row) {
  const digits = row.take(8).toString('hex');
  return /^f+$/.test(digits) ? null : digits.replace(/^0+/, '');
}

function readGroup(row) {
  const group = row.u64();
  const leader = row.u32();
  const [role, memory, inDoubt] = row.take(4);
  return {
    group,
    leader,
    role: ROLES[role] ?? 'other',
    stalled: (memory & 1) !== 0,
    refusing: (memory & 2) !== 0,
    inDoubt: inDoubt !== 0,
    term: row.u64(),
    commit: row.u64(),
    applied: row.u64(),
    lastIndex: row.u64(),
  };
}

function readAddress(from) {
  const address = from.text();
  if (!check.isAddress(address)) throw new MalformedFrame(`it named a member '${address}', which is not an address`);
  return address;
}

module.exports = { readMetrics, readDescription };

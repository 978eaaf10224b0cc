'use strict';

// Operations on a whole range of keys: its deletion, and its scan at one moment. index.d.ts describes them.

const { EMPTY, Command, Answer, u8, u32, u64, string } = require('./core/wire');
const { ApexError, UnknownOutcomeError } = require('./errors');
const { KeyValue, versionedItem } = require('./scan');
const { Transaction } = require('./transaction');

const KEYS_PER_TRANSACTION = 60; // leaves clauses for fencing tokens
const Option = { VALUES: 2, ATOMIC: 4, RESTART: 8 };
const REMOVED = -2n; // in place of a row's time to live

/** Each transaction deletes keys of one group, so it needs no cross-partition transactions. */
async function deleteAll(client, bounds, options) {
  const scan = { ...bounds, keysOnly: true };
  let count = 0;
  try {
    for (const group of await client.groups(scan, options)) {
      for (let rest = scan; rest !== null; ) {
        const { items, next } = await client.scanPage(group, rest, options);
        while (items.length > 0) {
          const deletions = new Transaction();
          for (const { key } of items.splice(0, KEYS_PER_TRANSACTION)) deletions.delete(key);
          count += (await client.transact(deletions, options)).results.filter(({ found }) => found).length;
        }
        rest = next;
      }
    }
  } catch (error) {
    if (count === 0 || !(error instanceof ApexError)) throw error;
    throw new UnknownOutcomeError(`${error.message}; at least ${count} keys of the range are deleted`, { cause: error });
  }
  return count;
}

/**
 * Applies the rows of all pages to a map. Each page's continuation begins with the next request's group.
 *
 * @param submit (request) => a promise of its result
 */
async function scanAtomic(scan, firstGroup, submit) {
  const options = Option.ATOMIC | (scan.keysOnly ? 0 : Option.VALUES);
  const range = Buffer.concat([u8(options), u32(0), ...[scan.prefix, scan.from, scan.to].map(string)]);
  const items = new Map();
  let continuation = EMPTY;
  do {
    const group = continuation.length === 0 ? firstGroup : Number(continuation.readBigUInt64BE());
    const payload = Buffer.concat([u64(group), range, string(continuation)]);
    const page = await submit({ command: Command.SCAN, group, payload, answers: { [Answer.PAGE]: readAtomicPage } });
    if (page.restarts) items.clear();
    for (const { item, isRemoved } of page.rows) {
      if (isRemoved) items.delete(item.key.toString('latin1'));
      else items.set(item.key.toString('latin1'), item);
    }
    continuation = page.continuation;
  } while (continuation.length > 0);
  const direction = scan.backwards ? -1 : 1;
  return [...items.values()].sort((a, b) => direction * a.key.compare(b.key)).slice(0, scan.limit);
}

function readAtomicPage(payload) {
  payload.u64(); // the index
  const options = payload.u8();
  const rows = [];
  for (let left = payload.u32(); left > 0; left--) {
    const key = payload.string();
    const item = options & Option.VALUES ? versionedItem(key, payload) : new KeyValue(key);
    rows.push({ item, isRemoved: payload.i64() === REMOVED });
  }
  return { restarts: (options & Option.RESTART) !== 0, rows, continuation: payload.string() };
}

module.exports = { deleteAll, scanAtomic };

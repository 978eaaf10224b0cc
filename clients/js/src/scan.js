'use strict';

// index.d.ts describes scans and pages, and docs/reference/wire-protocol.md their bytes.

const check = require('./checks');
const { Item } = require('./core/requests');
const { EMPTY, Command, Answer, u8, u32, u64, string } = require('./core/wire');
const { UNANSWERED } = require('./errors');

const Option = { BACKWARDS: 1, VALUES: 2 };
const MOST_PAGE_KEYS = 512;
const LEAST_PAGE_KEYS = 16;
const PAGES_AT_ONCE = 32;

class KeyValue extends Item {
  constructor(key, version = 0, created = 0, value = EMPTY) {
    super(version, created, value);
    this.key = key;
  }

  get keyText() {
    return this.key.toString();
  }
}

/** A scan with all its fields, from a prefix or from some of them. */
function scanOf(given) {
  const {
    prefix = EMPTY,
    from = EMPTY,
    to = EMPTY,
    backwards = false,
    keysOnly = false,
    limit = Infinity,
  } = check.isBytes(given)
    ? { prefix: given }
    : check.options(given, 'prefix', 'from', 'to', 'backwards', 'keysOnly', 'limit');
  if (limit !== Infinity) check.whole(limit, 'a limit');
  return { prefix: check.bound(prefix), from: check.bound(from), to: check.bound(to), backwards, keysOnly, limit };
}

function versionedItem(key, payload) {
  return new KeyValue(key, payload.u64(), payload.u64(), payload.string());
}

function pageRequest(group, scan, readItem = versionedItem) {
  const options = (scan.backwards ? Option.BACKWARDS : 0) | (scan.keysOnly ? 0 : Option.VALUES);
  const bounds = [scan.prefix, scan.from, scan.to].map(string);
  const payload = Buffer.concat([u64(group), u8(options), u32(Math.min(scan.limit, MOST_PAGE_KEYS)), ...bounds]);
  const answers = { [Answer.PAGE]: (page) => readPage(page, scan, readItem) };
  return { command: Command.SCAN, group, payload, answers };
}

function readPage(payload, scan, readItem) {
  const index = payload.u64();
  const hasValues = (payload.u8() & Option.VALUES) !== 0;
  const items = [];
  for (let left = payload.u32(); left > 0; left--) {
    const key = payload.string();
    items.push(hasValues ? readItem(key, payload) : new KeyValue(key));
  }
  const rest = payload.string();
  return { items, index, next: rest.length === 0 ? null : { ...scan, [scan.backwards ? 'to' : 'from']: rest } };
}

/**
 * The keys of a scan in several groups, in one order. It asks for a page only when the next key depends on it, and
 * holds at most one page of each group.
 *
 * @param askForPage (group, scan) => a promise of the page
 */
async function* mergedScan(scan, groups, askForPage) {
  // With many groups, first pages are short, because few of their keys may ever be wanted.
  const pageKeys = Math.max(LEAST_PAGE_KEYS, Math.floor(MOST_PAGE_KEYS / groups.length));
  const empty = groups.map((group) => ({ group, items: [], next: scan, pageKeys })); // cursors that need a page
  const ready = []; // cursors that have items, in the order of their first keys
  const direction = scan.backwards ? -1 : 1;
  let keysLeft = scan.limit;

  function enqueue(cursor) {
    if (cursor.items.length > 0) {
      const later = ready.findIndex(({ items }) => direction * items[0].key.compare(cursor.items[0].key) > 0);
      ready.splice(later < 0 ? ready.length : later, 0, cursor);
    } else if (cursor.next !== null) {
      empty.push(cursor);
    }
  }

  async function fill(cursor) {
    const limit = Math.min(keysLeft, cursor.pageKeys);
    const { items, next } = await askForPage(cursor.group, { ...cursor.next, limit });
    enqueue({ group: cursor.group, items, next, pageKeys: Math.min(2 * limit, MOST_PAGE_KEYS) });
  }

  /** A page that timed out in flight may have queued behind the others, so it is asked alone. */
  async function fillAll(cursors) {
    const late = [];
    const fillOrDefer = (cursor) =>
      fill(cursor).catch((error) => {
        if (cursors.length === 1 || error.message !== UNANSWERED) throw error;
        late.push(cursor);
      });
    await Promise.all(cursors.map(fillOrDefer));
    for (const cursor of late) await fill(cursor);
  }

  for (; keysLeft > 0; keysLeft--) {
    while (empty.length > 0) await fillAll(empty.splice(0, PAGES_AT_ONCE));
    const cursor = ready.shift();
    if (cursor === undefined) return;
    yield cursor.items.shift();
    enqueue(cursor);
  }
}

module.exports = { KeyValue, versionedItem, scanOf, pageRequest, mergedScan };

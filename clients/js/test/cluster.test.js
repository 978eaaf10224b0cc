'use strict';

// Tests with the real cluster that APEX_SERVERS names. All run at once, and hold while its leaders are killed.

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const { randomUUID } = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { promisify } = require('node:util');
const { ApexClient, Transaction, FencedError } = require('../src');

const servers = process.env.APEX_SERVERS;
const seconds = Number(process.env.APEX_SECONDS ?? 5);
const TIMEOUT_MILLIS = 30_000; // longer than any outage, so that every request has a definite answer

function connect(t) {
  const client = new ApexClient(servers, { timeoutMillis: TIMEOUT_MILLIS });
  t.after(() => client.close());
  return client;
}

function freshKey() {
  return `js:${randomUUID()}`;
}

/** Lets some workers repeat a step for APEX_SECONDS. Returns the sum of what the steps have returned. */
async function repeat(workers, step) {
  const end = Date.now() + 1000 * seconds;
  let sum = 0;
  await Promise.all(
    Array.from({ length: workers }, async (_, worker) => {
      do {
        const count = await step(worker);
        sum += count;
      } while (Date.now() < end);
    }),
  );
  assert.ok(sum > 0);
  return sum;
}

async function all(iterable) {
  const items = [];
  for await (const item of iterable) items.push(item);
  return items;
}

describe('with a real cluster', { skip: servers === undefined && 'APEX_SERVERS names none', concurrency: true }, () => {
  it('reads a prefix at one moment, and deletes it', async (t) => {
    const client = connect(t);
    const prefix = freshKey();
    const keys = Array.from({ length: 700 }, (_, n) => `${prefix}:${1000 + n}`);
    await Promise.all(keys.map((key) => client.put(key, key)));
    const values = (await client.scanAtomic(prefix)).map(({ text }) => text);
    assert.deepEqual(values, keys);
    await assert.rejects(client.deletePrefix(''), RangeError);
    await assert.rejects(client.deleteRange(prefix), TypeError);
    assert.equal(await client.deletePrefix(prefix), 700);
    assert.deepEqual(await client.scanAtomic(prefix), []);
  });

  it('runs the examples of the README', async () => {
    const root = path.join(__dirname, '..');
    const readme = fs.readFileSync(path.join(root, 'README.md'), 'utf8');
    const examples = [...readme.matchAll(/^```js\n(.*?)^```/gms)].map(([, code]) => code);
    const [first, ...others] = examples.filter((code) => process.env.APEX_CARTS || !code.includes("'carts'"));
    const program = first
      .replace("'127.0.0.1', 7001", `'${servers}', { timeoutMillis: ${TIMEOUT_MILLIS} }`)
      .replaceAll("'key'", `'${freshKey()}'`) // the examples of other languages use this key too
      .replace('client.close();', (close) => others.join('') + close);
    const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], {
      cwd: root,
    });
    const expected = [...program.matchAll(/console\.log\(.*\);(?: \/\/ (.*))?$/gm)].map(
      ([, line]) => line ?? 'N µs p99',
    );
    assert.deepEqual(
      stdout
        .replace(/\d+ µs/, 'N µs')
        .trimEnd()
        .split('\n'),
      expected,
    );
  });

  it('loses no addition, and applies none twice', async (t) => {
    const client = connect(t);
    const [compared, incremented] = [freshKey(), freshKey()];
    await client.put(compared, '0');
    const sums = await Promise.all([
      repeat(4, async () => {
        const { text, version } = await client.reading('any-replica').getItem(compared);
        return client.compareAndSet(compared, version, String(Number(text) + 1));
      }),
      repeat(8, () => client.increment(incremented).then(() => 1)),
    ]);
    assert.deepEqual([await client.get(compared), await client.get(incremented)], sums.map(String));
    t.diagnostic(`additions: ${sums}`);
  });

  it('counts right under a lock with fenced writes', async (t) => {
    const clients = [connect(t), connect(t), connect(t)];
    const key = `{${freshKey()}}`;
    let lastToken = 0;
    const sum = await repeat(clients.length, async (worker) => {
      const lock = await clients[worker].lock(`${key}:lock`);
      try {
        const [count, token] = ((await clients[worker].get(key)) ?? '0 0').split(' ').map(Number);
        await lock.fenced().put(key, `${count + 1} ${lock.token}`);
        assert.ok(lock.token > token);
        lastToken = Math.max(lastToken, lock.token);
        return 1;
      } catch (error) {
        if (error instanceof FencedError) return 0;
        throw error;
      } finally {
        await lock.close();
      }
    });
    assert.equal(await clients[0].get(key), `${sum} ${lastToken}`);
    t.diagnostic(`turns: ${sum}`);
  });

  it('shows a watch each change once and in order', async (t) => {
    const [writer, reader] = [connect(t), connect(t)];
    const prefix = freshKey();
    const request = { prefix, withPrevious: true, windowBytes: 1000 };
    let watch = await reader.watch(request);
    const writing = repeat(4, async (worker) => {
      const key = `${prefix}{${worker}}`;
      await writer.transact(new Transaction().increment(`${key}a`).increment(`${key}b`));
      return 2;
    });
    let written = Infinity;
    writing.then(
      (sum) => (written = sum),
      () => (written = 0),
    );
    const last = new Map();
    let seen = 0;
    for (let quietSince = Date.now(); seen < written;) {
      assert.ok(Date.now() - quietSince < TIMEOUT_MILLIS, `only ${seen} of ${written} changes came`);
      const event = await watch.next({ timeoutMillis: 100 });
      if (event === null) continue;
      quietSince = Date.now();
      const before = last.get(event.keyText) ?? null;
      assert.deepEqual([event.previousText, event.text], [before, String(Number(before) + 1)]);
      last.set(event.keyText, event.text);
      if (++seen % 101 === 0) {
        // odd, so that some positions are between the two changes of a version
        watch.close();
        watch = await reader.watch({ ...request, after: watch.position });
      }
    }
    assert.equal(seen, await writing);
    t.diagnostic(`changes: ${seen}`);
  });

  it('gives a watch the longest value in pieces, and ends it by its signal', async (t) => {
    const client = connect(t);
    const [key, value, stop] = [freshKey(), Buffer.alloc(2 ** 20, 'large'), new AbortController()];
    const watch = await client.watch(key, { signal: stop.signal });
    await client.put(key, value);
    assert.ok((await watch.next()).value.equals(value));
    await client.delete(key);
    const reading = all(watch);
    stop.abort();
    await assert.rejects(reading, { code: 'ABORTED' });
  });

  it('merges the pages of all groups', async (t) => {
    const client = connect(t);
    const prefix = freshKey();
    const keys = Array.from({ length: 1200 }, (_, i) => `${prefix}:${i}`).sort();
    await Promise.all(keys.map((key) => client.put(key, 'v')));
    assert.deepEqual(await all(client.keys(prefix)), keys);
    assert.deepEqual(
      await all(client.keys({ from: keys[5], to: keys[900], prefix, backwards: true })),
      keys.slice(5, 900).reverse(),
    );
  });

  it('leaves the queue of a lock when its wait is aborted', async (t) => {
    const client = connect(t);
    const [name, options, stop] = [freshKey(), { timeToLiveMillis: 600_000 }, new AbortController()];
    const holder = await client.lock(name, options);
    const queue = await client.watch(name);
    const waiting = client.lock(name, { ...options, signal: stop.signal });
    await queue.next();
    stop.abort();
    await assert.rejects(waiting, { name: 'FailedError', code: 'ABORTED' });
    assert.equal(await client.tryLock(name), null);
    await holder[Symbol.asyncDispose]();
    assert.equal(await client.get(name), null);
  });

  it('describes the cluster, and asks the node that is named', async (t) => {
    const client = connect(t);
    for (const { node, address } of (await client.describe()).members) {
      assert.equal((await client.describe({ address })).node, node);
    }
  });
});

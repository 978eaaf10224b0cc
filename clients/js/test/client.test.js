'use strict';

// Tests that need no real cluster. With APEX_SERVERS they are skipped, so that cluster.test.js begins at once.

const assert = require('node:assert/strict');
const { execFile, spawn } = require('node:child_process');
const dns = require('node:dns');
const { getEventListeners, once } = require('node:events');
const net = require('node:net');
const path = require('node:path');
const { describe, it } = require('node:test');
const { promisify } = require('node:util');
const { ApexClient, Transaction, FailedError, UnknownOutcomeError } = require('../src');
const { lookupThatRemembers } = require('../src/core/names');
const { Timer, now } = require('../src/core/time');
const { Command, Answer, ByteQueue, takeFrame, frame, u32, u64, string } = require('../src/core/wire');
const { Writes } = require('../src/core/writes');
const { Renewals } = require('../src/renewals');
const { mergedScan, scanOf } = require('../src/scan');
const { clusterDigest } = require('../src/watch/position');

const NOWHERE = '127.0.0.1:1';

function connect(t, ...parameters) {
  const client = new ApexClient(...parameters);
  t.after(() => client.close());
  return client;
}

/** A node that gives a session, and answers nothing else. It emits 'command' for each write, and 'txn'. */
async function silentNode(t) {
  const server = net.createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const address = `127.0.0.1:${server.address().port}`;
  const row = (...fields) => string(Buffer.concat(fields));
  const node = row(Buffer.alloc(108, 0).fill(1, 0, 16));
  const description = [u32(2 << 16), node, u32(1), row(u64(1)), u32(1), row(u32(1), row(Buffer.from(address))), u32(0)];
  server.on('connection', (socket) => {
    const received = new ByteQueue();
    socket
      .on('error', () => {})
      .on('data', (piece) => {
        received.add(piece);
        for (let request; (request = takeFrame(received)) !== null;) {
          const answer = (code, ...fields) => socket.write(frame(code, 0, request.sequence, ...fields));
          if (request.code === Command.DESCRIBE) answer(Answer.DESCRIPTION, ...description);
          if (request.code === Command.OPEN_SESSION) answer(Answer.SESSION, u64(1), u32(1), u32(0), u64(600_000));
          if (request.code === Command.COMMAND) server.emit('command');
          if (request.code === Command.TXN) server.emit('txn');
        }
      });
  });
  return { address, server };
}

/** The address of the conformance suite's cluster. */
async function smallCluster(t) {
  const python = spawn('python3', [path.join(__dirname, '../../conformance/cluster.py')]);
  t.after(() => python.kill());
  return String(await once(python.stdout, 'data')).trim();
}

describe('without a cluster', { skip: process.env.APEX_SERVERS !== undefined && 'APEX_SERVERS names one' }, () => {
  it('passes the dialogues that all clients have to pass', async () => {
    const command = [
      path.join(__dirname, '../../conformance/run.py'),
      process.execPath,
      path.join(__dirname, 'driver.js'),
    ];
    const { stdout } = await promisify(execFile)('python3', command).catch((failed) => failed);
    assert.match(stdout, /^[1-9]\d* passed, 0 failed$/m, stdout);
  });

  it('refuses invalid arguments with a reason', async (t) => {
    const client = connect(t, NOWHERE);
    const large = Buffer.alloc(2 ** 20);
    await assert.rejects(client.get(''), /a key has 1 to 4096 bytes, not 0/);
    await assert.rejects(client.put('k', Buffer.alloc(2 ** 20 + 1)), /at most 1048576 bytes/);
    await assert.rejects(client.put('k', 1), /a string or a Uint8Array, not number/);
    await assert.rejects(
      client.put('k', 'v', { ttl: 5 }),
      /'ttl' is not an option: expected { timeToLiveMillis, signal }/,
    );
    await assert.rejects(client.put('k', 'v', { timeToLiveMillis: 0 }), /1 ms to 100 years, not 0/);
    await assert.rejects(client.get('k', AbortSignal.abort()), /not a bare signal/);
    assert.throws(() => client.keyspace(''), /a keyspace's name has 1 to 32 bytes, not 0/);
    assert.throws(() => client.fenced('l', 1).keyspace('carts'), /can't check a fencing token/);
    await assert.rejects(client.keyspace('carts').get('k'.repeat(4091)), /1 to 4090 bytes/);
    await assert.rejects(client.compareAndSet('k', undefined, 'v'), /not undefined/);
    await assert.rejects(client.compareAndSet('k', 0, 'v'), /a version is a whole number from 1, not 0/);
    await assert.rejects(client.compareAndSet('k', large, large), /a request has at most 2 MiB/);
    await assert.rejects(client.increment('k', 2n ** 63n), /fits into 64 bits/);
    await assert.rejects(client.transact(new Transaction()), /at least one comparison or operation/);
    await assert.rejects(client.scan({ prefx: 'a' }).next(), /'prefx' is not an option/);
    await assert.rejects(client.watch({ prefix: 'a', after: 7 }), /needs a position/);
    await assert.rejects(client.watch({ key: 'a', after: 'soon' }), /such as 1:57,2:13, but got 'soon'/);
    await assert.rejects(client.lock('l', { timeToLiveMillis: 99 }), /100 ms to a day, not 99/);
    assert.throws(() => new Transaction().get('k').ifAbsent('k'), /comparisons come before all operations/);
    assert.throws(() => client.reading('near'), /expected 'leader', 'any-replica' or 'stale'/);
    assert.throws(() => new ApexClient('nowhere'), /expected host:port/);
  });

  it('tells why a request has failed', async (t) => {
    const client = connect(t, NOWHERE, { timeoutMillis: 500 });
    await Promise.all([
      assert.rejects(client.put('k', 'v'), { name: 'FailedError', code: 'TIMEOUT', message: /ECONNREFUSED/ }),
      assert.rejects(client.watch('k'), { name: 'FailedError', code: 'TIMEOUT', message: /ECONNREFUSED/ }),
    ]);
    client.close();
    for (const call of ['get', 'watch', 'lock']) await assert.rejects(client[call]('k'), { code: 'CLOSED' });
  });

  it('ends an aborted write as UNKNOWN only if it was sent', async (t) => {
    const { address, server } = await silentNode(t);
    const client = connect(t, address, { timeoutMillis: 60_000 });
    const stop = new AbortController();
    const writes = Array.from({ length: 20 }, () =>
      client.put('k', 'v', { signal: stop.signal }).catch((error) => error),
    );
    await once(server, 'command'); // the session has room for one
    assert.equal(getEventListeners(stop.signal, 'abort').length, 1);
    stop.abort('enough');
    const [sent, ...unsent] = await Promise.all(writes);
    assert.ok(sent instanceof UnknownOutcomeError);
    assert.deepEqual([sent.code, sent.cause], ['ABORTED', 'enough']);
    assert.deepEqual(
      unsent.filter((error) => !(error instanceof FailedError)),
      [],
    );
  });

  it('bounds the bytes of pending requests', async (t) => {
    const client = connect(t, NOWHERE);
    const value = Buffer.alloc(2 ** 20);
    const codes = Promise.all(Array.from({ length: 64 }, () => client.put('k', value).catch((error) => error.code)));
    client.close();
    assert.deepEqual(await codes, [...Array(63).fill('CLOSED'), 'BUSY']);
  });

  it('rejects a write as BUSY before it copies the value', async (t) => {
    const client = connect(t, NOWHERE, { timeoutMillis: 600_000 });
    const value = Buffer.alloc(2 ** 20);
    for (let i = 0; i < 63; i++) client.put('k', value).catch(() => {});
    const from = t.mock.method(Buffer, 'from');
    for (const each of [client, client.fenced('lock', 1)]) {
      await assert.rejects(each.put('k', value), { code: 'BUSY' });
      await assert.rejects(each.compareAndSet('k', null, value), { code: 'BUSY' });
      await assert.rejects(each.append('k', value), { code: 'BUSY' });
      await assert.rejects(each.getAndSet('k', value), { code: 'BUSY' });
    }
    assert.equal(from.mock.calls.filter((call) => call.arguments[0] === value).length, 0);
    await assert.rejects(client.put('k', Buffer.alloc(2 ** 20 + 1)), RangeError);
  });

  it('sends a renewal past a full window and the limit of pending requests', async (t) => {
    const { address, server } = await silentNode(t);
    const client = connect(t, address, { timeoutMillis: 60_000, attemptTimeoutMillis: 60_000 });
    client.put('k', 'v').catch(() => {});
    await once(server, 'command');
    for (let i = 1; i < 16_384; i++) client.put('k', 'v').catch(() => {});
    await assert.rejects(client.put('k', 'v'), { code: 'BUSY' });
    const closing = new AbortController();
    t.after(() => closing.abort());
    const renewals = new Renewals(client.fenced('outer', 1), closing.signal, 3000);
    renewals.begin(new Transaction().renewTicket('l', 2));
    const sent = once(server, 'txn').then(() => 'sent');
    assert.equal(await Promise.race([sent, renewals.lost.then(() => 'lost')]), 'sent');
  });

  it('does not replace slow writes, and widens its window again after fast ones', () => {
    const sent = [];
    let grant;
    const core = {
      closed: { aborted: false },
      settings: { attemptTimeoutMillis: 1500 },
      begin: (request, done) => ((grant = done), { firstSentAt: now() }),
      dispatch: (call) => sent.push(call),
    };
    const writes = new Writes(core, 1);
    for (let i = 0; i < 2000; i++) writes.add({ session: null });
    grant(null, { id: 1, window: 1024, timeToLiveMillis: 600_000 });
    for (let i = 0; i < 1024; i++) writes.remove(Object.assign(sent.shift(), { firstSentAt: now() - 1000 }));
    assert.equal(sent.length, 64);
    writes.remove(sent.shift());
    assert.equal(sent.length, 65);
  });

  it('has timers that are never early', async () => {
    const lateness = (due) => new Promise((resolve) => new Timer().set(due, () => resolve(now() - due)));
    const all = await Promise.all(Array.from({ length: 500 }, (_, i) => lateness(now() + i / 10)));
    assert.deepEqual(
      all.filter((millis) => millis < 0),
      [],
    );
  });

  it('counts a lock as lost although a busy process has run no timer', () => {
    const renewals = new Renewals(null, undefined, 100);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    assert.ok(renewals.signal.aborted);
  });

  it('asks for valid pages in a scan of many pages', async () => {
    let pages = 0;
    const askForPage = async (group, scan) => ({
      items: [{ key: Buffer.of(pages) }],
      next: ++pages < 99 ? scanOf(scan) : null,
    });
    let keys = 0;
    for await (const { key } of mergedScan(scanOf(''), [1], askForPage)) assert.equal(key[0], keys++);
    assert.equal(keys, 99);
  });

  it('lets a process end without close, but not while it has a request or a watch', async (t) => {
    const program = `
      const client = new (require('../src').ApexClient)(process.argv[1]);
      (async () => {
        await client.put('key', 'value');
        const watch = await client.watch({ key: 'key' });
        setTimeout(() => client.delete('key'), 300).unref();
        console.log((await watch.next()).kind);
        watch.close();
        console.log(await client.get('key'));
      })();`;
    const command = ['-e', program, await smallCluster(t)];
    const { stdout } = await promisify(execFile)(process.execPath, command, { cwd: __dirname, timeout: 20_000 });
    assert.equal(stdout, 'deleted\nnull\n');
  });

  it('keeps the last address of a name while look-ups fail or hang', async (t) => {
    const answers = [[new Error('down')], [null, '127.0.0.1', 4], [new Error('down')], null];
    t.mock.method(dns, 'lookup', (host, options, callback) => {
      const answer = answers.shift();
      if (answer !== null) callback(...answer);
    });
    const lookup = promisify(lookupThatRemembers());
    await assert.rejects(lookup('apex.test', {}), /down/);
    while (answers.length > 0) assert.equal(await lookup('apex.test', {}), '127.0.0.1');
  });

  it('gives no rounded sum', async (t) => {
    const client = connect(t, await smallCluster(t));
    assert.equal(await client.increment('n', Number.MAX_SAFE_INTEGER), Number.MAX_SAFE_INTEGER);
    await assert.rejects(client.increment('n', 2), { code: 'INEXACT', message: /9007199254740993/ });
  });

  it('names a cluster in a position as the Java client does', () => {
    assert.equal(clusterDigest('ebf2590718be0a3c7de1ad55415e0d2b'), 'da8f260d');
    assert.equal(clusterDigest('ebf2590718be0a3c7de1ad55415e0d2b', '7'), '4aa32225');
  });
});

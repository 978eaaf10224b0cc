'use strict';

const assert = require('node:assert/strict');
const dns = require('node:dns');
const { once } = require('node:events');
const net = require('node:net');
const { describe, it } = require('node:test');
const { ApexClient } = require('../src');

describe('a client with a secret but no TLS', { skip: 'APEX_SERVERS' in process.env }, () => {
  function connect(t, addresses, options) {
    const client = new ApexClient(addresses, { token: 'secret', timeoutMillis: 60_000, ...options });
    t.after(() => client.close());
    return client;
  }

  function resolveTo(t, ...addresses) {
    const found = addresses.map((address) => ({ address, family: 4 }));
    t.mock.method(dns, 'lookup', (host, options, callback) => process.nextTick(callback, null, found));
  }

  it('refuses each request if no seed is on loopback', async (t) => {
    resolveTo(t, '192.0.2.2');
    const client = connect(t, '192.0.2.1:7001,some-name:7001');
    await assert.rejects(client.get('k'), /^FailedError: REFUSED: .*allowPlainText/);
    await assert.rejects(client.put('k', 'v'), /^FailedError: REFUSED: .*allowPlainText/);
  });

  it('logs in at the loopback address of a name', async (t) => {
    const server = net.createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    t.after(() => server.close());
    resolveTo(t, '192.0.2.2', '127.0.0.1');
    connect(t, `192.0.2.1:7001,some-name:${server.address().port}`)
      .get('k')
      .catch(() => {});
    const [socket] = await once(server, 'connection');
    const [bytes] = await once(socket, 'data');
    socket.destroy();
    assert.ok(bytes.includes('secret'));
  });
});

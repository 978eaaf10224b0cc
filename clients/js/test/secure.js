'use strict';

// The Node.js program of clients/conformance/tls.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { ApexClient } = require('../src');

async function main(address, ...files) {
  const [ca, cert, key] = files.map((file) => fs.readFileSync(file));
  // As in a rotation: the client starts without the right files, which are then briefly invalid.
  const earlier = [{}, { key: 'half of a key' }];
  const tls = cert ? () => earlier.shift() ?? { ca, cert, key } : ca && { ca };
  const client = new ApexClient(address, { timeoutMillis: 4000, tls, token: process.env.TOKEN });
  try {
    const value = '0123456789'.repeat(100_000);
    await client.put('tls:js', value);
    assert.ok((await client.get('tls:js')) === value, 'another value came back');
  } finally {
    await client.close();
  }
}

main(...process.argv.slice(2)).catch((error) => {
  console.log(error.message);
  process.exitCode = 1;
});

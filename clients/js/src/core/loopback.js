'use strict';

// Loopback is the only destination to which a secret goes without TLS by default.

const net = require('node:net');

const BEYOND_LOOPBACK =
  'a token or password is not sent without TLS beyond loopback; give tls, or accept the risk with allowPlainText';

const LOOPBACK = new net.BlockList();
LOOPBACK.addSubnet('127.0.0.0', 8);
LOOPBACK.addAddress('::1', 'ipv6');

function isLoopback(address) {
  return LOOPBACK.check(address, net.isIPv6(address) ? 'ipv6' : 'ipv4');
}

/** Like `net.connect`, but the socket fails with BEYOND_LOOPBACK unless its host has a loopback address. */
function connectToLoopback(target) {
  if (net.isIP(target.host) && !isLoopback(target.host)) return new net.Socket().destroy(new Error(BEYOND_LOOPBACK));
  const lookup = (host, options, callback) =>
    target.lookup(host, { ...options, all: true }, (error, found) => {
      const local = error ? [] : found.filter(({ address }) => isLoopback(address));
      if (local.length === 0) callback(error ?? new Error(BEYOND_LOOPBACK));
      else if (options.all) callback(null, local);
      else callback(null, local[0].address, local[0].family);
    });
  return net.connect({ ...target, lookup });
}

module.exports = { BEYOND_LOOPBACK, connectToLoopback };

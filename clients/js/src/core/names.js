'use strict';

const dns = require('node:dns');

/**
 * A `lookup` for the connections to one host. A name server that is down must not make a running node unreachable, so
 * a look-up that fails gives what the last good one found. After that, or while one hangs, the next is not waited for.
 */
function lookupThatRemembers() {
  /** @type {unknown[] | null} */
  let last = null;
  let isUnanswered = false;
  return (host, options, callback) => {
    const waits = last === null || !isUnanswered;
    if (!waits) process.nextTick(callback, null, ...(last ?? []));
    isUnanswered = true;
    dns.lookup(host, options, (error, ...found) => {
      if (!error) [last, isUnanswered] = [found, false];
      if (waits) callback(last === null ? error : null, ...(last ?? []));
    });
  };
}

module.exports = { lookupThatRemembers };

'use strict';

// Which group has which key. A placement is an array with the group of each partition.

/** The part between the first { and the next }, or null if it is missing or empty. */
function hashTag(key) {
  const opening = key.indexOf('{');
  const closing = opening < 0 ? -1 : key.indexOf('}', opening + 1);
  return closing > opening + 1 ? key.subarray(opening + 1, closing) : null;
}

/** FNV-1a with a final mix, the same on every server and client. */
function hash64(bytes) {
  let high = 0xcbf29ce4;
  let low = 0x84222325;
  for (const byte of bytes) {
    low = (low ^ byte) >>> 0;
    const product = low * 0x1b3; // the prime is 2^40 + 0x1b3
    high = (high * 0x1b3 + Math.floor(product / 2 ** 32) + ((low << 8) >>> 0)) % 2 ** 32;
    low = product % 2 ** 32;
  }
  let hash = (BigInt(high) << 32n) | BigInt(low);
  for (const factor of [0xff51afd7ed558ccdn, 0xc4ceb9fe1a85ec53n]) {
    hash = BigInt.asUintN(64, (hash ^ (hash >> 33n)) * factor);
  }
  return hash ^ (hash >> 33n);
}

function partitionOf(key, partitions) {
  return Number(hash64(hashTag(key) ?? key) % BigInt(partitions));
}

function groupOf(placement, key) {
  return placement[partitionOf(key, placement.length)];
}

/** The groups that can have keys with a prefix, ascending. */
function groupsOfPrefix(placement, prefix) {
  return hashTag(prefix) ? [groupOf(placement, prefix)] : [...new Set(placement)].sort((a, b) => a - b);
}

module.exports = { hashTag, partitionOf, groupOf, groupsOfPrefix };

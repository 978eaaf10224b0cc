'use strict';

// How far a watch is. All clients write it alike: "1:57,2:13+2@9f3c2a1b" means all changes of group 1 up to version 57,
// and of group 2 all up to version 13 and the first two of version 14. The suffix names the cluster.
//
// A *place* is the part for one group: { version, seen }.

/** The place behind the next change, which has this version. */
function placeBehind(place, version) {
  return { version: version - 1, seen: version - 1 === place.version ? place.seen + 1 : 1 };
}

/** Returns the places by group, and the digest of the cluster; that is undefined if any cluster will do. */
function parsePosition(text) {
  const [, list, digest] = /^(.*?)(?:@([\da-f]{8}))?$/s.exec(text.toLowerCase());
  const places = new Map();
  for (const part of list.split(',')) {
    const [, group, version, seen = 0] = /^(\d{1,15}):(\d{1,15})(?:\+(\d{1,9}))?$/.exec(part) ?? [];
    if (group === undefined) {
      throw new TypeError(`a position has a version for each group, such as 1:57,2:13, but got '${text}'`);
    }
    places.set(Number(group), { version: Number(version), seen: Number(seen) });
  }
  return { places, digest };
}

/** @param places pairs of group and place, ascending */
function formatPosition(places, digest) {
  const parts = places.map(([group, { version, seen }]) => `${group}:${version}${seen === 0 ? '' : `+${seen}`}`);
  return `${parts.join(',')}@${digest}`;
}

/** 8 hex digits that name a cluster, from those of its id and of its incarnation, which may be empty. */
function clusterDigest(cluster, incarnation) {
  const [high, low] = [cluster.slice(0, 16), cluster.slice(16)].map((half) => BigInt(`0x${half}`));
  const id = mix64(mix64(high) ^ low);
  const mixed = incarnation ? mix64(id ^ BigInt(`0x${incarnation}`)) : id;
  return (BigInt.asUintN(32, mixed) | 1n).toString(16).padStart(8, '0');
}

/** The finaliser of SplitMix64. */
function mix64(value) {
  let z = BigInt.asUintN(64, (value ^ (value >> 30n)) * 0xbf58476d1ce4e5b9n);
  z = BigInt.asUintN(64, (z ^ (z >> 27n)) * 0x94d049bb133111ebn);
  return z ^ (z >> 31n);
}

module.exports = { placeBehind, parsePosition, formatPosition, clusterDigest };

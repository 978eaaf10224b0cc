'use strict';

const check = require('../checks');
const { hashTag, groupOf, groupsOfPrefix } = require('../core/placement');
const { u8, u32, u64, string } = require('../core/wire');
const { FailedError, HistoryGoneError } = require('../errors');
const { clusterDigest, parsePosition } = require('./position');

const Option = { PREFIX: 1, PREVIOUS: 2, FROM_NOW: 4, TICKET: 8 };

/** What to watch, and from when. index.d.ts describes the fields that it is made of. */
class WatchRequest {
  /** Of a lock waiter, for which nodes omit the changes that do not concern it; or 0. */
  token = 0;

  #key;
  #isPrefix;
  #version;
  #position;

  constructor(given) {
    const {
      key,
      prefix,
      after,
      withPrevious = false,
      windowBytes = 256 << 10,
    } = check.isBytes(given)
      ? { key: given }
      : check.options(given, 'key', 'prefix', 'after', 'withPrevious', 'windowBytes');
    if ((key === undefined) === (prefix === undefined)) throw new TypeError('a watch has either a key or a prefix');
    this.#isPrefix = prefix !== undefined;
    this.#key = this.#isPrefix ? check.bound(prefix) : check.key(key);
    this.isFromNow = after === undefined;
    this.withPrevious = withPrevious;
    this.windowBytes = check.number(
      windowBytes,
      'a window',
      '64 bytes to 16 MiB',
      (n) => Number.isInteger(n) && n >= 64 && n <= 16 << 20,
    );
    if (typeof after === 'string') this.#position = parsePosition(after);
    else if (!this.isFromNow) this.#version = check.whole(after, 'a version', 0);
    if (this.#version !== undefined && this.#isPrefix && !hashTag(this.#key)) {
      throw new TypeError(
        "each group counts its own versions, so a prefix without a part in braces needs a position such as '1:57,2:13'",
      );
    }
  }

  /** The groups that can have its keys, ascending. */
  groups(placement) {
    return this.#isPrefix ? groupsOfPrefix(placement, this.#key) : [groupOf(placement, this.#key)];
  }

  /** False if its position is of another cluster. One that an older client has made names only the id. */
  fits({ cluster, incarnation }) {
    return [undefined, clusterDigest(cluster, incarnation), clusterDigest(cluster, '')].includes(this.#position?.digest);
  }

  /** The place where it begins in a group of the cluster with this identity; null if it is from now. */
  start(group, identity) {
    if (this.isFromNow) return null;
    if (this.#position === undefined) return { version: this.#version, seen: 0 };
    if (!this.fits(identity)) {
      throw new HistoryGoneError('the position is of another cluster, or from before a restore', group, 0);
    }
    if (!this.#position.places.has(group)) {
      throw new FailedError(`MALFORMED: the position lacks group ${group}; it is of another watch`);
    }
    return this.#position.places.get(group);
  }

  /** The payload of WATCH. */
  fields(group, after, isFromNow, creditBytes) {
    const options =
      (this.#isPrefix ? Option.PREFIX : 0) |
      (this.withPrevious ? Option.PREVIOUS : 0) |
      (isFromNow ? Option.FROM_NOW : 0) |
      (this.token ? Option.TICKET : 0);
    const token = this.token ? [u64(this.token)] : [];
    return [u64(group), u64(after), u32(creditBytes), u8(options), string(this.#key), ...token];
  }
}

module.exports = { WatchRequest };

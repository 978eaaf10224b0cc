'use strict';

const requests = require('../core/requests');
const { sleep } = require('../core/time');

const CHECKS_AN_ATTEMPT = 6; // one in 250 ms by default
const IDLE_FACTOR = 4; // pauses are so many times as long while nothing happens in the group

/**
 * Asks the leader of each watched group now and then how far the group is. A node that is cut off does not know what it
 * misses. So only this tells silence from a quiet key.
 */
class LagChecks {
  #core;
  #streams = new Map(); // by group: a set

  constructor(core) {
    this.#core = core;
  }

  add(stream) {
    if (this.#streams.has(stream.group)) {
      this.#streams.get(stream.group).add(stream);
    } else {
      this.#streams.set(stream.group, new Set([stream]));
      this.#run(stream.group);
    }
  }

  delete(stream) {
    this.#streams.get(stream.group).delete(stream);
  }

  async #run(group) {
    const { settings, closed } = this.#core;
    const streams = this.#streams.get(group);
    let lastIndex = null;
    let isIdle = false;
    while (true) {
      await sleep((settings.attemptTimeoutMillis / CHECKS_AN_ATTEMPT) * (isIdle ? IDLE_FACTOR : 1), closed);
      if (streams.size === 0 || closed.aborted) break;
      const checked = [...streams].map((stream) => [stream, stream.place.version]);
      const index = await this.#core.submit(requests.readIndex(group)).catch(() => null);
      const upToDate = checked.map(([stream, version]) => stream.check(index, version));
      isIdle = index === lastIndex && !upToDate.includes(false);
      lastIndex = index;
    }
    this.#streams.delete(group);
  }
}

module.exports = { LagChecks };

'use strict';

const { FencedError } = require('./errors');
const { Renewals, Renewed } = require('./renewals');
const { Transaction, within } = require('./transaction');

/** index.d.ts describes each public method. */
class Lease extends Renewed {
  #client;
  #renewals;

  constructor(client, name, id, renewals) {
    super(name, renewals, new Transaction().inLease(name, id).revoke(name));
    this.#client = client;
    this.#renewals = renewals;
    this.id = id;
  }

  async put(key, value, options) {
    await this.#client.transact(this.transaction().putLeased(key, value), options);
  }

  transaction() {
    return within(this.#renewals.era, new Transaction().inLease(this.name, this.id));
  }
}

async function beginLease(client, closed, name, timeToLiveMillis, options) {
  const renewals = new Renewals(client, closed, timeToLiveMillis);
  const { results } = await client.transact(new Transaction().grant(name, timeToLiveMillis), options);
  const lease = new Lease(client, name, results[0].version, renewals);
  if (lease.signal.aborted) {
    throw new FencedError('LEASE_ENDED: the cluster took longer to answer than the lease lives; try again');
  }
  renewals.begin(lease.transaction().renew(name, timeToLiveMillis));
  return lease;
}

module.exports = { beginLease };

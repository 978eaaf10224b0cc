'use strict';

const { clusterDigest } = require('../watch/position');
const { now, Timer } = require('./time');

const GRACE_MILLIS = 250; // how long a new client waits for the other seeds when most of them agree
const SETTLING_MILLIS = 2000; // how long nodes may take to learn the incarnation that their cluster has just got
const UNSURE_MILLIS = 10_000; // how long an unsure answer counts: longer than the pause between two probes
const MAX_REFOUNDINGS = 16n; // how many refoundings a client may miss

// How long an address rests after a node there was turned away.
const UNCLEAR_REST_MILLIS = 100;
const SEED_REST_MILLIS = 1000;
const STRANGER_MILLIS = 60_000;

const FOREIGN = 'a node of another cluster answers there; only a new client can use that cluster';
const UNCLEAR = 'it is not clear yet whether it is of this cluster';

/** Which cluster a node belongs to. People may give two clusters one id, so the incarnation counts too. */
class Identity {
  constructor({ cluster, incarnation, groups }) {
    this.cluster = cluster;

    /** Empty if the cluster has none, or if the node does not know it yet. */
    this.incarnation = incarnation ?? '';

    /** False if it may be the latter. */
    this.isSure = incarnation !== null && (incarnation !== '' || groups.some(({ leader }) => leader !== 0));
  }

  /** Whether a client of this cluster may use a node that tells the other identity. */
  admits(other) {
    return this.cluster === other.cluster && (!this.isSure || this.incarnation === other.incarnation);
  }

  /** Whether this may be the same cluster, before it got the other one's incarnation. */
  mayBecome(other) {
    return this.cluster === other.cluster && this.incarnation === '';
  }

  /** Whether the two can't be of one cluster, now or later. */
  excludes(other) {
    return !this.mayBecome(other) && !other.mayBecome(this) && !this.admits(other);
  }

  /** Whether the other is this cluster with its first incarnation, refounded, or restored. */
  leadsTo(other) {
    if (this.cluster !== other.cluster) return other.cluster.slice(8, 16) === clusterDigest(this.cluster, '');
    const [own, others] = [this, other].map(({ incarnation }) => BigInt(`0x0${incarnation}`) >> 32n);
    const refoundings = BigInt.asUintN(31, others - own);
    return this.incarnation === '' || (other.incarnation !== '' && refoundings >= 1n && refoundings <= MAX_REFOUNDINGS);
  }
}

/** Nodes that stay unsure may have left the cluster before it got its first incarnation, and will never tell that. */
class Unsureness {
  #first = 0;
  #last = -Infinity;

  /** @param {Identity} told */
  heard(told) {
    if (now() - this.#last >= UNSURE_MILLIS) this.#first = now();
    this.#last = told.isSure ? -Infinity : now();
  }

  get lasts() {
    return now() - this.#first >= SETTLING_MILLIS && now() - this.#last < UNSURE_MILLIS;
  }
}

/**
 * Decides which cluster the client belongs to, and so which new connections may carry requests. See "The right cluster"
 * in docs/reference/wire-protocol.md.
 *
 * If a node is not known to be of the client's cluster, and no connection to that cluster is open, all addresses are
 * asked. Connections that have answered are *held* until then.
 */
class RollCall {
  #core;
  #topology;
  /** @type {Identity | null} */
  #known = null;
  #isDirect = false; // a node calls itself by a seed's address: no forwarded port is between
  #unsureness = new Unsureness();
  #awaited = new Set();
  #held = new Map(); // by link: { link, description, identity }
  #grace = new Timer({ keepsAlive: false });
  #settledAt = Infinity;

  constructor(core) {
    this.#core = core;
    this.#topology = core.topology;
  }

  /** The client's cluster; null until a node has described it. */
  get known() {
    return this.#known;
  }

  /** Whether a node is known to be of the client's cluster. */
  admits(description) {
    return this.#known?.admits(new Identity(description)) === true;
  }

  /** A node has described itself on an open connection. If its cluster was refounded, all of these are closed. */
  described(description) {
    const identity = new Identity(description);
    if (!this.#known?.excludes(identity)) this.#learn(identity);
    else for (const link of this.#topology.links) if (link.isOpen) link.fail('its cluster was refounded');
  }

  /** A node has described itself on a new connection. */
  greeted(link, description) {
    const answer = { link, description, identity: new Identity(description) };
    const isInDoubt = this.#known?.mayBecome(answer.identity) && this.#unsureness.lasts;
    if (isInDoubt && answer.identity.incarnation !== '') {
      for (const each of this.#topology.links) if (each.isOpen) each.fail('it stays unsure of its cluster');
    }
    const cannotDecide = isInDoubt && !answer.identity.isSure && this.#held.size > 0;
    if (this.#known?.admits(answer.identity) && !cannotDecide) {
      const others = this.#end();
      this.#welcome(answer);
      this.#turnAway(others);
    } else if (this.#topology.links.some((each) => each.isOpen)) {
      this.#turnAway([answer]);
      if (this.#known?.cluster === description.cluster) this.#core.refresh(); // they may tell a new incarnation by now
    } else {
      if (this.#held.size === 0) {
        this.#awaited = new Set(this.#topology.nodes);
        for (const each of this.#awaited) each.connect();
      }
      this.#awaited.delete(link);
      this.#held.set(link, answer);
      this.#decide();
    }
  }

  /** A connection was lost or could not be made. */
  down(link) {
    if (this.#awaited.delete(link) || this.#held.delete(link)) this.#decide();
  }

  close() {
    this.#end();
  }

  /** Behind a forwarded port, the addresses that nodes told lead to anybody. */
  #hasVote({ link, identity }) {
    if (this.#topology.isSeed(link)) return true;
    const known = this.#known;
    return known !== null && known.cluster === identity.cluster && (this.#isDirect || known.incarnation === '');
  }

  #decide() {
    const votes = [...this.#held.values()].filter((answer) => this.#hasVote(answer));
    const best = votes.find(({ identity }) => identity.isSure) ?? votes[0];
    const other = votes.find(({ identity }) => !identity.admits(best.identity));
    if (other !== undefined) {
      this.#disagree(best, other);
    } else if (this.#held.size > 0 && this.#awaited.size > 0) {
      if (this.#known === null && 2 * votes.length > this.#topology.nodes.length && !this.#grace.isSet) {
        this.#grace.set(now() + GRACE_MILLIS, () => {
          this.#awaited.clear();
          this.#decide();
        });
      }
    } else if (best === undefined || !this.#mayAdopt(best.identity)) {
      this.#turnAway(this.#end());
    } else {
      this.#adopt(best);
    }
  }

  #mayAdopt(identity) {
    return this.#known === null || (!identity.admits(this.#known) && this.#known.leadsTo(identity));
  }

  #disagree(one, other) {
    if (this.#known === null) {
      this.#settledAt = Math.min(this.#settledAt, now() + SETTLING_MILLIS);
      if (one.identity.excludes(other.identity) || now() >= this.#settledAt) {
        const both = `${one.link.address} and ${other.link.address}`;
        this.#core.refuseAll(`WRONG_CLUSTER: ${both} are of different clusters; give only the addresses of one`);
      }
    }
    const late = [...this.#awaited]; // their answers would begin the next roll call
    this.#turnAway(this.#end());
    for (const link of late) link.turnAway(UNCLEAR, UNCLEAR_REST_MILLIS);
  }

  #adopt(best) {
    const answers = this.#end();
    if (this.#known?.mayBecome(best.identity) === false) this.#core.beginAnew(best.link);
    this.#known = best.identity;
    this.#welcome(best);
    for (const { link, description } of answers) if (link.isHeld) this.greeted(link, description);
  }

  #welcome({ link, description, identity }) {
    this.#learn(identity);
    const { members, node } = description;
    const isCalledSo = members.some((member) => member.node === node && member.address === link.address);
    this.#isDirect ||= isCalledSo && this.#topology.isSeed(link);
    this.#core.welcome(description);
    link.admit();
  }

  #learn(identity) {
    this.#unsureness.heard(identity);
    if (this.#known?.mayBecome(identity) && identity.isSure) this.#known = identity;
  }

  /** Ends the roll call; returns what was held. */
  #end() {
    const answers = [...this.#held.values()];
    this.#held.clear();
    this.#awaited.clear();
    this.#grace.cancel();
    return answers;
  }

  #turnAway(answers) {
    for (const { link, identity } of answers) {
      const restMillis = this.#topology.isSeed(link) ? SEED_REST_MILLIS : STRANGER_MILLIS;
      if (this.#known?.excludes(identity)) link.turnAway(FOREIGN, restMillis);
      else link.turnAway(UNCLEAR, UNCLEAR_REST_MILLIS);
    }
  }
}

module.exports = { RollCall };
